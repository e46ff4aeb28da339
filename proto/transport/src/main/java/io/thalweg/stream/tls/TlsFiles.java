package io.thalweg.stream.tls;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files of one end.
 *
 * @param certificate its own certificate, followed by the intermediate ones; null for an end without one
 * @param key the private key of that certificate; may be the same file
 * @param authorities the certificates of those whom it trusts; null for none of its own choice
 */
public record TlsFiles(
        @Nullable Path certificate,
        @Nullable Path key,
        @Nullable Path authorities) {
    /** Throws {@code IllegalArgumentException} for a certificate without a key, or the reverse. */
    public TlsFiles {
        if ((certificate == null) != (key == null)) {
            throw new IllegalArgumentException("a certificate and its key belong together: give both or neither");
        }
    }

    /** Reads the files, and checks that the key belongs to the certificate. */
    public TlsMaterial read() throws TlsFileException {
        List<X509Certificate> trusted = authorities == null ? List.of() : Pem.certificates(authorities);
        if (certificate == null || key == null) {
            return new TlsMaterial(List.of(), null, trusted);
        }
        List<X509Certificate> chain = Pem.certificates(certificate);
        PrivateKey secret = Pem.privateKey(key);
        if (!fits(secret, chain.get(0))) {
            throw new TlsFileException(
                    "The key in " + key + " does not belong to the first certificate in " + certificate + ".",
                    "Give the key that the certificate was issued for, and put intermediate certificates last.");
        }
        return new TlsMaterial(chain, secret, trusted);
    }

    /**
     * A text that changes whenever the content of a file does, also to or from unreadable. Times of change would not
     * do: Kubernetes swaps links.
     */
    public String fingerprint() {
        return fingerprint(certificate) + "," + fingerprint(key) + "," + fingerprint(authorities);
    }

    private static String fingerprint(@Nullable Path file) {
        if (file == null) {
            return "";
        }
        try {
            byte[] content = Pem.text(file).getBytes(StandardCharsets.ISO_8859_1);
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
        } catch (TlsFileException e) {
            return e.why();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private boolean fits(PrivateKey secret, X509Certificate own) throws TlsFileException {
        Signature signature;
        byte[] signed;
        try {
            signature = Signature.getInstance(secret.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "SHA256withRSA");
            signature.initSign(secret);
            signed = signature.sign();
        } catch (GeneralSecurityException e) {
            throw new TlsFileException(
                    "The key in " + key + " has a curve or size that is not supported.",
                    "Use ECDSA P-256 or P-384, or RSA with at least 2048 bits.");
        }
        try {
            signature.initVerify(own.getPublicKey());
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            return false;
        }
    }
}
