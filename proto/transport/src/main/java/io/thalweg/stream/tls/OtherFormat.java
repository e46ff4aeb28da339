package io.thalweg.stream.tls;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Formats that users give in place of PEM certificates and keys, each with the command that converts it. */
enum OtherFormat {
    DER_CERTIFICATE("a certificate in DER format", "Convert it to PEM: openssl x509 -inform DER -in FILE -out NEW."),
    DER_KEY("a private key in DER format", "Convert it to PEM: openssl pkey -inform DER -in FILE -out NEW."),
    PKCS12(
            "a PKCS#12 keystore (.p12 or .pfx)",
            "Extract PEM files: openssl pkcs12 -in FILE -nokeys -out NEW.crt, and"
                    + " openssl pkcs12 -in FILE -nocerts -nodes -out NEW.key."),
    JKS(
            "a Java keystore (JKS or JCEKS)",
            "Export a certificate as PEM with keytool -exportcert -rfc. For a key, convert the keystore with"
                    + " keytool -importkeystore -deststoretype PKCS12, and extract the key with openssl pkcs12 -nodes."),
    DER_PKCS7(
            "a PKCS#7 bundle (.p7b) in DER format",
            "Convert it to PEM: openssl pkcs7 -inform DER -in FILE -print_certs -out NEW."),
    PKCS7("a PKCS#7 bundle (.p7b)", "Extract the certificates: openssl pkcs7 -in FILE -print_certs -out NEW."),
    REQUEST("a certificate signing request", "Have a CA sign it, and use the certificate that the CA returns."),
    PUBLIC_KEY("a public key", "Use the certificate, or the private key that it was issued for.");

    private static final char SEQUENCE = 0x30;
    private static final char LONG_LENGTH = 0x80;
    private static final String INTEGER = "\2\1";
    private static final String OBJECT_IDENTIFIER = "\6";

    private final String description;
    private final String remedy;

    OtherFormat(String description, String remedy) {
        this.description = description;
        this.remedy = remedy;
    }

    /** The error for a file in this format that should have contained {@code wanted}. */
    TlsFileException insteadOf(String wanted, String source) {
        return new TlsFileException(
                source + " is " + description + "; a " + wanted + " in PEM format is needed.", remedy);
    }

    /** Returns the format, or null if it is none of these. {@code content} has one character per byte. */
    static @Nullable OtherFormat of(String content) {
        if (Stream.of("\376\355\376\355", "\316\316\316\316").anyMatch(content::startsWith)) {
            return JKS;
        }
        if (content.contains("-----BEGIN PKCS7-----")) {
            return PKCS7;
        }
        if (content.contains("CERTIFICATE REQUEST-----")) {
            return REQUEST;
        }
        return content.contains("PUBLIC KEY-----") ? PUBLIC_KEY : ofDer(content);
    }

    /** Each of these is an ASN.1 sequence, and its first field identifies it. */
    private static @Nullable OtherFormat ofDer(String content) {
        String fields = inSequence(content);
        if (fields.startsWith(INTEGER)) {
            return fields.startsWith(INTEGER + "\3") ? PKCS12 : DER_KEY;
        }
        if (fields.startsWith(OBJECT_IDENTIFIER)) {
            return DER_PKCS7;
        }
        String nested = inSequence(fields);
        if (nested.startsWith(OBJECT_IDENTIFIER)) {
            return DER_KEY; // An encrypted key starts with its algorithm.
        }
        // A certificate starts with its version, or with its serial number in version 1.
        return nested.startsWith("\240") || nested.startsWith("\2") ? DER_CERTIFICATE : null;
    }

    /** Returns what follows the tag and length of a sequence, or nothing if the content starts with no sequence. */
    private static String inSequence(String content) {
        if (content.length() < 2 || content.charAt(0) != SEQUENCE) {
            return "";
        }
        int lengthBytes = Math.max(0, content.charAt(1) - LONG_LENGTH);
        return content.substring(Math.min(content.length(), 2 + lengthBytes));
    }
}
