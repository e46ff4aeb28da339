package io.thalweg.cli.sso;

import static io.thalweg.cli.sso.SsoFailures.MISCONFIGURED;
import static io.thalweg.cli.sso.SsoFailures.REJECTED;
import static io.thalweg.cli.sso.SsoFailures.UNAVAILABLE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.config.SsoRequests;
import io.thalweg.cli.terminal.CommandFailure;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class IdentityProviderTest {
    private static final URI REDIRECT = URI.create("http://127.0.0.1/callback");

    private final MockProvider mock = new MockProvider();
    private final IdentityProvider provider = new IdentityProvider(mock.client());

    @AfterEach
    void stop() {
        mock.close();
    }

    @Test
    void shouldRedeemACodeOnceInAnyProcess() {
        var login = new IdentityProvider(mock.client()).authorize(REDIRECT);
        String code = mock.approve(login.url());

        SsoTokens tokens = provider.redeem(REDIRECT, code, login.verifier(), login.nonce());

        assertThat(login.url()).hasParameter("scope", "openid email").hasParameter("state", login.state());
        assertThat(tokens.lifetime()).isEqualTo(MockProvider.LIFETIME);
        assertThat(tokens + " " + login + login.url()).doesNotContain(tokens.idToken(), login.verifier());
        assertFails(() -> provider.redeem(REDIRECT, code, login.verifier(), login.nonce()), REJECTED, "bad: ***");
    }

    @Test
    void shouldRejectTheNonceOrVerifierOfAnotherLogin() {
        var login = provider.authorize(REDIRECT);
        var other = provider.authorize(REDIRECT);

        assertFails(() -> redeem(login, login.verifier(), other.nonce()), REJECTED, "nonce is wrong");
        assertFails(() -> redeem(login, other.verifier(), login.nonce()), REJECTED, "invalid_grant");
        assertFails(() -> redeem(login, login.verifier(), ""), REJECTED, "malformed");
        assertFails(() -> redeem(login, "short", login.nonce()), REJECTED, "malformed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"iss", "aud"})
    void shouldRejectATokenOfAnotherParty(String claim) {
        mock.claims.put(claim, "other");

        assertFails(() -> renew(provider), MISCONFIGURED, "another issuer, or for another client");
    }

    @Test
    void shouldKeepARefreshTokenThatIsNotRotated() {
        mock.omitted = "refresh_token";

        assertThat(renew(provider).refreshToken()).isEqualTo("refresh-0");
    }

    @Test
    void shouldSendNothingIfDiscoveryNamesAnotherIssuer() {
        mock.discovery.put("issuer", mock.client().issuer() + "/other");

        assertFails(() -> renew(provider), MISCONFIGURED, "names another issuer");
        assertThat(mock.requests).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://login.invalid/", "javascript:void(0)", "file:///login", "--option"})
    void shouldBuildNoInsecureUrlForABrowser(String url) {
        mock.discovery.put("authorization_endpoint", url);

        assertFails(() -> provider.authorize(REDIRECT), MISCONFIGURED, "not an https URL");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0   | refresh-0                 | SSO_UNAVAILABLE   | is unavailable
            503 | refresh-0                 | SSO_UNAVAILABLE   | 503
            429 | refresh-0                 | SSO_UNAVAILABLE   | 429
            307 | refresh-0                 | SSO_MISCONFIGURED | 307
            503 | {"error":"overloaded"}    | SSO_UNAVAILABLE   | 503 (overloaded)
            503 | {"error":"refresh-0"}     | SSO_UNAVAILABLE   | 503
            503 | {"error":"a\\nb"}          | SSO_UNAVAILABLE   | 503
            503 | null                      | SSO_UNAVAILABLE   | 503
            200 | {refresh-0                | SSO_MISCONFIGURED | malformed
            400 | {"error":"invalid_scope"} | SSO_MISCONFIGURED | invalid_scope
            """)
    void shouldSendATokenOnceAndNeverQuoteIt(int status, String body, String reason, String message) {
        mock.respond(status, body);

        assertFails(() -> renew(provider), reason, message);
        assertThat(mock.requests).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            refresh-0                                                                   | secret is missing or wrong
            {"error":"invalid_client","error_description":"Expired.\\r\\nFor refresh-0"} | invalid_client (Expired.
            {"error":"access_denied","error_description":"Unauthorized"}                | access_denied (Unauthorized)
            """)
    void shouldRepeatARequestThatWasNotAuthorizedToReadTheExplanation(String body, String message) {
        mock.respond(401, body);
        mock.respond(401, body);

        assertFails(() -> renew(provider), MISCONFIGURED, message);
        assertThat(mock.requests).hasSize(2);
    }

    @Test
    void shouldNotBlameTheGrantThatTheUnauthorizedRequestUsed() {
        mock.respond(401, "{}");
        mock.fail("invalid_grant");

        assertFails(() -> renew(provider), MISCONFIGURED, "secret is missing or wrong");
    }

    @ParameterizedTest
    @ValueSource(strings = {"client_id", "redirect_uri", "response_mode", "request_uri", "Scope", "scope "})
    void shouldNotLetAClusterRedirectTheLogin(String name) {
        var requests = new SsoRequests(Map.of(name, "other"), null, 0);
        var client = new SsoClient(mock.client().issuer(), "cli", List.of(), null, null, requests);

        assertFails(() -> new IdentityProvider(client).authorize(REDIRECT), MISCONFIGURED, "must not set");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            groups         | true  | lacks the claim groups
            email_verified | true  | lacks the claim hd
            email          | false | email_verified of the ID token is false
            """)
    void shouldNameTheClaimThatABrokerWouldReject(String needed, boolean verified, String message) {
        mock.claims.putAll(Map.of("email", "ann", "email_verified", verified));
        SsoTokens tokens = renew(provider);
        List<String> claims = verified ? List.of(needed, "hd") : List.of(needed);

        NeededClaims.require(List.of("sub"), tokens);
        assertFails(() -> NeededClaims.require(claims, tokens), REJECTED, message);
    }

    @Test
    void shouldLimitTheSizeAndTheTimeOfAResponse() {
        mock.respond(200, "x".repeat(ProviderHttp.MAX_RESPONSE_BYTES + 1));
        assertFails(() -> renew(provider), MISCONFIGURED, "larger than 256 KiB");

        mock.gate = new CompletableFuture<>();
        assertFails(() -> renew(new IdentityProvider(mock.client(), Duration.ofMillis(200))), UNAVAILABLE, "timed out");
    }

    @Test
    void shouldSendTheSecretAsTheProviderAcceptsIt(@TempDir Path directory) throws IOException {
        Path secret = Files.writeString(directory.resolve("secret"), "pw\n");
        var client = new SsoClient(mock.client().issuer(), "cli", List.of(), secret, null, MockProvider.STANDARD);

        renew(new IdentityProvider(client));
        mock.discovery.put("token_endpoint_auth_methods_supported", List.of("client_secret_post"));
        renew(new IdentityProvider(client));

        assertThat(mock.requests.get(0)).containsEntry("authorization", "Basic Y2xpOnB3");
        assertThat(mock.requests.get(1)).containsEntry("client_secret", "pw");
    }

    private SsoTokens redeem(IdentityProvider.Authorization login, String verifier, String nonce) {
        return provider.redeem(REDIRECT, mock.approve(login.url()), verifier, nonce);
    }

    private SsoTokens renew(IdentityProvider at) {
        return at.renew(String.valueOf(mock.loggedIn().refreshToken()));
    }

    private static void assertFails(ThrowingCallable call, String reason, String message) {
        assertThatThrownBy(call)
                .hasMessageContaining(message)
                .hasMessageNotContainingAny("refresh-0", "the-code", "eyJ")
                .hasNoCause()
                .isInstanceOfSatisfying(
                        CommandFailure.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }
}
