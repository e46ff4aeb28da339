package io.thalweg.broker.security.authentication;

import io.thalweg.codec.hash.HashFunction;
import java.util.HexFormat;

/** The secret with which the continuous backup's writer reads on the peer ports. The metadata has only its hash. */
public final class BackupSecret {

    private BackupSecret() {}

    /** The name of the term that has this secret. */
    public static String term(String secret) {
        return HexFormat.of().formatHex(HashFunction.SHA_256.hash(secret));
    }
}
