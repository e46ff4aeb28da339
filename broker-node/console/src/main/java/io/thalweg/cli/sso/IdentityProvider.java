package io.thalweg.cli.sso;

import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.AuthorizationGrant;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.RefreshTokenGrant;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.TokenRevocationRequest;
import com.nimbusds.oauth2.sdk.auth.ClientAuthentication;
import com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.Nonce;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import io.thalweg.broker.config.SsoRequests;
import io.thalweg.broker.config.SsoSettings;
import io.thalweg.cli.secret.SecretText;
import io.thalweg.cli.terminal.CommandFailure;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An OpenID Connect provider, as one client sees it. Thread-safe. It keeps no state of a login, so one process can
 * begin a login and another can redeem its code.
 *
 * <p>Each method blocks for at most three requests, and throws the {@link CommandFailure}s of {@link SsoFailures},
 * which contain no token, code or secret. An ID token's issuer, audience and nonce are checked here. Its signature and
 * expiry are not: a token proves nothing until a broker has accepted it.
 */
public final class IdentityProvider {
    static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration DISCOVERY_LIFETIME = Duration.ofMinutes(10);
    private static final Set<String> REJECTIONS =
            Set.of("invalid_grant", "access_denied", "authorization_declined", "expired_token");

    private final SsoClient client;
    private final ProviderHttp http;
    private volatile @Nullable Discovery discovery;

    private record Discovery(OIDCProviderMetadata metadata, long fetchedNanos) {}

    /**
     * A login that has begun. The caller sends a browser to the URL, compares the state with that of the redirect, and
     * passes the nonce and the verifier to {@link #redeem}.
     */
    public record Authorization(URI url, String state, String nonce, String verifier) {
        @Override
        public String toString() {
            return "Authorization";
        }
    }

    /** Connects to nothing. */
    public IdentityProvider(SsoClient client) {
        this(client, REQUEST_TIMEOUT);
    }

    IdentityProvider(SsoClient client, Duration timeout) {
        this.client = client;
        this.http = new ProviderHttp(client, timeout);
    }

    /** Begins the authorization code flow with PKCE. */
    public Authorization authorize(URI redirect) {
        var state = new State();
        var nonce = new Nonce();
        var verifier = new CodeVerifier();
        var request = new AuthenticationRequest.Builder(ResponseType.CODE, scope(), clientId(), redirect);
        client.requests().parameters().forEach((name, value) -> {
            // The command line gets them from a cluster, which must not change the client that the person confirmed.
            if (!SsoRequests.isAllowedParameter(name)) {
                throw SsoFailures.misconfigured(
                        "the cluster must not set the authorization parameter " + SsoFailures.printable(name));
            }
            request.customParameter(name, value);
        });
        URI url = request.endpointURI(
                        secure("authorization_endpoint", metadata().getAuthorizationEndpointURI()))
                .state(state)
                .nonce(nonce)
                .codeChallenge(verifier, CodeChallengeMethod.S256)
                .build()
                .toURI();
        return new Authorization(url, state.getValue(), nonce.getValue(), verifier.getValue());
    }

    /** Exchanges the code of a redirect for tokens. */
    public SsoTokens redeem(URI redirect, String code, String verifier, String nonce) {
        if (code.isBlank() || nonce.isBlank() || !verifier.matches("[\\w.~-]{43,128}")) {
            throw SsoFailures.rejected("the code, the nonce or the verifier of the login is missing or malformed");
        }
        var grant = new AuthorizationCodeGrant(new AuthorizationCode(code), redirect, new CodeVerifier(verifier));
        return tokens(successful(send(tokenRequest(grant).build().toHTTPRequest()), code), nonce);
    }

    /** The result has the refresh token for the next renewal, whether or not the provider rotates it. */
    public SsoTokens renew(String refreshToken) {
        if (refreshToken.isBlank()) {
            throw SsoFailures.rejected("the login has no refresh token");
        }
        var grant = new RefreshTokenGrant(new RefreshToken(refreshToken));
        SsoTokens next = tokens(successful(send(tokenRequest(grant).build().toHTTPRequest()), refreshToken), null);
        return next.refreshToken() == null ? new SsoTokens(next.idToken(), refreshToken, next.lifetime()) : next;
    }

