package io.thalweg.broker.config;

import io.thalweg.broker.security.authentication.CertificatePart;

/**
 * TLS of a broker that has a certificate.
 *
 * @param mode what it accepts and what it dials
 * @param client files of the client port and the HTTP port
 * @param peer files of the peer port, the Raft port and for dialling; they always have authorities, and equal
 *     {@code client} unless {@code peer.tls.*} is set
 * @param user the part of a client's certificate that names the user
 * @param http whether the HTTP port speaks TLS
 */
public record TlsSettings(Mode mode, TlsPaths client, TlsPaths peer, CertificatePart user, boolean http) {

    /** The steps from plaintext to TLS. */
    public enum Mode {
        /** Accepts both, dials plaintext. */
        OPTIONAL,
        /** Accepts both, dials TLS. */
        PREFERRED,
        /** Accepts and dials TLS only. */
        REQUIRED
    }
}
