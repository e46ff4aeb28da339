package io.thalweg.cli.sso;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.FileFailure;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Excludes other processes and threads from the files of one login. A process that dies releases it. */
record LoginLock(Path file) {
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** A POSIX lock belongs to the process, and closing any descriptor of its file releases it. */
    private static final Set<Path> OPEN_FILES = ConcurrentHashMap.newKeySet();

    <T> T run(Supplier<T> work) {
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < MAX_WAIT.toNanos()) {
            T result = runIfFree(work);
            if (result != null) {
                return result;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        throw new CommandFailure(
                ExitCode.UNREACHABLE,
                "TIMED_OUT",
                "another command is renewing the login, and still holds " + file,
                "check the identity provider, and resume or end any suspended `thalweg` command");
    }

    /** Null if the lock is held. */
    <T> @Nullable T runIfFree(Supplier<T> work) {
        try {
            Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
            if (!Files.isDirectory(directory)) {
                Files.createDirectories(
                        directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            }
            Path real = directory.toRealPath().resolve(file.getFileName());
            if (!OPEN_FILES.add(real)) {
                return null;
            }
            try (FileChannel channel = FileChannel.open(
                    real,
                    Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
                return channel.tryLock() == null ? null : work.get();
            } finally {
                OPEN_FILES.remove(real);
            }
        } catch (IOException e) {
            throw FileFailure.writing(file, e);
        }
    }
}
