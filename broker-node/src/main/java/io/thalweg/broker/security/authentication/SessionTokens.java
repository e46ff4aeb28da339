package io.thalweg.broker.security.authentication;

import io.thalweg.codec.hash.HashFunction;
import io.thalweg.metadata.model.access.SecretBytes;
import io.thalweg.metadata.model.access.User;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HexFormat;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Issues and reads the tokens that stand for a password after a log-in: {@code tws_PROCESS.EXPIRY.EPOCH.USER.HMAC}. The
 * key never leaves this process, and nothing is kept per token. Thread-safe.
 */
public final class SessionTokens {

    /** How long a token counts. */
    public static final long LIFETIME_MILLIS = 3_600_000;

    static final String PREFIX = "tws_";

    private static final int KEY_BYTES = 32;
    private static final Pattern TOKEN =
            Pattern.compile(PREFIX + "([0-9a-f]{16})\\.(\\d{1,18})\\.(\\d{1,18})\\.([\\w-]+)\\.([\\w-]{43})");

    /** The usual cause is a restart of this broker, and the remedy that of an expiry: log in again. */
    private static final Verdict FOREIGN = Verdict.refused(
            Verdict.Outcome.EXPIRED, CredentialKind.PASSWORD, "", "a session token of another broker process");

    private final String process;
    private final SecretBytes key;

    /** Takes the key from {@code random}, which must be unpredictable. */
    public SessionTokens(RandomGenerator random) {
        byte[] bytes = new byte[KEY_BYTES];
        random.nextBytes(bytes);
        this.key = SecretBytes.of(bytes);
        this.process = HexFormat.of().toHexDigits(random.nextLong());
    }

    /** A token for a user who has just proved the password of this entry. */
    public String issue(User user, long nowMillis) {
        String signed = PREFIX + process + "." + (nowMillis + LIFETIME_MILLIS) + "." + user.sessionEpoch() + "."
                + encode(user.name().getBytes(StandardCharsets.UTF_8));
        return signed + "." + encode(HashFunction.SHA_256.hmac(key.toByteArray(), signed));
    }

    Credential read(String token) {
        Matcher parts = TOKEN.matcher(token);
        if (!parts.matches()) {
            return Credential.invalid(CredentialKind.PASSWORD, "a malformed session token");
        }
        if (!parts.group(1).equals(process)) {
            return (access, nowMillis) -> FOREIGN;
        }
        String expected = encode(HashFunction.SHA_256.hmac(key.toByteArray(), token.substring(0, parts.end(4))));
        if (!MessageDigest.isEqual(
                expected.getBytes(StandardCharsets.US_ASCII), parts.group(5).getBytes(StandardCharsets.US_ASCII))) {
            return Credential.invalid(CredentialKind.PASSWORD, "a session token with a wrong signature");
        }
        String name = new String(Base64.getUrlDecoder().decode(parts.group(4)), StandardCharsets.UTF_8);
        return Credential.ofPassword(name, Long.parseLong(parts.group(3)), Long.parseLong(parts.group(2)));
    }

    private static String encode(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
