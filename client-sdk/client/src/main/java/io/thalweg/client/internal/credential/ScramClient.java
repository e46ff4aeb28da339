package io.thalweg.client.internal.credential;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.codec.hash.HashFunction;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The client's side of SCRAM-SHA-256 for one user. It keeps the last hashed password, since all brokers have the same
 * salt. Thread-safe.
 */
public final class ScramClient {

    /** Fewer would let a false broker guess the password from the proof cheaply. */
    private static final int LEAST_ITERATIONS = 4_096;

    private static final Pattern CHALLENGE = Pattern.compile("r=([^,]+),s=([A-Za-z0-9+/=]+),i=([0-9]{1,9})(,.*)?");

    private final String user;
    private volatile @Nullable Hashed last;

    private record Hashed(String input, ScramKeys keys) {}

    public ScramClient(String user) {
        this.user = user;
    }

    /** @param nonce random, printable and without a comma */
    public Exchange begin(String nonce) {
        return new Exchange(nonce);
    }

    private ScramKeys keys(String password, String salt, int iterations) {
        String input = HexFormat.of().formatHex(HashFunction.SHA_256.hash(salt + "," + iterations + "," + password));
        Hashed known = last;
        if (known == null || !known.input.equals(input)) {
            known = new Hashed(input, new ScramKeys(HashFunction.SHA_256, password, decode(salt), iterations));
            last = known;
        }
        return known.keys;
    }

    private static byte[] decode(String salt) {
        try {
            return Base64.getDecoder().decode(salt);
        } catch (IllegalArgumentException e) {
            throw distrusted("its salt is not Base64");
        }
    }

    private static ThalwegException distrusted(String why) {
        return ThalwegException.of(
                ErrorReason.UNAUTHENTICATED,
                "the client aborted the login to a broker: " + why,
                Map.of("cause", "invalid"),
                null);
    }

    /** One log-in. Its steps throw {@code UNAUTHENTICATED} if the broker's messages are wrong. */
    public final class Exchange {
        private final String nonce;
        private final String bare;
        private volatile @Nullable String expected;

        private Exchange(String nonce) {
            this.nonce = nonce;
            this.bare = "n=" + user.replace("=", "=3D").replace(",", "=2C") + ",r=" + nonce;
        }

        public String first() {
            return "n,," + bare;
        }

        /** The answer to the broker's first message; takes long if the password has to be hashed. */
        public String prove(String challenge, String password) {
            Matcher parts = CHALLENGE.matcher(challenge);
            if (!parts.matches()) {
                throw distrusted("its first message is not SCRAM");
            }
            if (!parts.group(1).startsWith(nonce) || parts.group(1).equals(nonce)) {
                throw distrusted("its nonce does not start with the client's nonce");
            }
            int iterations = Integer.parseInt(parts.group(3));
            if (iterations < LEAST_ITERATIONS || iterations > ScramKeys.ITERATIONS) {
                throw distrusted("it asks for " + iterations + " iterations");
            }
            ScramKeys keys = keys(password, parts.group(2), iterations);
            String withoutProof = "c=biws,r=" + parts.group(1);
            String authMessage = bare + "," + challenge + "," + withoutProof;
            expected = "v=" + Base64.getEncoder().encodeToString(keys.serverSignature(authMessage));
            return withoutProof + ",p=" + Base64.getEncoder().encodeToString(keys.clientProof(authMessage));
        }

        /** Checks by its last message that the broker has the user's verifier. */
        public void verify(String signature) {
            String wanted = expected;
            if (wanted == null || !MessageDigest.isEqual(wanted.getBytes(UTF_8), signature.getBytes(UTF_8))) {
                throw distrusted("it does not prove that it knows the user");
            }
        }
    }
}
