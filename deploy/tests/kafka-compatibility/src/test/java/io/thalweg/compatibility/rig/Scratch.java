package io.thalweg.compatibility.rig;

import io.thalweg.system.chaos.Folders;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The folder {@code target/run}: logs, data and files of the last run. Emptied when a run first needs it. */
public final class Scratch {
    private static final Path FOLDER = emptied(Path.of("target/run").toAbsolutePath());

    private Scratch() {}

    public static Path path(String name) {
        return FOLDER.resolve(name);
    }

    public static Path write(String name, String text) {
        try {
            return Files.writeString(path(name), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Also of a file that is being written, or is not there yet. */
    public static String read(Path file) {
        try {
            return Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path emptied(Path folder) {
        try {
            if (Files.exists(folder)) {
                Folders.delete(folder);
            }
            return Files.createDirectories(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
