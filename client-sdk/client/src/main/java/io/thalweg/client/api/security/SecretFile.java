package io.thalweg.client.api.security;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.codec.file.TextFiles;
import io.thalweg.codec.file.UnreadableTextException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Supplier;

/** Reads a token or a password, without line breaks at its end. No error shows what the file holds. */
record SecretFile(Path file) implements Supplier<String> {

    /** Brokers reject larger headers. */
    private static final int MOST_BYTES = 16 << 10;

    @Override
    public String get() {
        String secret;
        try {
            secret = TextFiles.read(file, MOST_BYTES).replaceFirst("[\\r\\n]+\\z", "");
        } catch (NoSuchFileException e) {
            throw unusable("does not exist");
        } catch (UnreadableTextException e) {
            throw unusable("cannot be read: " + e.getMessage());
        } catch (IOException e) {
            throw unusable("cannot be read: " + e);
        }
        if (secret.isEmpty()) {
            throw unusable("is empty");
        }
        return secret;
    }

    private ThalwegException unusable(String why) {
        return ThalwegException.of(
                ErrorReason.INVALID_CONFIG, "the file " + file + " " + why, Map.of("file", file.toString()), null);
    }
}
