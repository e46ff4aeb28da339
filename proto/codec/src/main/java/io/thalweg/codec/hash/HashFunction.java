package io.thalweg.codec.hash;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** The hash functions for tokens and for SCRAM (RFC 5802). Thread-safe. */
public enum HashFunction {
    SHA_256("SHA-256", "HmacSHA256"),
    SHA_512("SHA-512", "HmacSHA512");

    private final String digest;
    private final String mac;

    HashFunction(String digest, String mac) {
        this.digest = digest;
        this.mac = mac;
    }

    /** SCRAM's salted password; takes milliseconds. As in Kafka, a password is its UTF-8 bytes, without SASLprep. */
    public byte[] pbkdf2(String password, byte[] salt, int iterations) {
        try {
            int bits = Mac.getInstance(mac).getMacLength() * Byte.SIZE;
            return SecretKeyFactory.getInstance("PBKDF2With" + mac)
                    .generateSecret(new PBEKeySpec(password.toCharArray(), salt, iterations, bits))
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM has no PBKDF2 with " + mac, e);
        }
    }

    /** SCRAM's client key. Its hash is the stored key. */
    public byte[] clientKey(byte[] saltedPassword) {
        return hmac(saltedPassword, "Client Key");
    }

    /** SCRAM's stored key, with which a server checks the client's proof. */
    public byte[] storedKey(byte[] saltedPassword) {
        return hash(clientKey(saltedPassword));
    }

    /** SCRAM's server key, with which a server signs its last message. */
    public byte[] serverKey(byte[] saltedPassword) {
        return hmac(saltedPassword, "Server Key");
    }

    /** The hash of the text's UTF-8 bytes. */
    public byte[] hash(String text) {
        return hash(text.getBytes(StandardCharsets.UTF_8));
    }

    /** The hash of the bytes. */
    public byte[] hash(byte[] bytes) {
        try {
            return MessageDigest.getInstance(digest).digest(bytes);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM has no " + digest, e);
        }
    }

    /** The HMAC of the text's UTF-8 bytes. */
    public byte[] hmac(byte[] key, String text) {
        try {
            Mac keyed = Mac.getInstance(mac);
            keyed.init(new SecretKeySpec(key, mac));
            return keyed.doFinal(text.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM has no " + mac, e);
        }
    }
}
