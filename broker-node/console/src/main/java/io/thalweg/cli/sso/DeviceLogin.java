package io.thalweg.cli.sso;

import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationRequest;
import com.nimbusds.oauth2.sdk.device.DeviceAuthorizationSuccessResponse;
import com.nimbusds.oauth2.sdk.device.DeviceCodeGrant;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import io.thalweg.cli.terminal.CommandFailure;
import java.net.URI;
import java.util.Objects;

/** One login with the device flow of RFC 8628: the person confirms a code in a browser on any machine. */
final class DeviceLogin {
    private static final long MAX_WAIT_SECONDS = 30 * 60;
    private static final long SLOW_DOWN_SECONDS = 5;

    private final IdentityProvider provider;
    private final CodeVerifier verifier = new CodeVerifier();
    private final DeviceAuthorizationSuccessResponse codes;

    interface Sleeper {
        void sleep(long seconds) throws InterruptedException;
    }

    /** Requests the code. */
    DeviceLogin(IdentityProvider provider) {
        this.provider = provider;
        URI endpoint = provider.metadata().getDeviceAuthorizationEndpointURI();
        var builder = provider.hasSecret()
                ? new DeviceAuthorizationRequest.Builder(provider.authentication())
                : new DeviceAuthorizationRequest.Builder(provider.clientId());
        HTTPRequest request = builder.endpointURI(provider.secure("device_authorization_endpoint", endpoint))
                .scope(provider.scope())
                // The RFC has no PKCE, but Keycloak applies a client's requirement of PKCE to this flow too.
                .customParameter("code_challenge_method", CodeChallengeMethod.S256.getValue())
                .customParameter(
                        "code_challenge",
                        CodeChallenge.compute(CodeChallengeMethod.S256, verifier)
                                .getValue())
                .build()
                .toHTTPRequest();
        try {
            HTTPResponse response = provider.successful(provider.sendRepeatable(request), verifier.getValue());
            // Google names the member as a draft of the RFC did.
            response.setBody(
                    Objects.toString(response.getBody(), "").replace("\"verification_url\"", "\"verification_uri\""));
            codes = DeviceAuthorizationSuccessResponse.parse(response);
        } catch (ParseException | IllegalArgumentException e) {
            throw SsoFailures.misconfigured("the identity provider's device authorization response is malformed");
        }
    }

    URI url() {
        return provider.secure(
                "verification_uri",
                Objects.requireNonNullElse(codes.getVerificationURIComplete(), codes.getVerificationURI()));
    }

    String userCode() {
        return SsoFailures.printable(codes.getUserCode().getValue());
    }

    /** Polls until the person has decided or the code has expired, also through an outage of the provider. */
    SsoTokens await(Sleeper sleeper) throws InterruptedException {
        HTTPRequest poll = provider.tokenRequest(new DeviceCodeGrant(codes.getDeviceCode()))
                .customParameter("code_verifier", verifier.getValue())
                .build()
                .toHTTPRequest();
        CommandFailure outage = null;
        long intervalSeconds = Math.max(1, codes.getInterval());
        long remainingSeconds = Math.min(codes.getLifetime(), MAX_WAIT_SECONDS);
        while (remainingSeconds >= intervalSeconds) {
            sleeper.sleep(intervalSeconds);
            remainingSeconds -= intervalSeconds;
            try {
                HTTPResponse response = provider.sendRepeatable(poll);
                outage = null;
                String error = ErrorObject.parse(response).getCode();
                if ("slow_down".equals(error)) {
                    intervalSeconds += SLOW_DOWN_SECONDS;
                } else if (!"authorization_pending".equals(error)) {
                    return provider.tokens(
                            provider.successful(response, codes.getDeviceCode().getValue()), null);
                }
            } catch (CommandFailure e) {
                if (!e.reason().equals(SsoFailures.UNAVAILABLE)) {
                    throw e;
                }
                outage = e;
                intervalSeconds += SLOW_DOWN_SECONDS;
            }
        }
        throw outage == null ? SsoFailures.rejected("the code expired before it was confirmed") : outage;
    }
}
