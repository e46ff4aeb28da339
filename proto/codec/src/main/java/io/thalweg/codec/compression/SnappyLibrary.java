package io.thalweg.codec.compression;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.xerial.snappy.Snappy;
import org.xerial.snappy.SnappyError;

/**
 * Loads Snappy's native library ahead of its first use. Snappy reopens its jar by path to unpack the library, and
 * deletes the unpacked file only when the JVM exits normally.
 */
public final class SnappyLibrary {
    private static final String DIRECTORY_PROPERTY = "org.xerial.snappy.tempdir";

    private SnappyLibrary() {}

    /**
     * Loads the library and deletes the unpacked file. Call it before any other thread can use Snappy.
     *
     * @throws IOException if the library cannot be unpacked or loaded
     */
    public static void load() throws IOException {
        if (System.getProperty(DIRECTORY_PROPERTY) != null) {
            initialize();
            return;
        }
        Path directory = Files.createTempDirectory("thalweg-snappy-");
        System.setProperty(DIRECTORY_PROPERTY, directory.toString());
        try {
            initialize();
        } finally {
            System.clearProperty(DIRECTORY_PROPERTY);
            delete(directory);
        }
    }

    private static void initialize() throws IOException {
        try {
            Snappy.compress(new byte[1]);
        } catch (SnappyError | LinkageError e) {
            throw new IOException(e);
        }
    }

    private static void delete(Path directory) throws IOException {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                Files.delete(file);
            }
        }
        Files.delete(directory);
    }
}
