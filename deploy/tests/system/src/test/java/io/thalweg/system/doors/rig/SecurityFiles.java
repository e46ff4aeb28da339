package io.thalweg.system.doors.rig;

import io.thalweg.broker.net.certificate.CertificateRequest;
import io.thalweg.broker.net.certificate.IssuedCertificate;
import io.thalweg.broker.net.certificate.LocalAuthority;
import io.thalweg.client.api.security.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** An authority, and the files that secure the brokers of one cluster. Brokers are known as 127.0.0.1 only. */
public final class SecurityFiles {
    private final Path folder;
    private final SecureRandom random = new SecureRandom();
    private final LocalAuthority authority = LocalAuthority.create("doors");
    private final IssuedCertificate broker = authority.issue(brokerRequest());
    private String adminSecret = "";

    public SecurityFiles(Path folder) throws IOException {
        this.folder = folder;
        serve(broker);
        write("ca.crt", authority.certificatePem());
        trustAlso("");
        replaceAdminSecret();
    }

    public static CertificateRequest brokerRequest() {
        return CertificateRequest.broker(List.of("127.0.0.1"));
    }

    public LocalAuthority authority() {
        return authority;
    }

    /** The certificate that the brokers begin with. */
    public IssuedCertificate broker() {
        return broker;
    }

    public String adminSecret() {
        return adminSecret;
    }

    public Credentials admin() {
        return Credentials.tokenFile(folder.resolve("admin.secret"));
    }

    /** What clients trust. */
    public Path caFile() {
        return folder.resolve("ca.crt");
    }

    public Credentials credentials(IssuedCertificate certificate) throws IOException {
        Path own = Files.createTempDirectory(folder, "client");
        certificate.write(own.resolve("tls.crt"), own.resolve("tls.key"));
        return Credentials.certificate(own.resolve("tls.crt"), own.resolve("tls.key"));
    }

    /** The settings of a broker, as variables of its environment. */
    public Map<String, String> variables() {
        return Map.of(
                "THALWEG_TLS_CERTIFICATE", folder.resolve("broker.crt").toString(),
                "THALWEG_TLS_KEY", folder.resolve("broker.key").toString(),
                "THALWEG_TLS_AUTHORITIES", folder.resolve("authorities.crt").toString(),
                "THALWEG_ADMIN_SECRET_FILE", folder.resolve("admin.secret").toString());
    }

    public void serve(IssuedCertificate certificate) throws IOException {
        certificate.write(folder.resolve("broker.crt"), folder.resolve("broker.key"));
    }

    /** Leaves the first half of the brokers' certificate, as a full disk would. */
    public void truncateCertificate() throws IOException {
        String whole = broker.certificatePem();
        write("broker.crt", whole.substring(0, whole.length() / 2));
    }

    /** From now on the brokers trust the own authority and those in this text. */
    public void trustAlso(String pem) throws IOException {
        write("authorities.crt", authority.certificatePem() + pem);
    }

    public void replaceAdminSecret() throws IOException {
        byte[] bytes = new byte[32];
        random.nextBytes(bytes);
        adminSecret = HexFormat.of().formatHex(bytes);
        write("admin.secret", adminSecret + "\n");
    }

    /** Writes or replaces a file in one step. */
    public Path write(String name, String text) throws IOException {
        Path next = Files.writeString(Files.createTempFile(folder, name, ".new"), text);
        return Files.move(next, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }
}
