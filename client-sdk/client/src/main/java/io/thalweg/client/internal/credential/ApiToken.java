package io.thalweg.client.internal.credential;

import io.thalweg.codec.hash.HashFunction;
import java.util.HexFormat;
import java.util.random.RandomGenerator;

/** A token as {@code access.proto} defines it. Immutable. */
public final class ApiToken {

    private static final int ID_BYTES = 8;
    private static final int SECRET_BYTES = 32;

    private final String id;
    private final String text;

    /** Makes a new one. */
    public ApiToken(RandomGenerator random) {
        id = hex(ID_BYTES, random);
        text = "twt_" + id + "_" + hex(SECRET_BYTES, random);
    }

    private static String hex(int length, RandomGenerator random) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }

    public String id() {
        return id;
    }

    /** The credential itself. */
    public String text() {
        return text;
    }

    /** What the cluster stores. */
    public byte[] hash() {
        return HashFunction.SHA_256.hash(text);
    }
}