    /** Revokes a refresh token (RFC 7009). ID tokens remain valid until they expire. */
    public void revoke(String refreshToken) {
        URI endpoint = secure("revocation_endpoint", metadata().getRevocationEndpointURI());
        var token = new RefreshToken(refreshToken);
        var request = hasSecret()
                ? new TokenRevocationRequest(endpoint, authentication(), token)
                : new TokenRevocationRequest(endpoint, clientId(), token);
        successful(send(request.toHTTPRequest()), refreshToken);
    }

    ClientID clientId() {
        return new ClientID(client.clientId());
    }

    Scope scope() {
        var scope = new Scope("openid");
        client.scopes().forEach(scope::add);
        return scope;
    }

    private HTTPResponse send(HTTPRequest request) {
        return http.send(request);
    }

    HTTPResponse sendRepeatable(HTTPRequest request) {
        return http.sendRepeatable(request);
    }

    OIDCProviderMetadata metadata() {
        Discovery known = discovery;
        if (known == null || System.nanoTime() - known.fetchedNanos() > DISCOVERY_LIFETIME.toNanos()) {
            known = new Discovery(discover(), System.nanoTime());
            discovery = known;
        }
        return known.metadata();
    }

    private OIDCProviderMetadata discover() {
        String url = client.issuer().replaceFirst("/$", "") + "/.well-known/openid-configuration";
        try {
            HTTPResponse response =
                    sendRepeatable(new HTTPRequest(HTTPRequest.Method.GET, secure("issuer", new URI(url))));
            if (!response.indicatesSuccess()) {
                throw SsoFailures.misconfigured(url + " responded with HTTP status " + response.getStatusCode());
            }
            OIDCProviderMetadata metadata = OIDCProviderMetadata.parse(response.getBody());
            String issuer = metadata.getIssuer().getValue();
            if (!issuer.equals(client.issuer())) {
                throw SsoFailures.misconfigured(url + " names another issuer: " + SsoFailures.printable(issuer));
            }
            return metadata;
        } catch (ParseException | URISyntaxException | IllegalArgumentException e) {
            throw SsoFailures.misconfigured(
                    SsoFailures.printable(url + " is not an OpenID Connect discovery document: " + e.getMessage()));
        }
    }

    /** Returns the URL if secrets and browsers may be sent to it. */
    URI secure(String name, @Nullable URI url) {
        if (url == null) {
            throw SsoFailures.misconfigured("the identity provider " + client.issuer() + " has no " + name);
        }
        if (!SsoSettings.isSecure(url)
                || url.getScheme().equals("http") && !client.issuer().startsWith("http:")) {
            throw SsoFailures.misconfigured("the identity provider's " + name + " is not an https URL: "
                    + SsoFailures.printable(url.toString()));
        }
        return url;
    }

    TokenRequest.Builder tokenRequest(AuthorizationGrant grant) {
        URI endpoint = secure("token_endpoint", metadata().getTokenEndpointURI());
        return hasSecret()
                ? new TokenRequest.Builder(endpoint, authentication(), grant)
                : new TokenRequest.Builder(endpoint, clientId(), grant);
    }

    boolean hasSecret() {
        return client.secretFile() != null || client.requests().cliSecret() != null;
    }

    /** A public client prefers the form, where Google and Dex expect its secret in the device flow. */
    ClientAuthentication authentication() {
        List<ClientAuthenticationMethod> methods = metadata().getTokenEndpointAuthMethods();
        boolean basic = client.secretFile() == null
                ? methods != null && !methods.contains(ClientAuthenticationMethod.CLIENT_SECRET_POST)
                : methods == null || methods.contains(ClientAuthenticationMethod.CLIENT_SECRET_BASIC);
        return basic
                ? new ClientSecretBasic(clientId(), new Secret(secret()))
                : new ClientSecretPost(clientId(), new Secret(secret()));
    }

