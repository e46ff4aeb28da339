package io.thalweg.client.api.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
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
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(MOST_BYTES + 1);
        } catch (NoSuchFileException e) {
            throw unusable("does not exist");
        } catch (IOException e) {
            throw unusable("cannot be read: " + e);
        }
        if (bytes.length > MOST_BYTES) {
            throw unusable("has more than " + MOST_BYTES + " bytes, which is too large for a token or password");
        }
        String secret = decode(bytes).replaceFirst("[\\r\\n]+\\z", "");
        if (secret.isEmpty()) {
            throw unusable("is empty");
        }
        return secret;
    }

    /** UTF-8, or what a byte order mark says: editors and shells on Windows write one. */
    static String decode(byte[] bytes) {
        int mark = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
        String text = new String(bytes, mark == 0xfeff || mark == 0xfffe ? StandardCharsets.UTF_16 : UTF_8);
        return text.startsWith("\ufeff") ? text.substring(1) : text;
    }

    private ThalwegException unusable(String why) {
        return ThalwegException.of(
                ErrorReason.INVALID_CONFIG, "the file " + file + " " + why, Map.of("file", file.toString()), null);
    }
}
