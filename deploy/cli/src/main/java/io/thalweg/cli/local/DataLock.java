package io.thalweg.cli.local;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * The lock that a broker holds on its data folder as long as it runs; while it is held here, no broker starts there.
 */
final class DataLock implements AutoCloseable {
    private static final String FILE = "lock";

    private final @Nullable FileChannel channel;

    private DataLock(@Nullable FileChannel channel) {
        this.channel = channel;
    }

    /** Takes the lock, or returns null if a process has it. A folder that no broker has used yet has none to take. */
    static @Nullable DataLock take(Path dataFolder) throws IOException {
        Path file = dataFolder.resolve(FILE);
        if (!Files.exists(file)) {
            return new DataLock(null);
        }
        FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
        boolean taken = false;
        try {
            taken = channel.tryLock() != null;
        } catch (OverlappingFileLockException e) {
            // A broker in this JVM has it.
            taken = false;
        } finally {
            if (!taken) {
                channel.close();
            }
        }
        return taken ? new DataLock(channel) : null;
    }

    /** Whether a process has the lock, as far as this user may know. */
    static boolean isHeld(Path dataFolder) {
        try (DataLock lock = take(dataFolder)) {
            return lock == null;
        } catch (IOException e) {
            throw LocalFailure.failed(
                    "cannot tell whether a broker uses " + dataFolder + ": " + e,
                    "run it as the user who started the cluster");
        }
    }

    @Override
    public void close() throws IOException {
        if (channel != null) {
            channel.close();
        }
    }
}
