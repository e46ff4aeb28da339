package io.thalweg.broker.security.authentication.scram;

import io.thalweg.broker.security.authentication.Credential;
import io.thalweg.broker.security.authentication.CredentialKind;
import io.thalweg.broker.security.authentication.Principal;
import io.thalweg.codec.hash.HashFunction;
import io.thalweg.metadata.image.AccessImage;
import io.thalweg.metadata.model.access.ScramMechanism;
import io.thalweg.metadata.model.access.ScramVerifier;
import io.thalweg.metadata.model.access.SecretBytes;
import io.thalweg.metadata.model.access.User;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Checks passwords that come in the clear against the users' SCRAM verifiers. That takes milliseconds, also for a name
 * without a password; only a password that was right before is known at once. For one thread, never an event loop.
 */
public final class Passwords {

    private static final int MOST_REMEMBERED = 10_000;
    private static final int KEY_BYTES = 32;

    private final SecretBytes key;
    private final ScramVerifier madeUp;

    /** The keyed hash of the password that fitted a verifier. The least recently used comes first. */
    private final Map<ScramVerifier, SecretBytes> proved = new LinkedHashMap<>(16, 0.75f, true);

    /** Takes a key from {@code random}, which must be unpredictable. */
    public Passwords(RandomGenerator random) {
        byte[] bytes = new byte[KEY_BYTES];
        random.nextBytes(bytes);
        this.key = SecretBytes.of(bytes);
        this.madeUp = new ScramVerifier(ScramMechanism.SHA_256, key, ScramVerifier.USUAL_ITERATIONS, key, key);
    }

    /** The verifier of a password that a client has salted already, as {@code Hi} of RFC 5802 does. */
    public static ScramVerifier verifier(
            ScramMechanism mechanism, SecretBytes salt, int iterations, SecretBytes saltedPassword) {
        HashFunction function = ScramServer.hashFunction(mechanism);
        return new ScramVerifier(
                mechanism,
                salt,
                iterations,
                SecretBytes.of(function.storedKey(saltedPassword.toByteArray())),
                SecretBytes.of(function.serverKey(saltedPassword.toByteArray())));
    }

    /** The credential of whoever shows this password. Of two verifiers that of SHA-256 counts, as for our clients. */
    public Credential check(String name, String password, AccessImage access) {
        User user = access.user(name);
        ScramVerifier verifier = user == null || user.verifiers().isEmpty()
                ? madeUp
                : user.verifiers().get(0);
        boolean fits = fits(verifier, password);
        if (user == null) {
            return Credential.invalid(CredentialKind.PASSWORD, "an unknown user");
        }
        return fits
                ? Credential.ofPassword(name, user.sessionEpoch(), Principal.NEVER)
                : Credential.invalid(CredentialKind.PASSWORD, name, "a wrong password");
    }

    private boolean fits(ScramVerifier verifier, String password) {
        SecretBytes shown = SecretBytes.of(HashFunction.SHA_256.hmac(key.toByteArray(), password));
        if (shown.equals(proved.get(verifier))) {
            return true;
        }
        byte[] salted = ScramServer.hashFunction(verifier.mechanism())
                .pbkdf2(password, verifier.salt().toByteArray(), verifier.iterations());
        if (!verifier.equals(
                verifier(verifier.mechanism(), verifier.salt(), verifier.iterations(), SecretBytes.of(salted)))) {
            return false;
        }
        proved.put(verifier, shown);
        if (proved.size() > MOST_REMEMBERED) {
            proved.remove(proved.keySet().iterator().next());
        }
        return true;
    }
}
