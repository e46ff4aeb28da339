package io.thalweg.broker.credential;

import io.thalweg.codec.file.DurableFiles;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The key set that an issuer last published, in a file of the data directory, for a broker that starts while the
 * issuer is down. The copy counts only for the same issuer and address, and for {@link #MAX_AGE}: a broker that was
 * stopped has not seen which keys were withdrawn meanwhile.
 */
final class StoredKeys {

    static final Duration MAX_AGE = Duration.ofHours(24);

    /** A usable copy, and the time since the issuer last confirmed it. */
    record Copy(String keySet, Duration age) {}

    private final Path file;
    private final String issuer;
    private final String source;
    private final LongSupplier wallMillis;

    /** @param source identifies the address of the keys */
    StoredKeys(Path file, String issuer, String source, LongSupplier wallMillis) {
        this.file = file;
        this.issuer = issuer;
        this.source = source;
        this.wallMillis = wallMillis;
    }

    /** Records that the issuer publishes this set now. After a failure, no different set remains. */
    void write(String keySet) throws IOException {
        var values = new Properties();
        values.setProperty("issuer", issuer);
        values.setProperty("source", source);
        values.setProperty("read.ms", Long.toString(wallMillis.getAsLong()));
        values.setProperty("keys", keySet);
        var text = new StringWriter();
        values.store(text, "The public keys of a JWT issuer. This file may be deleted.");
        try {
            DurableFiles.replace(file, text.toString());
        } catch (IOException e) {
            Copy old = read();
            if (old == null || !old.keySet().equals(keySet)) {
                Files.deleteIfExists(file);
            }
            throw e;
        }
    }

    /** Returns null if the file is missing, damaged, too old, or of another issuer or address. */
    @Nullable
    Copy read() {
        var values = new Properties();
        try {
            values.load(new StringReader(Files.readString(file)));
            // A clock that was set back must not extend the limit indefinitely.
            Duration age = Duration.ofMillis(wallMillis.getAsLong())
                    .minusMillis(Long.parseLong(values.getProperty("read.ms", "")))
                    .abs();
            boolean usable = issuer.equals(values.getProperty("issuer"))
                    && source.equals(values.getProperty("source"))
                    && age.compareTo(MAX_AGE) <= 0;
            return usable ? new Copy(values.getProperty("keys", ""), age) : null;
        } catch (IOException | IllegalArgumentException e) {
            return null;
        }
    }
}
