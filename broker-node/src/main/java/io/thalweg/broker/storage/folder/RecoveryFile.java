package io.thalweg.broker.storage.folder;

import io.thalweg.broker.log.StorageFault;
import io.thalweg.codec.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** The small files of a data directory that concern a quorum recovery. Each lists numbers, one per line. */
public enum RecoveryFile {
    /** Exists while a recovery is incomplete. Has the cluster's number of recoveries before it. */
    RECOVERING("recovering"),
    /** The brokers that the survivor has yet to add to the voters. */
    LOST_VOTERS("lost-voters"),
    /** Exists if another cluster has taken the place of this broker's. Has that cluster's number of recoveries. */
    SUPERSEDED("superseded");

    private final String name;

    RecoveryFile(String name) {
        this.name = name;
    }

    public Path in(Path directory) {
        return directory.resolve(name);
    }

    public boolean exists(Path directory) {
        return Files.exists(in(directory));
    }

    public List<Integer> read(Path directory) {
        return DurableFiles.readOrEmpty(in(directory))
                .lines()
                .filter(line -> line.matches("\\d{1,9}"))
                .map(Integer::valueOf)
                .toList();
    }

    /** Returns when the change is durable. An empty list deletes the file. */
    public void write(Path directory, List<Integer> numbers) {
        try {
            if (numbers.isEmpty()) {
                DurableFiles.delete(in(directory));
            } else {
                DurableFiles.replace(
                        in(directory),
                        numbers.stream().map(number -> number + "\n").collect(Collectors.joining()));
            }
        } catch (IOException e) {
            throw new StorageFault("cannot write " + in(directory) + ": " + e.getMessage(), e);
        }
    }
}
