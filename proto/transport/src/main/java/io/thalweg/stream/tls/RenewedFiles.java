package io.thalweg.stream.tls;

import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What files hold now; while they cannot be used, as in the middle of a renewal, what they held last. Thread-safe. */
final class RenewedFiles implements Supplier<TlsMaterial> {
    private static final Logger LOG = LoggerFactory.getLogger(RenewedFiles.class);

    private final TlsFiles files;
    private volatile Reading last;

    private record Reading(String fingerprint, TlsMaterial material) {}

    RenewedFiles(TlsFiles files) throws TlsFileException {
        this.files = files;
        this.last = new Reading(files.fingerprint(), files.read());
    }

    @Override
    public TlsMaterial get() {
        Reading before = last;
        String fingerprint = files.fingerprint();
        TlsMaterial material = before.material();
        if (!fingerprint.equals(before.fingerprint())) {
            try {
                material = files.read();
            } catch (TlsFileException e) {
                LOG.warn("The TLS files have changed and cannot be used; the old ones stay. {}", e.getMessage());
            }
            last = new Reading(fingerprint, material);
        }
        return material;
    }
}
