package io.thalweg.broker.credential;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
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
        byte[] bytes;
        try (InputStream content = Files.newInputStream(file)) {
            bytes = content.readNBytes(MOST_BYTES + 1);
        } catch (NoSuchFileException e) {
            throw new FileNotFoundException("The file specified by " + setting + " does not exist.");
        } catch (FileSystemException e) {
            throw new IOException("The file specified by " + setting + " cannot be opened: "
                    + Objects.requireNonNullElse(e.getReason(), "permission denied") + ".");
        }
        if (bytes.length > MOST_BYTES) {
            throw new IOException("The file specified by " + setting + " is larger than 1 MiB.");
        }
        // Either byte begins the mark of UTF-16, which PowerShell writes, and is never part of UTF-8.
        boolean wide = bytes.length > 0 && Byte.toUnsignedInt(bytes[0]) >= 0xFE;
        String text = new String(bytes, wide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
        return text.substring(text.startsWith("\uFEFF") ? 1 : 0).strip();
    }
}