    private String secret() {
        if (client.secretFile() == null) {
            return Objects.requireNonNull(client.requests().cliSecret());
        }
        try {
            return SecretText.read(client.secretFile()).strip();
        } catch (CommandFailure e) {
            throw SsoFailures.misconfigured("cannot read the client secret", "check sso.client.secret.file");
        }
    }

    /** @param sent the code or token of the request, which some providers quote in their errors */
    HTTPResponse successful(HTTPResponse response, String sent) {
        if (response.indicatesSuccess()) {
            return response;
        }
        ErrorObject error = ErrorObject.parse(response);
        if (response.getStatusCode() == HTTPResponse.SC_UNAUTHORIZED && error.getCode() == null) {
            throw SsoFailures.misconfigured("the identity provider does not know the client " + client.clientId()
                    + ", or its secret is missing or wrong");
        }
        throw failure(error, sent);
    }

    CommandFailure failure(ErrorObject error, String sent) {
        String code = Objects.requireNonNullElse(error.getCode(), "HTTP status " + error.getHTTPStatusCode());
        String text = (error.getDescription() == null ? code : code + " (" + error.getDescription() + ")")
                .replace(sent, "***");
        if (hasSecret()) {
            text = text.replace(secret(), "***");
        }
        // A long word may be a secret in another encoding.
        String message =
                "the identity provider responded with " + SsoFailures.printable(text.replaceAll("[^ ()]{28,}", "***"));
        // Status 401 refuses the client, not the login. Auth0 reports a wrong secret as access_denied.
        return REJECTIONS.contains(code) && error.getHTTPStatusCode() != HTTPResponse.SC_UNAUTHORIZED
                ? SsoFailures.rejected(message)
                : SsoFailures.misconfigured(message);
    }

    SsoTokens tokens(HTTPResponse response, @Nullable String nonce) {
        try {
            OIDCTokens tokens = OIDCTokenResponse.parse(response).getOIDCTokens();
            if (!(tokens.getIDToken() instanceof SignedJWT idToken)) {
                throw SsoFailures.rejected("the identity provider returned no signed ID token");
            }
            JWTClaimsSet claims = idToken.getJWTClaimsSet();
            if (!client.issuer().equals(claims.getIssuer())
                    || !claims.getAudience().contains(client.clientId())) {
                throw SsoFailures.misconfigured("the ID token is from another issuer, or for another client");
            }
            if (nonce != null && !nonce.equals(claims.getClaim("nonce"))) {
                throw SsoFailures.rejected("the ID token belongs to another login: its nonce is wrong");
            }
            RefreshToken refresh = tokens.getRefreshToken();
            return new SsoTokens(
                    tokens.getIDTokenString(), refresh == null ? null : refresh.getValue(), lifetime(claims, response));
        } catch (ParseException | java.text.ParseException | IllegalArgumentException e) {
            throw SsoFailures.misconfigured("the identity provider's token response is malformed");
        }
    }

    /** The time left by the provider's clock. Entra dates {@code iat} five minutes back, so that is only a limit. */
    private static Duration lifetime(JWTClaimsSet claims, HTTPResponse response) {
        if (claims.getIssueTime() == null || claims.getExpirationTime() == null) {
            throw SsoFailures.misconfigured("the ID token lacks the claim iat or exp");
        }
        Instant issued = claims.getIssueTime().toInstant();
        Instant expiry = claims.getExpirationTime().toInstant();
        Instant sent = date(response);
        return Duration.between(sent != null && sent.isAfter(issued) && sent.isBefore(expiry) ? sent : issued, expiry);
    }

    private static @Nullable Instant date(HTTPResponse response) {
        try {
            return DateTimeFormatter.RFC_1123_DATE_TIME.parse(
                    Objects.toString(response.getHeaderValue("Date"), ""), Instant::from);
        } catch (DateTimeParseException e) {
            return null;
        }
    }
}
