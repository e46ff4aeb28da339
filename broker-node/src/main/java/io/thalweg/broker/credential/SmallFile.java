package io.thalweg.broker.credential;

import io.thalweg.codec.file.TextFiles;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;

/** Reads secrets and keys. No message repeats a path: a setting may hold a secret by mistake. */
final class SmallFile {

    static final int MOST_BYTES = 1 << 20;

    private SmallFile() {}

    /**
     * The text without byte-order mark, and without white space at its ends.
     *
     * @throws FileNotFoundException if there is no such file
     */
    static String read(Path file, String setting) throws IOException {
        try {
            return TextFiles.read(file, MOST_BYTES).strip();
        } catch (NoSuchFileException e) {
            throw new FileNotFoundException("The file specified by " + setting + " does not exist.");
        } catch (FileSystemException e) {
            throw new IOException("The file specified by " + setting + " cannot be opened: "
                    + Objects.requireNonNullElse(e.getReason(), "permission denied") + ".");
        } catch (IOException e) {
            throw new IOException("The file specified by " + setting + " cannot be read: " + e.getMessage() + ".", e);
        }
    }
}
