package io.thalweg.cli.sso;

import io.thalweg.broker.config.SsoRequests;
import io.thalweg.proto.v1.DescribeLoginResponse;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client that is registered at an identity provider. The files are read for each request.
 *
 * @param issuer an https URL, or an http URL on loopback
 * @param scopes requested in addition to {@code openid}
 * @param secretFile null for a public client
 * @param caFile null for the default Java trust store
 * @param requests what the provider needs beyond the standard requests
 */
public record SsoClient(
        String issuer,
        String clientId,
        List<String> scopes,
        @Nullable Path secretFile,
        @Nullable Path caFile,
        SsoRequests requests) {
    public SsoClient {
        scopes = List.copyOf(scopes);
    }

    /** The client that a cluster names for the command line. */
    public static SsoClient offered(DescribeLoginResponse offer, @Nullable Path caFile) {
        var requests = new SsoRequests(
                offer.getAuthorizationParametersMap(),
                offer.getClientSecret().isBlank() ? null : offer.getClientSecret(),
                offer.getRedirectPort());
        return new SsoClient(offer.getIssuer(), offer.getClientId(), offer.getScopesList(), null, caFile, requests);
    }
}
