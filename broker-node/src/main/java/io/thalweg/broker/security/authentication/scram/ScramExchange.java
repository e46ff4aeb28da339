package io.thalweg.broker.security.authentication.scram;

import io.thalweg.broker.security.authentication.Credential;
import io.thalweg.broker.security.authentication.CredentialKind;
import io.thalweg.broker.security.authentication.SessionTokens;
import io.thalweg.broker.security.authentication.Verdict;
import io.thalweg.codec.hash.HashFunction;
import io.thalweg.metadata.image.AccessImage;
import io.thalweg.metadata.model.access.ScramVerifier;
import io.thalweg.metadata.model.access.User;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One SCRAM exchange after the client's first message. It takes one proof. Thread-safe. */
public final class ScramExchange {

    private static final Pattern CLIENT_FINAL = Pattern.compile(
            "(?<signed>c=(?<header>[^,]+),r=(?<nonce>[^,]+)(?:,[A-Za-z]+=.*)?),p=(?<proof>[A-Za-z0-9+/]{43}=|[A-Za-z0-9+/]{86}==)");

    /** The parts of the client's first message; {@code header} and {@code bare} are together all of it. */
    record ClientFirst(String header, String bare, String user, String nonce) {}

    /**
     * How the exchange ended.
     *
     * @param user the entry whose password was proved; null unless the verdict accepts
     * @param serverFinal the last message to the client; empty unless the verdict accepts
     */
    public record Result(Verdict verdict, @Nullable User user, String serverFinal) {
        @Override
        public String toString() {
            return verdict.toString();
        }
    }

    private final ClientFirst first;
    private final String nonce;
    private final ScramVerifier verifier;
    private final HashFunction function;
    private final AtomicBoolean finished = new AtomicBoolean();

    ScramExchange(ClientFirst first, String serverNonce, ScramVerifier verifier) {
        this.first = first;
        this.nonce = first.nonce() + serverNonce;
        this.verifier = verifier;
        this.function = ScramServer.hashFunction(verifier.mechanism());
    }

    /** The name that the client has sent. It is unverified, and must not be logged. */
    public String claimedUser() {
        return first.user();
    }

    /** The answer to the client's first message. */
    public String serverFirst() {
        return "r=" + nonce + ",s=" + encode(verifier.salt().toByteArray()) + ",i=" + verifier.iterations();
    }

    /** Checks the client's proof. The password must still be the user's in {@code access}. */
    public Result finish(String clientFinal, AccessImage access, long nowMillis) {
        User user = access.user(first.user());
        Matcher parts = CLIENT_FINAL.matcher(clientFinal);
        if (finished.getAndSet(true) || clientFinal.length() > ScramServer.MAX_MESSAGE_CHARS || !parts.matches()) {
            return refused(user, "a malformed SCRAM message");
        }
        if (!isOwnNonce(parts.group("nonce"))
                || !parts.group("header").equals(encode(first.header().getBytes(StandardCharsets.UTF_8)))) {
            return refused(user, "a SCRAM message of another exchange");
        }
        String signed = first.bare() + "," + serverFirst() + "," + parts.group("signed");
        boolean proved = proves(Base64.getDecoder().decode(parts.group("proof")), signed);
        if (user == null) {
            return refused(null, "an unknown user");
        }
        if (!proved || !verifier.equals(user.verifier(verifier.mechanism()))) {
            return refused(user, "a wrong password");
        }
        Verdict verdict = Credential.of(user.name(), CredentialKind.PASSWORD, nowMillis + SessionTokens.LIFETIME_MILLIS)
                .judge(access, nowMillis);
        return verdict.isAccepted()
                ? new Result(
                        verdict,
                        user,
                        "v=" + encode(function.hmac(verifier.serverKey().toByteArray(), signed)))
                : new Result(verdict, null, "");
    }

    /** Old librdkafka puts its own nonce before the whole one once more. */
    private boolean isOwnNonce(String repeated) {
        return repeated.equals(nonce) || repeated.equals(first.nonce() + nonce);
    }

    private boolean proves(byte[] proof, String signed) {
        byte[] clientKey = function.hmac(verifier.storedKey().toByteArray(), signed);
        if (proof.length != clientKey.length) {
            return false;
        }
        for (int index = 0; index < proof.length; index++) {
            clientKey[index] ^= proof[index];
        }
        return verifier.storedKey().matches(function.hash(clientKey));
    }

    /** A name without an entry is left out: it may be a password that was typed into the wrong field. */
    private static Result refused(@Nullable User user, String reason) {
        return new Result(Verdict.invalid(CredentialKind.PASSWORD, user == null ? "" : user.name(), reason), null, "");
    }

    private static String encode(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
