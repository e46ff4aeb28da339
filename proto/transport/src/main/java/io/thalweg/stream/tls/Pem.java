package io.thalweg.stream.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads certificates and private keys in PEM (RFC 7468). Text between blocks, and other blocks, are skipped. */
public final class Pem {
    /** Several times the list of all public CAs. */
    private static final int MOST_BYTES = 1 << 20;

    private static final Pattern BEGIN = Pattern.compile("-----BEGIN ([A-Z0-9 ]{1,40})-----");
    private static final Pattern SPACE = Pattern.compile("\\s+");

    private Pem() {}

    /** The certificates of a file in their order, at least one. */
    public static List<X509Certificate> certificates(Path file) throws TlsFileException {
        return certificates(text(file), file.toString());
    }

    /** @param source what errors call the text */
    public static List<X509Certificate> certificates(String text, String source) throws TlsFileException {
        List<X509Certificate> certificates = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (Block block : blocks(text, source, "CERTIFICATE")) {
                certificates.add(
                        (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block.bytes())));
            }
        } catch (CertificateException | RuntimeException e) {
            throw new TlsFileException(
                    "Certificate " + (certificates.size() + 1) + " of " + source + " is damaged.", "Copy it again.");
        }
        if (certificates.isEmpty()) {
            rejectOtherFormat(text, source, "certificate");
            throw new TlsFileException(
                    source + " holds no certificate.", "Give a PEM file with a line -----BEGIN CERTIFICATE-----.");
        }
        return List.copyOf(certificates);
    }

    /** The one private key of a file: EC or RSA, in PKCS#8, PKCS#1 or SEC1, without a password. */
    public static PrivateKey privateKey(Path file) throws TlsFileException {
        return privateKey(text(file), file.toString());
    }

    /** @param source what errors call the text */
    public static PrivateKey privateKey(String text, String source) throws TlsFileException {
        List<Block> keys = blocks(text, source, "PRIVATE KEY");
        if (keys.isEmpty()) {
            rejectOtherFormat(text, source, "private key");
        }
        if (keys.size() != 1) {
            throw new TlsFileException(
                    source + " holds " + (keys.isEmpty() ? "no private key." : "several private keys."),
                    "Give a PEM file with one key.");
        }
        Block key = keys.get(0);
        if (key.label().startsWith("ENCRYPTED") || key.body().contains(",ENCRYPTED")) {
            throw new TlsFileException(
                    "The key in " + source + " has a password.", "Remove it: openssl pkey -in OLD -out NEW.");
        }
        if (key.label().startsWith("OPENSSH")) {
            throw new TlsFileException(
                    "The key in " + source + " is in OpenSSH format.",
                    "Convert a copy: ssh-keygen -p -m PKCS8 -f FILE.");
        }
        try {
            return switch (key.label()) {
                case "RSA PRIVATE KEY" -> decode("RSA", Pkcs8.ofRsa(key.bytes()));
                case "EC PRIVATE KEY" -> decode("EC", Pkcs8.ofEc(key.bytes()));
                default -> decodeEither(key.bytes());
            };
        } catch (GeneralSecurityException | RuntimeException e) {
            // Without the cause, which may quote the key.
            throw new TlsFileException(
                    "The key in " + source + " is damaged, or neither EC nor RSA.",
                    "Use an ECDSA P-256 or RSA key. Ed25519, DSA and RSA-PSS keys are not supported.");
        }
    }

    private static void rejectOtherFormat(String text, String source, String wanted) throws TlsFileException {
        OtherFormat format = OtherFormat.of(text);
        if (format != null) {
            throw format.insteadOf(wanted, source);
        }
    }

    private static PrivateKey decodeEither(byte[] pkcs8) throws GeneralSecurityException {
        try {
            return decode("EC", pkcs8);
        } catch (InvalidKeySpecException e) {
            return decode("RSA", pkcs8);
        }
    }

    private static PrivateKey decode(String algorithm, byte[] pkcs8) throws GeneralSecurityException {
        return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
    }

    static String text(Path file) throws TlsFileException {
        byte[] bytes;
        try (InputStream content = Files.newInputStream(file)) {
            bytes = content.readNBytes(MOST_BYTES + 1);
        } catch (NoSuchFileException e) {
            throw new TlsFileException(file + " does not exist.", "Check the path.");
        } catch (IOException e) {
            throw new TlsFileException(
                    file + " cannot be read (" + e + ").", "Give a file that the user of this process may read.");
        }
        if (bytes.length > MOST_BYTES) {
            throw new TlsFileException(file + " is larger than 1 MiB.", "Give a PEM file.");
        }
        String text = new String(bytes, StandardCharsets.ISO_8859_1);
        // Windows PowerShell redirects output as UTF-16 with a byte order mark.
        boolean utf16 = text.startsWith("\377\376") || text.startsWith("\376\377");
        return utf16 ? new String(bytes, StandardCharsets.UTF_16) : text;
    }

    private static List<Block> blocks(String text, String source, String labelEnd) throws TlsFileException {
        List<Block> blocks = new ArrayList<>();
        Matcher begin = BEGIN.matcher(text);
        int end = 0;
        while (begin.find(end)) {
            String label = begin.group(1);
            end = text.indexOf("-----END " + label + "-----", begin.end());
            if (end < 0) {
                throw new TlsFileException(source + " ends in the middle of a PEM block.", "Copy it again.");
            }
            if (label.endsWith(labelEnd)) {
                blocks.add(new Block(label, text.substring(begin.end(), end)));
            }
        }
        return blocks;
    }

    private record Block(String label, String body) {
        byte[] bytes() {
            return Base64.getDecoder().decode(SPACE.matcher(body).replaceAll(""));
        }

        @Override
        public String toString() {
            return label;
        }
    }
}
