package io.thalweg.metadata.model.access;

import java.util.Comparator;
import java.util.List;

/** What the cluster keeps of a password (RFC 5802): enough to check a proof, and too little to make one. */
public record ScramVerifier(
        ScramMechanism mechanism, SecretBytes salt, int iterations, SecretBytes storedKey, SecretBytes serverKey) {

    /** What clients use, and so what a log-in shows for an unknown user. */
    public static final int USUAL_SALT_BYTES = 32;

    /** As {@link #USUAL_SALT_BYTES}; also the most that Kafka's protocol takes. */
    public static final int USUAL_ITERATIONS = 16_384;

    private static final int MIN_SALT_BYTES_OF_OLDER_BROKERS = 16;

    public ScramVerifier {
        AccessChecks.that(salt.length() >= 1 && salt.length() <= 64, "a verifier's salt must have 1 to 64 bytes");
        AccessChecks.that(
                iterations >= 4_096 && iterations <= USUAL_ITERATIONS, "a verifier must have 4096 to 16384 iterations");
        AccessChecks.that(
                storedKey.length() == mechanism.keyBytes() && serverKey.length() == mechanism.keyBytes(),
                "a verifier's keys must have 32 bytes for SHA-256 and 64 for SHA-512");
    }

    /** Whether it needs {@link io.thalweg.metadata.model.FeatureLevel#SHORT_SALTS}. */
    public boolean hasShortSalt() {
        return salt.length() < MIN_SALT_BYTES_OF_OLDER_BROKERS;
    }

    /** The verifiers of one password in order of mechanism; throws if a mechanism has two. */
    public static List<ScramVerifier> ordered(List<ScramVerifier> verifiers) {
        AccessChecks.that(
                verifiers.stream().map(ScramVerifier::mechanism).distinct().count() == verifiers.size(),
                "a user can have at most one verifier for each mechanism");
        return verifiers.stream()
                .sorted(Comparator.comparing(ScramVerifier::mechanism))
                .toList();
    }
}
