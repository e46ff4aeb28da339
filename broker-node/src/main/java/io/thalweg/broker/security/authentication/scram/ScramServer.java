package io.thalweg.broker.security.authentication.scram;

import io.thalweg.codec.hash.HashFunction;
import io.thalweg.metadata.image.AccessImage;
import io.thalweg.metadata.model.access.ScramMechanism;
import io.thalweg.metadata.model.access.ScramVerifier;
import io.thalweg.metadata.model.access.SecretBytes;
import io.thalweg.metadata.model.access.User;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Begins SCRAM exchanges, without channel binding. A name without a password gets a made-up salt that is as steady as a
 * real one, and fails only at its proof, so the exchange does not tell which users exist. Thread-safe.
 */
public final class ScramServer {

    /** The longest message of a client. */
    public static final int MAX_MESSAGE_CHARS = 4 << 10;

    private static final Pattern CLIENT_FIRST = Pattern.compile("(?<header>[ny],(?:a=(?<actAs>[^,]+))?,)"
            + "(?<bare>n=(?<user>[^,]+),r=(?<nonce>[!-~&&[^,]]{1,512})(?:,[A-Za-z]+=.*)?)");
    private static final Pattern BAD_ESCAPE = Pattern.compile("=(?!2C|3D)");

    private final Supplier<String> nonces;
    private final SecretBytes ownSeed;

    /** {@code nonces} gives unpredictable printable text without commas, to any thread. */
    public ScramServer(Supplier<String> nonces) {
        this.nonces = nonces;
        this.ownSeed = SecretBytes.of(nonces.get().getBytes(StandardCharsets.UTF_8));
    }

    /** Takes the client's first message; null if it is malformed, binds a channel or wants to act as another user. */
    public @Nullable ScramExchange begin(ScramMechanism mechanism, String clientFirst, AccessImage access) {
        Matcher parts = CLIENT_FIRST.matcher(clientFirst);
        if (clientFirst.length() > MAX_MESSAGE_CHARS || !parts.matches()) {
            return null;
        }
        String escaped = parts.group("user");
        String actAs = parts.group("actAs");
        if (BAD_ESCAPE.matcher(escaped).find() || (actAs != null && !actAs.equals(escaped))) {
            return null;
        }
        String name = escaped.replace("=2C", ",").replace("=3D", "=");
        // Made for every name, so that known and unknown ones take the same time.
        ScramVerifier madeUp = madeUp(mechanism, name, access);
        User user = access.user(name);
        ScramVerifier real = user == null ? null : user.verifier(mechanism);
        var first =
                new ScramExchange.ClientFirst(parts.group("header"), parts.group("bare"), name, parts.group("nonce"));
        return new ScramExchange(first, nonces.get(), real == null ? madeUp : real);
    }

    static HashFunction hashFunction(ScramMechanism mechanism) {
        return switch (mechanism) {
            case SHA_256 -> HashFunction.SHA_256;
            case SHA_512 -> HashFunction.SHA_512;
        };
    }

    private ScramVerifier madeUp(ScramMechanism mechanism, String name, AccessImage access) {
        // The cluster has a seed as soon as it has a user.
        SecretBytes seed = access.saltSeed().length() > 0 ? access.saltSeed() : ownSeed;
        SecretBytes salt = SecretBytes.of(HashFunction.SHA_256.hmac(seed.toByteArray(), mechanism + "," + name));
        SecretBytes noKey = SecretBytes.of(new byte[mechanism.keyBytes()]);
        return new ScramVerifier(mechanism, salt, ScramVerifier.USUAL_ITERATIONS, noKey, noKey);
    }
}
