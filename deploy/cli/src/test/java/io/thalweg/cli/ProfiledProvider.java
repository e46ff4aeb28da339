package io.thalweg.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.thalweg.broker.config.SsoRequests;
import io.thalweg.cli.ProviderProfile.Habit;
import io.thalweg.cli.sso.SavedLogin;
import io.thalweg.cli.sso.SsoClient;
import io.thalweg.cli.sso.SsoTokens;
import io.thalweg.cli.terminal.Json;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A provider on loopback that behaves as a {@link ProviderProfile} says, and signs everyone in as the same person. Its
 * clients are {@code CONSOLE_ID} with {@link #CONSOLE_SECRET}, and {@code CLI_ID}.
 */
public final class ProfiledProvider implements AutoCloseable {
    public static final String CONSOLE_SECRET = "confidential";
    public static final String CONSOLE_URL = "https://console.example.com";

    /** The person's claims in the next ID tokens. */
    public final Map<String, Object> claims = new ConcurrentHashMap<>();

    private final ProviderProfile profile;
    private final int registeredPort;
    private final ECKey key = new ECKeyGenerator(Curve.P_256).keyID("k").generate();
    /** The request of the login, by code or refresh token. */
    private final Map<String, Map<String, String>> grants = new ConcurrentHashMap<>();

    private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    private final String origin = "http://127.0.0.1:" + server.getAddress().getPort();
    private int polls;
    private volatile boolean down;

    /** @param body the location of a redirect, or JSON */
    private record Reply(int status, String body) {
        static Reply ok(Map<String, ?> body) {
            return new Reply(200, Json.text(body));
        }

        static Reply error(int status, String code) {
            return new Reply(status, Json.text(Map.of("error", code)));
        }
    }

    /** @param registeredPort of the command line's redirect URI */
    public ProfiledProvider(ProviderProfile profile, int registeredPort) throws IOException, JOSEException {
        this.profile = profile;
        this.registeredPort = registeredPort;
        claims.putAll(profile.claims);
        server.createContext("/", this::handle);
        server.start();
    }

    public String issuer() {
        return origin + profile.issuerPath;
    }

    /** Saves a login of the command line that has just ended. */
    SavedLogin saveLogin(Path tokenFile) {
        var client = new SsoClient(issuer(), "CLI_ID", List.of(), null, null, new SsoRequests(Map.of(), null, 0));
        var login = new SavedLogin(tokenFile);
        login.save(client, new SsoTokens("first", grant(Map.of("client_id", "CLI_ID")), Duration.ofHours(1)), 0);
        return login;
    }

    boolean hasValidGrants() {
        return !grants.isEmpty();
    }

    /** From now on, it closes each connection without a response. */
    public void fail() {
        down = true;
    }

    public String keySet() {
        return new JWKSet(key).toString();
    }

    /** Signs the claims for the next hour. */
    public String sign(Map<String, Object> given) {
        long now = Instant.now().getEpochSecond();
        long issued = profile.has(Habit.BACKDATES) ? now - 300 : now;
        var payload = new HashMap<>(given);
        payload.putAll(Map.of("iss", issuer(), "iat", issued, "nbf", issued, "exp", now + 3_600));
        var token = new JWSObject(
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("k").build(), new Payload(payload));
        try {
            token.sign(new ECDSASigner(key));
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
        return token.serialize();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (down) {
                return;
            }
            Map<String, String> form = parameters(Objects.requireNonNullElse(
                    exchange.getRequestURI().getRawQuery(),
                    new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
            String basic = exchange.getRequestHeaders().getFirst("Authorization");
            if (basic != null) {
                String[] client = new String(Base64.getDecoder().decode(basic.substring(6)), UTF_8).split(":", 2);
                form.putAll(Map.of("client_id", client[0], "client_secret", client[1]));
            }
            String path = exchange.getRequestURI().getPath();
            Reply reply = switch (path) {
                case "/keys" -> new Reply(200, keySet());
                case "/authorization" -> authorize(form);
                case "/device_authorization" -> device(form);
                case "/token" -> token(form);
                case "/revocation" -> new Reply(grants.remove(form.get("token")) == null ? 400 : 200, "");
                default -> discovery(path);
            };
            if (reply.status() == 302) {
                exchange.getResponseHeaders().set("Location", reply.body());
            }
            exchange.sendResponseHeaders(reply.status(), 0);
            exchange.getResponseBody().write(reply.body().getBytes(UTF_8));
        }
    }

    private Reply discovery(String path) {
        if (!path.equals(profile.issuerPath.replaceFirst("/$", "") + "/.well-known/openid-configuration")) {
            return Reply.error(404, "not_found");
        }
        Map<String, Object> document = new HashMap<>(Map.of(
                "issuer",
                issuer(),
                "jwks_uri",
                origin + "/keys",
                "authorization_endpoint",
                origin + "/authorization",
                "token_endpoint",
                origin + "/token",
                "revocation_endpoint",
                origin + "/revocation",
                "token_endpoint_auth_methods_supported",
                List.of("client_secret_basic", "client_secret_post"),
                "subject_types_supported",
                List.of("public")));
        if (profile.pendingStatus != 0) {
            document.put("device_authorization_endpoint", origin + "/device_authorization");
        }
        return Reply.ok(document);
    }

    private Reply authorize(Map<String, String> request) {
        String port = profile.has(Habit.COMPARES_PORT) ? Integer.toString(registeredPort) : "\\d+";
        String allowed = isConsole(request) ? CONSOLE_URL + "/" : "http://127.0.0.1:" + port + "/callback";
        if (!request.getOrDefault("redirect_uri", "").matches(allowed)) {
            return Reply.error(400, "redirect_mismatch");
        }
        if (hasScope(request, "offline_access") && !profile.has(Habit.NEEDS_OFFLINE_SCOPE)) {
            return Reply.error(400, "invalid_scope");
        }
        return new Reply(
                302, request.get("redirect_uri") + "?state=" + request.get("state") + "&code=" + grant(request));
    }

    private Reply device(Map<String, String> request) {
        String address = profile.has(Habit.SENDS_VERIFICATION_URL) ? "verification_url" : "verification_uri";
        return Reply.ok(Map.of(
                "device_code", grant(request), "user_code", "ABCD", address, origin + "/confirm", "expires_in", 600));
    }

    private Reply token(Map<String, String> form) {
        String secret = isConsole(form) ? CONSOLE_SECRET : profile.has(Habit.NEEDS_CLI_SECRET) ? "CLI_SECRET" : "";
        if (!secret.equals(form.getOrDefault("client_secret", ""))) {
            return Reply.error(401, "invalid_client");
        }
        if (form.containsKey("device_code") && ++polls < 3) {
            return Reply.error(profile.pendingStatus, "authorization_pending");
        }
        String sent = form.getOrDefault("code", form.getOrDefault("device_code", form.get("refresh_token")));
        boolean kept = form.containsKey("refresh_token") && !profile.has(Habit.NEEDS_OFFLINE_SCOPE);
        Map<String, String> login = kept ? grants.get(sent) : grants.remove(sent);
        if (login == null || !Objects.equals(login.get("client_id"), form.get("client_id"))) {
            return Reply.error(400, "invalid_grant");
        }
        var person = new HashMap<>(claims);
        person.putAll(Map.of("sub", "17", "aud", login.getOrDefault("client_id", "")));
        if (form.containsKey("code")) {
            person.put("nonce", login.getOrDefault("nonce", ""));
        }
        if (profile.has(Habit.NEEDS_GROUPS_SCOPE) && !hasScope(login, "groups")) {
            person.remove("groups");
        }
        var body = new HashMap<>(Map.of("access_token", "opaque", "token_type", "Bearer", "id_token", sign(person)));
        if (!kept && allowsRefresh(login)) {
            body.put("refresh_token", grant(login));
        }
        return Reply.ok(body);
    }

    private boolean allowsRefresh(Map<String, String> login) {
        if (profile.has(Habit.NEEDS_OFFLINE_PARAMETERS)) {
            return "offline".equals(login.get("access_type")) && "consent".equals(login.get("prompt"));
        }
        return !profile.has(Habit.NEEDS_OFFLINE_SCOPE) || hasScope(login, "offline_access");
    }

    private String grant(Map<String, String> login) {
        String code = UUID.randomUUID().toString();
        grants.put(code, login);
        return code;
    }

    private static Map<String, String> parameters(String query) {
        Map<String, String> values = new HashMap<>();
        URLUtils.parseParameters(query).forEach((name, list) -> values.put(name, list.getFirst()));
        return values;
    }

    private static boolean isConsole(Map<String, String> request) {
        return "CONSOLE_ID".equals(request.get("client_id"));
    }

    private static boolean hasScope(Map<String, String> request, String scope) {
        return List.of(request.getOrDefault("scope", "").split(" ")).contains(scope);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
