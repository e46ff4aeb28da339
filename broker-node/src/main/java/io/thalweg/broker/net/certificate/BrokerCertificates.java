package io.thalweg.broker.net.certificate;

import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Tells brokers from clients among those whom an authority has signed. A broker's certificate is valid for servers and
 * for clients, and shares a DNS or URI name with this broker's own. Names are compared as texts: a wildcard matches
 * only itself.
 */
public final class BrokerCertificates {
    static final String SERVER_USE = "1.3.6.1.5.5.7.3.1";
    static final String CLIENT_USE = "1.3.6.1.5.5.7.3.2";

    private static final Set<String> OF_EVERY_MACHINE = Set.of("localhost", "localhost.localdomain");

    private BrokerCertificates() {}

    /** Whether {@code other} is of a broker of the same cluster as {@code own}. Does not check who signed it. */
    public static boolean isBroker(X509Certificate own, X509Certificate other) {
        return allows(other, SERVER_USE)
                && allows(other, CLIENT_USE)
                && !Collections.disjoint(names(own), names(other));
    }

    static void requireBroker(X509Certificate own, X509Certificate other) throws CertificateException {
        if (!isBroker(own, other)) {
            throw new CertificateException(other.getSubjectX500Principal()
                    + " is not a broker: a broker certificate must be valid for server and client use and have one of"
                    + " the names "
                    + names(own) + ", but this one has " + names(other));
        }
    }

    /** The certificates of many other services have {@code localhost}, so it counts only where it is the only name. */
    static List<String> names(X509Certificate certificate) {
        CertificateNames names = CertificateNames.of(certificate);
        List<String> all =
                Stream.concat(names.dns().stream(), names.uris().stream()).toList();
        List<String> distinctive =
                all.stream().filter(name -> !OF_EVERY_MACHINE.contains(name)).toList();
        return distinctive.isEmpty() ? all : distinctive;
    }

    /** A certificate that lists no uses allows all. */
    static boolean allows(X509Certificate certificate, String use) {
        try {
            List<String> uses = certificate.getExtendedKeyUsage();
            return uses == null || uses.contains(use);
        } catch (CertificateParsingException e) {
            return false;
        }
    }
}
