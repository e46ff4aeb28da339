package io.thalweg.cli.sso;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.oauth2.sdk.pkce.CodeChallenge;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.oauth2.sdk.pkce.CodeVerifier;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.thalweg.broker.config.SsoRequests;
import io.thalweg.cli.terminal.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;

/** A provider on loopback that requires PKCE, and accepts each code and refresh token once. It signs nothing. */
public final class MockProvider implements AutoCloseable {
    static final Duration LIFETIME = Duration.ofHours(1);
    static final SsoRequests STANDARD = new SsoRequests(Map.of(), null, 0);

    final Map<String, Object> discovery = new ConcurrentHashMap<>();
    final Map<String, Object> claims = new ConcurrentHashMap<>();

    /** The forms that reached the token endpoint, each with its authorization header. */
    final List<Map<String, String>> requests = new CopyOnWriteArrayList<>();

    /** The token endpoint waits for this. */
    volatile CompletableFuture<Boolean> gate = CompletableFuture.completedFuture(true);

    /** The member that token responses lack. */
    volatile String omitted = "";

    private final Queue<Reply> scripted = new ConcurrentLinkedQueue<>();
    private final Map<String, Map<String, String>> grants = new ConcurrentHashMap<>();
    private final HttpServer server;
    private final String issuer;

    private record Reply(int status, String body) {}

    public MockProvider() {
        try {
            server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        issuer = "http://127.0.0.1:" + server.getAddress().getPort();
        for (String name : List.of("authorization", "token", "device_authorization", "revocation")) {
            discovery.put(name + "_endpoint", issuer + "/" + name);
        }
        discovery.putAll(Map.of("issuer", issuer, "jwks_uri", issuer, "subject_types_supported", List.of("public")));
        claims.putAll(Map.of("iss", issuer, "aud", "cli", "sub", "ann", "iat", 1, "exp", 1 + LIFETIME.toSeconds()));
        server.createContext("/", this::handle);
        server.start();
    }

    public SsoClient client() {
        return new SsoClient(issuer, "cli", List.of("email"), null, null, STANDARD);
    }

    /** Grants an authorization request, and returns the code. */
    public String approve(URI url) {
        grants.put("the-code", parameters(url.getRawQuery()));
        return "the-code";
    }

    /** The tokens of a login that has just ended. */
    public SsoTokens loggedIn() {
        grants.put("refresh-0", Map.of());
        return new SsoTokens("first", "refresh-0", LIFETIME);
    }

    /** Queues a response of the token endpoint. Status 0 closes the connection. */
    void respond(int status, String body) {
        scripted.add(new Reply(status, body));
    }

    void fail(String error) {
        respond(400, Json.text(Map.of("error", error)));
    }

    static Map<String, String> parameters(String query) {
        Map<String, String> values = new HashMap<>();
        URLUtils.parseParameters(query).forEach((name, list) -> values.put(name, list.get(0)));
        return values;
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            var form = parameters(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            form.put(
                    "authorization", String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
            Reply reply = switch (exchange.getRequestURI().getPath()) {
                case "/token" -> token(form);
                case "/revocation" -> new Reply(grants.remove(form.get("token")) == null ? 400 : 200, "");
                case "/device_authorization" -> {
                    grants.put("device", form);
                    yield ok(Map.of(
                            "device_code",
                            "device",
                            "user_code",
                            "ABCD",
                            "verification_uri",
                            issuer,
                            "expires_in",
                            60,
                            "interval",
                            1));
                }
                default -> ok(discovery);
            };
            if (reply.status() != 0) {
                exchange.getResponseHeaders().set("Location", issuer + "/token");
                exchange.sendResponseHeaders(reply.status(), 0);
                exchange.getResponseBody().write(reply.body().getBytes(UTF_8));
            }
        }
    }

    private Reply token(Map<String, String> form) {
        requests.add(form);
        gate.join();
        if (!scripted.isEmpty()) {
            return scripted.remove();
        }
        String sent =
                form.getOrDefault("code", form.getOrDefault("device_code", form.getOrDefault("refresh_token", "")));
        Map<String, String> grant = grants.remove(sent);
        if (grant == null
                || !form.containsKey("refresh_token") && !challenge(form).equals(grant.get("code_challenge"))) {
            return new Reply(400, Json.text(Map.of("error", "invalid_grant", "error_description", "bad: " + sent)));
        }
        var payload = new HashMap<>(claims);
        payload.putAll(Map.of("nonce", grant.getOrDefault("nonce", ""), "jti", "id-" + requests.size()));
        String idToken = Base64URL.encode("{\"alg\":\"RS256\"}") + "." + Base64URL.encode(Json.text(payload)) + ".c2ln";
        String refresh = "refresh-" + requests.size();
        grants.put(refresh, Map.of());
        var body = new HashMap<>(
                Map.of("access_token", "a", "token_type", "Bearer", "id_token", idToken, "refresh_token", refresh));
        body.remove(omitted);
        return ok(body);
    }

    private static String challenge(Map<String, String> form) {
        return CodeChallenge.compute(CodeChallengeMethod.S256, new CodeVerifier(form.get("code_verifier")))
                .getValue();
    }

    private static Reply ok(Map<String, ?> body) {
        return new Reply(200, Json.text(body));
    }

    @Override
    public void close() {
        gate.complete(true);
        server.stop(0);
    }
}
