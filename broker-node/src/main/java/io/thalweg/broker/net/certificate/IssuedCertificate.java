package io.thalweg.broker.net.certificate;

import io.thalweg.stream.tls.TlsFileException;
import io.thalweg.stream.tls.TlsFiles;
import io.thalweg.stream.tls.TlsMaterial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * A certificate with its private key.
 *
 * @param chain the certificate, followed by those of intermediate authorities
 */
public record IssuedCertificate(List<X509Certificate> chain, PrivateKey key) {
    private static final int LINE_LENGTH = 64;

    /** Copies the chain. */
    public IssuedCertificate {
        chain = List.copyOf(chain);
    }

    /** Reads what {@link #write} wrote. */
    public static IssuedCertificate read(Path certificateFile, Path keyFile) throws TlsFileException {
        TlsMaterial material = new TlsFiles(certificateFile, keyFile, null).read();
        return new IssuedCertificate(material.chain(), Objects.requireNonNull(material.key()));
    }

    /** The first of the chain. */
    public X509Certificate certificate() {
        return chain.get(0);
    }

    /** For a renewal that keeps the key. */
    public KeyPair keyPair() {
        return new KeyPair(certificate().getPublicKey(), key);
    }

    /** The whole chain. */
    public String certificatePem() {
        return chain.stream().map(IssuedCertificate::pem).collect(Collectors.joining());
    }

    /** The key in PKCS#8. */
    public String keyPem() {
        return pem("PRIVATE KEY", key.getEncoded());
    }

    /** Writes or replaces both files, each in one step. Only its owner can ever read the key. */
    public void write(Path certificateFile, Path keyFile) throws IOException {
        replace(keyFile, keyPem(), "rw-------");
        replace(certificateFile, certificatePem(), "rw-r--r--");
    }

    private static void replace(Path file, String text, String permissions) throws IOException {
        Path folder = Objects.requireNonNull(file.toAbsolutePath().getParent());
        Path next = Files.createTempFile(Files.createDirectories(folder), ".new-", ".pem");
        try {
            Files.writeString(next, text);
            if (next.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                Files.setPosixFilePermissions(next, PosixFilePermissions.fromString(permissions));
            }
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(next);
        }
    }

    static String pem(X509Certificate certificate) {
        try {
            return pem("CERTIFICATE", certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("a certificate that was decoded cannot be encoded", e);
        }
    }

    private static String pem(String label, byte[] content) {
        String lines = Base64.getMimeEncoder(LINE_LENGTH, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
    }

    @Override
    public String toString() {
        return "IssuedCertificate[" + certificate().getSubjectX500Principal() + "]";
    }
}
