package io.thalweg.broker.security.authentication;

import io.thalweg.codec.hash.HashFunction;
import io.thalweg.metadata.image.AccessImage;
import io.thalweg.metadata.model.access.ApiToken;
import io.thalweg.metadata.model.access.User;
import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Binds the API token of {@code thalweg login} to the password that created it. The stored description has a
 * fingerprint of the user's verifiers, so the token ends with the very command that changes them, and also in a copy of
 * the cluster. Pure.
 */
public final class LoginTokens {

    private static final String DESCRIPTION = "login";
    private static final int FINGERPRINT_BYTES = 8;
    private static final Pattern BOUND = Pattern.compile(DESCRIPTION + "#[0-9a-f]{16}");

    private LoginTokens() {}

    /** The token to store for a user who has proved the password in this image. Other tokens are unchanged. */
    public static ApiToken bind(ApiToken token, AccessImage access) {
        return token.description().equals(DESCRIPTION) ? describe(token, bound(token, access)) : token;
    }

    /** Whether the token is bound to a password that its user does not have any more. */
    static boolean hasEnded(ApiToken token, AccessImage access) {
        return isBound(token) && !token.description().equals(bound(token, access));
    }

    /** The token as lists show it. */
    public static ApiToken shown(ApiToken token, AccessImage access) {
        return isBound(token)
                ? describe(token, DESCRIPTION + (hasEnded(token, access) ? ", ended by a password change" : ""))
                : token;
    }

    private static boolean isBound(ApiToken token) {
        return token.description().startsWith(DESCRIPTION)
                && BOUND.matcher(token.description()).matches();
    }

    /** Keyed with the token's hash, so that the description alone does not allow guessing the password. */
    private static String bound(ApiToken token, AccessImage access) {
        User user = access.user(token.user());
        String keys = user == null
                ? ""
                : user.verifiers().stream()
                        .map(each -> HexFormat.of().formatHex(each.storedKey().toByteArray()))
                        .collect(Collectors.joining());
        byte[] fingerprint = HashFunction.SHA_256.hmac(token.hash().toByteArray(), keys);
        return DESCRIPTION + "#" + HexFormat.of().formatHex(fingerprint, 0, FINGERPRINT_BYTES);
    }

    private static ApiToken describe(ApiToken token, String description) {
        return new ApiToken(
                token.id(), token.user(), token.hash(), description, token.createdMillis(), token.expiresMillis());
    }
}
