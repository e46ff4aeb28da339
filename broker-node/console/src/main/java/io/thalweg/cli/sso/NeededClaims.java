package io.thalweg.cli.sso;

import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import java.text.ParseException;
import java.util.List;

/** Names the claim for which a broker would reject an ID token. A broker tells only its audit log. */
public final class NeededClaims {
    private static final String EMAIL = "email";
    private static final String VERIFIED = "email_verified";

    private NeededClaims() {}

    /** Throws a {@link CommandFailure} if the ID token lacks one of the claims. Grants nothing. */
    public static void require(List<String> needed, SsoTokens tokens) {
        JWTClaimsSet claims;
        try {
            claims = SignedJWT.parse(tokens.idToken()).getJWTClaimsSet();
        } catch (ParseException e) {
            throw SsoFailures.misconfigured("the identity provider's ID token is malformed");
        }
        for (String name : needed) {
            if (claims.getClaim(name) == null) {
                throw refused(
                        "the ID token lacks the claim " + SsoFailures.printable(name) + ", which the cluster requires",
                        name.equals(VERIFIED)
                                ? "if people cannot change their address at the provider, set sso.trust.email on the"
                                        + " brokers; otherwise choose another sso.user.claim"
                                : "log in with your organization's account, or have the provider add the claim to the ID"
                                        + " token; Thalweg does not read UserInfo or the access token");
            }
        }
        if (needed.contains(EMAIL) && String.valueOf(claims.getClaim(VERIFIED)).equals("false")) {
            throw refused(
                    "the claim " + VERIFIED + " of the ID token is false",
                    "verify your email address at the identity provider, and log in again");
        }
    }

    private static CommandFailure refused(String message, String remedy) {
        return new CommandFailure(ExitCode.REFUSED, SsoFailures.REJECTED, message, remedy);
    }
}
