package io.thalweg.cli.console;

import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SsoRequests;
import io.thalweg.broker.config.SsoSettings;
import io.thalweg.cli.sso.IdentityProvider;
import io.thalweg.cli.sso.NeededClaims;
import io.thalweg.cli.sso.SsoClient;
import io.thalweg.cli.sso.SsoTokens;
import io.thalweg.proto.console.Nothing;
import io.thalweg.proto.console.SignInAttempt;
import io.thalweg.proto.console.SignInCode;
import io.thalweg.proto.console.SignInRenewal;
import io.thalweg.proto.console.SignInTokens;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Calls the identity provider for a page. The page holds all state, so each step may reach another broker. Nothing here
 * grants access: the cluster verifies the ID token when the page uses it. Thread-safe.
 */
final class SignInWork {
    private final IdentityProvider provider;
    private final URI redirect;
    /** A provider that hangs must leave threads for other logins and for users. */
    private final Bulkhead requests = new Bulkhead(2, TokenSessions::busy);
    /** Anyone can fill the other bulkhead. */
    private final Bulkhead signedInRequests = new Bulkhead(1, TokenSessions::busy);

    private final boolean sharedClient;
    private final List<String> neededClaims;

    private SignInWork(SsoSettings sso, URI consoleUrl) {
        var withoutCli = new SsoRequests(sso.requests().parameters(), null, 0);
        provider = new IdentityProvider(new SsoClient(
                sso.issuer(), sso.clientId(), sso.scopes(), sso.clientSecretFile(), sso.authorities(), withoutCli));
        neededClaims = sso.neededClaims();
        sharedClient = sso.clientId().equals(sso.cliClientId());
        redirect = URI.create(consoleUrl + "/");
    }

    /** Returns null if the console has no single sign-on. Connects to nothing. */
    static @Nullable SignInWork of(ServerSettings settings) {
        SsoSettings sso = settings.security().sso();
        URI url = settings.console().url();
        return sso == null || url == null ? null : new SignInWork(sso, url);
    }

    URI redirect() {
        return redirect;
    }

    SignInAttempt begin() {
        IdentityProvider.Authorization begun = requests.run(() -> provider.authorize(redirect));
        return SignInAttempt.newBuilder()
                .setUrl(begun.url().toString())
                .setState(begun.state())
                .setNonce(begun.nonce())
                .setVerifier(begun.verifier())
                .build();
    }

    SignInTokens finish(SignInCode given) {
        SsoTokens tokens =
                requests.run(() -> provider.redeem(redirect, given.getCode(), given.getVerifier(), given.getNonce()));
        NeededClaims.require(neededClaims, tokens);
        return message(tokens);
    }

    SignInTokens renew(SignInRenewal given, boolean signedIn) {
        return message((signedIn ? signedInRequests : requests).run(() -> provider.renew(given.getRefreshToken())));
    }

    /** A provider may revoke all of the person's tokens for the client, including those of the command line. */
    Nothing end(SignInRenewal given) {
        if (sharedClient) {
            return Nothing.getDefaultInstance();
        }
        return requests.run(() -> {
            provider.revoke(given.getRefreshToken());
            return Nothing.getDefaultInstance();
        });
    }

    private static SignInTokens message(SsoTokens tokens) {
        CallBody.requireTokenFits(tokens.idToken().length());
        return SignInTokens.newBuilder()
                .setIdToken(tokens.idToken())
                .setRefreshToken(Objects.requireNonNullElse(tokens.refreshToken(), ""))
                .setLifetimeMillis(tokens.lifetime().toMillis())
                .build();
    }
}
