package io.thalweg.broker.net.certificate;

import io.thalweg.broker.net.certificate.CertificateCheck.Role;
import io.thalweg.stream.tls.TlsFiles;
import io.thalweg.stream.tls.TlsMaterial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The three files of one end, in a folder of their own. */
public record TestCertificates(Path folder) {
    public static final LocalAuthority OURS = LocalAuthority.create("ours");
    public static final LocalAuthority OTHERS = LocalAuthority.create("others");
    public static final String HOST = "127.0.0.1";
    public static final CertificateRequest BROKER = CertificateRequest.broker(List.of(HOST));

    public Path certificate() {
        return folder.resolve("tls.crt");
    }

    public Path key() {
        return folder.resolve("tls.key");
    }

    public Path authorities() {
        return folder.resolve("ca.crt");
    }

    public TlsFiles files() {
        return new TlsFiles(certificate(), key(), authorities());
    }

    public TestCertificates write(IssuedCertificate own, LocalAuthority... trusted) throws IOException {
        own.write(certificate(), key());
        trust(trusted);
        return this;
    }

    public void trust(LocalAuthority... trusted) throws IOException {
        Files.writeString(
                authorities(),
                Stream.of(trusted).map(LocalAuthority::certificatePem).collect(Collectors.joining()));
    }

    public TlsIdentity identity(Role role) throws IOException {
        return new TlsIdentity(files(), role, List.of(), Instant.now());
    }

    /** Lets it take what has changed. */
    public static void reload(TlsIdentity identity) {
        identity.poll(Instant.now());
        identity.poll(Instant.now());
    }

    /** Trusts {@link #OURS}. */
    public static TlsMaterial material(@Nullable IssuedCertificate own) {
        List<X509Certificate> trusted = OURS.own().chain();
        return own == null
                ? new TlsMaterial(List.of(), null, trusted)
                : new TlsMaterial(own.chain(), own.key(), trusted);
    }
}
