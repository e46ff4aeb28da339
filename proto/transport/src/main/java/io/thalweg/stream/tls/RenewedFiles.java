package io.thalweg.stream.tls;

import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What files hold now; while they cannot be used, as in the middle of a renewal, what they held last. Thread-safe. */
final class RenewedFiles implements Supplier<TlsMaterial> {
    private static final Logger LOG = LoggerFactory.getLogger(RenewedFiles.class);

    private final Supplier<String> fingerprints;
    private final Loader loader;
    private volatile Reading last;
    private volatile String warnedFingerprint = "";

    private record Reading(String fingerprint, TlsMaterial material) {}

    /** Reads and checks the files. */
    interface Loader {
        TlsMaterial read() throws TlsFileException;
    }

    RenewedFiles(TlsFiles files) throws TlsFileException {
        this(files::fingerprint, files::read);
    }

    RenewedFiles(Supplier<String> fingerprints, Loader loader) throws TlsFileException {
        this.fingerprints = fingerprints;
        this.loader = loader;
        this.last = new Reading(fingerprints.get(), loader.read());
    }

    @Override
    public TlsMaterial get() {
        Reading before = last;
        String fingerprint = fingerprints.get();
        TlsMaterial material = before.material();
        if (!fingerprint.equals(before.fingerprint())) {
            try {
                material = loader.read();
                last = new Reading(fingerprint, material);
            } catch (TlsFileException e) {
                // The next call reads again, because the cause may be temporary, such as a lack of file descriptors.
                if (!fingerprint.equals(warnedFingerprint)) {
                    warnedFingerprint = fingerprint;
                    LOG.warn("The TLS files have changed and cannot be used; the old ones stay. {}", e.getMessage());
                }
            }
        }
        return material;
    }
}
