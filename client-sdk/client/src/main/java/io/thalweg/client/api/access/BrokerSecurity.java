package io.thalweg.client.api.access;

import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * The security status of one broker.
 *
 * @param answered whether the broker responded; if not, at most the TLS mode is known
 * @param adminSecret whether the broker has an admin secret
 * @param exposed whether a port is bound to a non-loopback address without {@code insecure = true}
 * @param certificates the expiry time of each certificate, keyed by the setting that names its file
 */
public record BrokerSecurity(
        int brokerId,
        boolean answered,
        TlsMode tlsMode,
        boolean adminSecret,
        boolean exposed,
        Map<String, Instant> certificates) {

    /** The setting {@code tls.mode}; {@code OFF} without certificates. */
    public enum TlsMode {
        UNKNOWN,
        OFF,
        OPTIONAL,
        PREFERRED,
        REQUIRED
    }

    public BrokerSecurity {
        certificates = Collections.unmodifiableMap(new TreeMap<>(certificates));
    }
}
