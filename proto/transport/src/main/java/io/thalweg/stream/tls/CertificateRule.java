package io.thalweg.stream.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;

/** What is asked of the other end's certificate beyond a trusted signature. */
@FunctionalInterface
public interface CertificateRule {
    /** Asks nothing more. */
    CertificateRule ANY = certificate -> {};

    /** Throws, with the reason, if the certificate is not accepted. */
    void check(X509Certificate certificate) throws CertificateException;
}
