package io.thalweg.testkit;

import io.thalweg.broker.net.certificate.CertificateRequest;
import io.thalweg.broker.net.certificate.LocalAuthority;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.api.security.Profile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.crypto.KeyGenerator;

/** The authority, the certificates and the admin secret of a secured cluster, as files in one folder. Thread-safe. */
final class ClusterSecrets {

    private final Path folder;
    private final LocalAuthority authority = LocalAuthority.create("Thalweg test kit");

    /** Makes new ones, also in a folder that has some. */
    ClusterSecrets(Path folder) {
        this.folder = folder.toAbsolutePath();
        try {
            Files.createDirectories(folder);
            Files.writeString(authorities(), authority.certificatePem());
            authority
                    .issue(CertificateRequest.broker(List.of("localhost", "127.0.0.1")))
                    .write(this.folder.resolve("broker.crt"), this.folder.resolve("broker.key"));
            byte[] secret = KeyGenerator.getInstance("HmacSHA256").generateKey().getEncoded();
            Files.move(
                    privateFile(".secret", HexFormat.of().formatHex(secret)),
                    adminSecret(),
                    StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw unwritable(e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM cannot generate keys", e);
        }
    }

    Path authorities() {
        return folder.resolve("ca.crt");
    }

    Path adminSecret() {
        return folder.resolve("admin.secret");
    }

    /** With these settings a new cluster is founded in the mode {@code enforce}. */
    Map<String, String> settings() {
        return Map.of(
                "tls.certificate", folder.resolve("broker.crt").toString(),
                "tls.key", folder.resolve("broker.key").toString(),
                "tls.ca", authorities().toString(),
                "admin.secret.file", adminSecret().toString());
    }

    Credentials certificate(String user) {
        try {
            Path certificate = privateFile(".crt", "");
            Path key = privateFile(".key", "");
            authority.issue(CertificateRequest.client(user)).write(certificate, key);
            return Credentials.certificate(certificate, key);
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    Path profile(String bootstrap, String token) {
        try {
            List<String> lines = List.of(
                    Profile.BOOTSTRAP + " = " + bootstrap,
                    Profile.TLS_CA + " = " + authorities().getFileName(),
                    Profile.TOKEN_FILE + " = " + privateFile(".token", token).getFileName());
            return privateFile(".properties", String.join("\n", lines) + "\n");
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    /** Only its owner can read a temporary file. The name of a user may be none for a file. */
    private Path privateFile(String suffix, String content) throws IOException {
        return Files.writeString(Files.createTempFile(folder, "user-", suffix), content);
    }

    private UncheckedIOException unwritable(IOException cause) {
        return new UncheckedIOException("cannot write to " + folder, cause);
    }
}
