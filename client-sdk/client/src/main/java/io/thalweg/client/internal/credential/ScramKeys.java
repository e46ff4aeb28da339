package io.thalweg.client.internal.credential;

import io.thalweg.codec.hash.HashFunction;
import java.util.random.RandomGenerator;

/** A hashed password. The public methods give its verifier, which is all that the cluster gets. Immutable. */
public final class ScramKeys {

    /** Brokers show this count and salt length for unknown users, so other values would reveal that a user exists. */
    static final int ITERATIONS = 16_384;

    private static final int SALT_BYTES = 32;

    private final HashFunction mechanism;
    private final byte[] salt;
    private final int iterations;
    private final byte[] saltedPassword;

    ScramKeys(HashFunction mechanism, String password, byte[] salt, int iterations) {
        this.mechanism = mechanism;
        this.salt = salt;
        this.iterations = iterations;
        this.saltedPassword = mechanism.pbkdf2(password, salt, iterations);
    }

    /** Hashes a password with a new salt. */
    public static ScramKeys generate(HashFunction mechanism, String password, RandomGenerator random) {
        byte[] salt = new byte[SALT_BYTES];
        random.nextBytes(salt);
        return new ScramKeys(mechanism, password, salt, ITERATIONS);
    }

    public HashFunction mechanism() {
        return mechanism;
    }

    public byte[] salt() {
        return salt.clone();
    }

    public int iterations() {
        return iterations;
    }

    public byte[] storedKey() {
        return mechanism.storedKey(saltedPassword);
    }

    public byte[] serverKey() {
        return mechanism.serverKey(saltedPassword);
    }

    byte[] clientProof(String authMessage) {
        byte[] proof = mechanism.clientKey(saltedPassword);
        byte[] signature = mechanism.hmac(storedKey(), authMessage);
        for (int i = 0; i < proof.length; i++) {
            proof[i] ^= signature[i];
        }
        return proof;
    }

    byte[] serverSignature(String authMessage) {
        return mechanism.hmac(serverKey(), authMessage);
    }
}
