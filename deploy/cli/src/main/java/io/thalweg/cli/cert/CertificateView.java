package io.thalweg.cli.cert;

import io.thalweg.broker.net.certificate.CertificateNames;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Words;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A certificate as the commands print it. */
final class CertificateView {
    private CertificateView() {}

    static Map<String, @Nullable Object> json(X509Certificate certificate) {
        return Json.object(
                "subject",
                certificate.getSubjectX500Principal().getName(),
                "issuer",
                certificate.getIssuerX500Principal().getName(),
                "names",
                CertificateNames.of(certificate).all(),
                "expires",
                Words.time(certificate.getNotAfter().toInstant()));
    }

    static String text(X509Certificate certificate) {
        List<String> names = CertificateNames.of(certificate).all();
        return line("subject", certificate.getSubjectX500Principal().getName())
                + line("issuer", certificate.getIssuerX500Principal().getName())
                + (names.isEmpty() ? "" : line("names", String.join(", ", names)))
                + line("expires", Words.expiry(certificate.getNotAfter().toInstant()));
    }

    static String line(String label, String value) {
        return "%-9s%s\n".formatted(label, Words.printable(value));
    }
}
