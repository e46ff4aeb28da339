package io.thalweg.cli.terminal;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** What can go wrong with the files of profiles, secrets and certificates. */
public final class FileFailure {
    private FileFailure() {}

    /** Has the reason and exit code that the client library gives to a file it cannot use. */
    public static CommandFailure reading(Path file, IOException cause) {
        return new CommandFailure(
                ExitCode.REFUSED,
                "INVALID_CONFIG",
                "cannot read " + file + ": " + why(cause),
                "check the path and its permissions");
    }

    public static CommandFailure writing(Path file, IOException cause) {
        return new CommandFailure(
                ExitCode.FAILED,
                "OUTPUT_FAILED",
                "cannot write " + file + ": " + why(cause),
                "check the path, the permissions of its directory, and the free disk space");
    }

    /** Refuses if something has this name, also a link that leads nowhere. */
    public static void requireAbsent(Path file, String remedy) {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new CommandFailure(ExitCode.REFUSED, "FILE_EXISTS", file + " already exists", remedy);
        }
    }

    /** The message of these exceptions is only a path. */
    public static String why(IOException cause) {
        if (cause instanceof NoSuchFileException) {
            return "no such file";
        }
        if (cause instanceof FileAlreadyExistsException) {
            return cause.getMessage() + " is in the way";
        }
        return cause instanceof AccessDeniedException ? "permission denied" : String.valueOf(cause.getMessage());
    }
}
