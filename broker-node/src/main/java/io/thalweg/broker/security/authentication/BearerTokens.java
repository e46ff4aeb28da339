package io.thalweg.broker.security.authentication;

import io.thalweg.codec.hash.HashFunction;
import io.thalweg.metadata.model.access.ApiToken;
import io.thalweg.metadata.model.access.SecretBytes;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads whatever a caller may send as a bearer token. Thread-safe. */
public final class BearerTokens {

    private static final int MOST_CHARS = 16 << 10;
    private static final Pattern API_TOKEN = Pattern.compile("twt_([0-9a-f]{16})_[0-9a-f]{64}");
    private static final Credential UNKNOWN =
            Credential.invalid(CredentialKind.NONE, "neither a token nor the admin secret");

    private final AdminSecret admin;
    private final SessionTokens sessions;
    private final @Nullable SignedTokens jwts;

    /** Without {@code jwts} no JWT counts. */
    public BearerTokens(AdminSecret admin, SessionTokens sessions, @Nullable SignedTokens jwts) {
        this.admin = admin;
        this.sessions = sessions;
        this.jwts = jwts;
    }

    /** Whether the text has the form of an API token. */
    public static boolean isApiToken(String text) {
        return API_TOKEN.matcher(text).matches();
    }

    /** Reads the token at the cost of a hash or two; null if it takes {@link #read}. */
    public @Nullable Credential readCheaply(String token) {
        if (token.length() > MOST_CHARS) {
            return (access, nowMillis) -> Verdict.TOO_LARGE;
        }
        SecretBytes hash = SecretBytes.of(HashFunction.SHA_256.hash(token));
        // First, because the secret may look like anything.
        Credential ofAdmin = admin.credential(hash);
        if (ofAdmin != null) {
            return ofAdmin;
        }
        Matcher apiToken = API_TOKEN.matcher(token);
        if (apiToken.matches()) {
            return apiToken(apiToken.group(1), hash);
        }
        if (token.startsWith(SessionTokens.PREFIX)) {
            return sessions.read(token);
        }
        if (token.indexOf('.') == token.lastIndexOf('.')) {
            return UNKNOWN;
        }
        return jwts == null
                ? Credential.invalid(CredentialKind.JWT, "neither oidc.issuer nor sso.issuer is set")
                : jwts.remembered(hash);
    }

    /** Reads the token, whatever it costs. Not for event loops. */
    public Credential read(String token) {
        Credential cheap = readCheaply(token);
        return cheap != null ? cheap : Objects.requireNonNull(jwts).verify(token);
    }

    private static Credential apiToken(String id, SecretBytes hash) {
        return (access, nowMillis) -> {
            ApiToken token = access.token(id);
            if (token == null) {
                return Verdict.invalid(CredentialKind.API_TOKEN, "", "an unknown or revoked token");
            }
            if (!token.hash().equals(hash)) {
                return Verdict.invalid(CredentialKind.API_TOKEN, token.user(), "a wrong secret for token " + id);
            }
            if (LoginTokens.hasEnded(token, access)) {
                return Verdict.invalid(CredentialKind.API_TOKEN, token.user(), "the password changed after the login");
            }
            long expiry = token.expiresMillis() == ApiToken.NEVER ? Principal.NEVER : token.expiresMillis();
            return Credential.of(token.user(), CredentialKind.API_TOKEN, expiry).judge(access, nowMillis);
        };
    }
}
