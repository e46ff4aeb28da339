package io.thalweg.cli.sso;

import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationResponse;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.id.State;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One login with a browser on this machine, which the provider redirects to a loopback port (RFC 8252). Any web page
 * can reach that port, so a request without the login's state does not end the wait.
 */
final class LoopbackLogin implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final String PATH = "/callback";

    private final BlockingQueue<AuthorizationResponse> responses = new ArrayBlockingQueue<>(1);
    private final HttpServer server;
    private final URI redirect;
    private final boolean hasFixedPort;

    /** @param port 0 for any free port */
    LoopbackLogin(int port) {
        try {
            server = HttpServer.create(new InetSocketAddress(HOST, port), 0);
        } catch (IOException | IllegalArgumentException e) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "INVALID_CONFIG",
                    "cannot listen on " + HOST + (port == 0 ? "" : ":" + port) + ": " + e.getMessage(),
                    port == 0
                            ? "add --device"
                            : "end the program or the other login that uses this port, or add --device");
        }
        server.start();
        hasFixedPort = port != 0;
        redirect = URI.create("http://" + HOST + ":" + server.getAddress().getPort() + PATH);
    }

    SsoTokens run(IdentityProvider provider, Consumer<URI> browser, Duration timeout) throws InterruptedException {
        IdentityProvider.Authorization login = provider.authorize(redirect);
        server.createContext(PATH, exchange -> handle(exchange, new State(login.state())));
        browser.accept(login.url());
        AuthorizationResponse response = responses.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
        if (response == null) {
            throw new CommandFailure(
                    ExitCode.UNREACHABLE,
                    "TIMED_OUT",
                    "the browser did not return from the identity provider in time",
                    hasFixedPort
                            ? "allow the redirect URI " + redirect + " at the provider, or add --device"
                            : "allow the redirect URI http://" + HOST + PATH + " with any port at the provider, or set"
                                    + " sso.cli.redirect.port on the brokers, or add --device");
        }
        // RFC 9207: a code must not be sent to another provider than the one that issued it.
        if (response.getIssuer() != null
                && !response.getIssuer().equals(provider.metadata().getIssuer())) {
            throw SsoFailures.misconfigured("the browser returned from another issuer");
        }
        if (!response.indicatesSuccess()) {
            throw provider.failure(response.toErrorResponse().getErrorObject(), login.state());
        }
        AuthorizationCode code = response.toSuccessResponse().getAuthorizationCode();
        return provider.redeem(redirect, code == null ? "" : code.getValue(), login.verifier(), login.nonce());
    }

    private void handle(HttpExchange exchange, State state) throws IOException {
        AuthorizationResponse response = parse(exchange.getRequestURI(), state);
        byte[] page = (response == null
                        ? "This request does not belong to the running `thalweg login`.\n"
                        : "Close this tab, and return to `thalweg login` for the result.\n")
                .getBytes(StandardCharsets.UTF_8);
        try (exchange) {
            exchange.getResponseHeaders().set("Content-Type", "text/plain; charset=utf-8");
            exchange.getResponseHeaders().set("Cache-Control", "no-store");
            exchange.sendResponseHeaders(
                    response == null ? HttpURLConnection.HTTP_BAD_REQUEST : HttpURLConnection.HTTP_OK, page.length);
            exchange.getResponseBody().write(page);
        } finally {
            if (response != null) {
                responses.offer(response);
            }
        }
    }

    private @Nullable AuthorizationResponse parse(URI request, State state) {
        try {
            var response = AuthorizationResponse.parse(redirect, URLUtils.parseParameters(request.getRawQuery()));
            return state.equals(response.getState()) ? response : null;
        } catch (ParseException | IllegalArgumentException e) {
            return null;
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
