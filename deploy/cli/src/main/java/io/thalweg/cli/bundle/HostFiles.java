package io.thalweg.cli.bundle;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.FileFailure;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Objects;
import java.util.stream.Stream;

/** Writes the files of an installation durably, with owners and modes that do not depend on the umask. */
final class HostFiles {
    private final UserPrincipal brokerUser;

    HostFiles(String user) {
        try {
            brokerUser =
                    FileSystems.getDefault().getUserPrincipalLookupService().lookupPrincipalByName(user);
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.NOT_FOUND,
                    "SYSTEM_USER_NOT_FOUND",
                    "the system user " + user + " does not exist",
                    "install the Debian package or create the user, or specify the broker's user with --owner");
        }
    }

    /** Fails unless this process can create files in the directory, or create the directory. */
    static void requireWritable(Path directory) {
        Path existing = directory;
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        if (!Files.isDirectory(existing)) {
            throw BrokerSettings.invalid(existing + " is not a directory", "correct --config-dir or data.dir");
        }
        if (!Files.isWritable(existing)) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "PERMISSION_DENIED",
                    "user " + System.getProperty("user.name") + " cannot write to " + existing,
                    "run the command with sudo");
        }
    }

    /**
     * Writes or replaces a file in one step.
     *
     * @param secret whether only the broker's user may read it; otherwise everyone may
     */
    void write(Path file, String text, boolean secret) {
        try {
            Path directory = Objects.requireNonNull(file.getParent());
            createDirectories(directory);
            // A temporary file has mode 0600.
            Path next = Files.createTempFile(directory, ".new-", "");
            try {
                Files.writeString(next, text, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
                restrict(next, secret);
                Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(next);
            }
            try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
                channel.force(true);
            }
        } catch (IOException e) {
            throw FileFailure.writing(file, e);
        }
    }

    /** Sets the owner and mode that {@link #write} gives a file. */
    void restrict(Path file, boolean secret) {
        try {
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(secret ? "rw-------" : "rw-r--r--"));
            if (secret) {
                Files.setOwner(file, brokerUser);
            }
        } catch (IOException e) {
            throw FileFailure.writing(file, e);
        }
    }

    /** Gives the broker's user a new or empty data directory, such as a new volume. Leaves any other as it is. */
    void prepareDataDirectory(Path directory) {
        try {
            createDirectories(directory);
            try (Stream<Path> files = Files.list(directory)) {
                if (files.allMatch(file -> file.endsWith("lost+found"))) {
                    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
                    Files.setOwner(directory, brokerUser);
                }
            }
        } catch (IOException e) {
            throw FileFailure.writing(directory, e);
        }
    }

    private static void createDirectories(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            createDirectories(Objects.requireNonNull(directory.getParent()));
            Files.createDirectory(directory);
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
    }
}
