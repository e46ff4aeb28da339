package io.thalweg.cli.cert;

import io.thalweg.broker.net.certificate.CertificateRequest;
import io.thalweg.broker.net.certificate.IssuedCertificate;
import io.thalweg.broker.net.certificate.LocalAuthority;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.FileFailure;
import io.thalweg.stream.tls.TlsFileException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * A folder with an authority, {@code ca.crt} and {@code ca.key}, and what it signed: {@code NAME.crt}, {@code
 * NAME.key}.
 */
public record CertificateFolder(Path path) {
    /** The name of the authority's files. */
    public static final String AUTHORITY = "ca";

    public Path certificate(String name) {
        return path.resolve(name + ".crt");
    }

    public Path key(String name) {
        return path.resolve(name + ".key");
    }

    /** Never replaces one: all that it signed would become worthless. */
    public X509Certificate createAuthority(String commonName, Duration lifetime) {
        requireAbsent(AUTHORITY, "use the existing CA, or choose another --dir");
        var request = CertificateRequest.of(commonName, List.of(), CertificateRequest.Usage.AUTHORITY);
        return write(
                AUTHORITY, LocalAuthority.create(request.validFor(lifetime)).own());
    }

    /** Makes a key and its certificate, which ends no later than the authority. */
    public X509Certificate issue(String name, CertificateRequest request, boolean replace) {
        if (name.equalsIgnoreCase(AUTHORITY) || !name.matches("\\w[\\w.@-]*")) {
            throw new IllegalArgumentException("invalid file name '" + name
                    + "': use only letters, digits, dots and dashes; the name ca is reserved");
        }
        if (!replace) {
            requireAbsent(name, "choose another name, or use --replace to renew the certificate");
        }
        return write(name, sign(request));
    }

    /** Like {@link #issue}, but writes no file. */
    public IssuedCertificate sign(CertificateRequest request) {
        LocalAuthority authority = authority();
        Instant last = authority.own().certificate().getNotAfter().toInstant();
        if (last.isBefore(Instant.now())) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "INVALID_CONFIG",
                    "the CA in " + path + " expired at " + last,
                    "create a new CA in another --dir");
        }
        return authority.issue(request.notAfter().isAfter(last) ? request.valid(request.notBefore(), last) : request);
    }

    private LocalAuthority authority() {
        if (!Files.exists(certificate(AUTHORITY))) {
            throw new CommandFailure(
                    ExitCode.NOT_FOUND,
                    "AUTHORITY_NOT_FOUND",
                    certificate(AUTHORITY) + " does not exist",
                    "specify the directory of the cluster's CA with --dir, or run `thalweg cert create ca`"
                            + " if there is none yet");
        }
        try {
            return new LocalAuthority(IssuedCertificate.read(certificate(AUTHORITY), key(AUTHORITY)));
        } catch (TlsFileException e) {
            throw new CommandFailure(ExitCode.REFUSED, "INVALID_CONFIG", e.why(), e.remedy());
        }
    }

    private void requireAbsent(String name, String remedy) {
        FileFailure.requireAbsent(certificate(name), remedy);
        FileFailure.requireAbsent(key(name), remedy);
    }

    private X509Certificate write(String name, IssuedCertificate issued) {
        try {
            issued.write(certificate(name), key(name));
            return issued.certificate();
        } catch (IOException e) {
            throw FileFailure.writing(certificate(name), e);
        }
    }
}
