package io.thalweg.system.doors.rig;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.thalweg.broker.net.certificate.CertificateRequest;
import io.thalweg.broker.net.certificate.IssuedCertificate;
import io.thalweg.broker.net.certificate.LocalAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/** Serves an issuer's keys on loopback as Kubernetes does: under a private authority, and only to a bearer token. */
public final class KeyServer implements AutoCloseable {
    private static final String ISSUER = "https://issuer.invalid";
    private static final String BEARER = "token-of-the-brokers";

    private final HttpsServer server;
    private final Map<String, String> variables;
    private final SigningKey key = SigningKey.create("lasting");
    private final SigningKey retiring = SigningKey.create("retiring");
    private final AtomicInteger dropped = new AtomicInteger();
    private volatile List<SigningKey> published = List.of(key, retiring);
    private volatile boolean down;

    KeyServer(SecurityFiles files) throws IOException, GeneralSecurityException {
        LocalAuthority authority = LocalAuthority.create("key server");
        IssuedCertificate own =
                authority.issue(CertificateRequest.of("keys", List.of("127.0.0.1"), CertificateRequest.Usage.SERVER));
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(new JdkTls(authority, own).context()));
        variables = Map.of(
                "THALWEG_OIDC_ISSUER",
                ISSUER,
                "THALWEG_OIDC_AUDIENCE",
                "thalweg",
                "THALWEG_OIDC_KEYS",
                "https://127.0.0.1:" + server.getAddress().getPort() + "/jwks",
                "THALWEG_OIDC_KEYS_AUTHORITIES",
                files.write("key-server.crt", authority.certificatePem()).toString(),
                "THALWEG_OIDC_KEYS_TOKEN_FILE",
                files.write("key-server.token", BEARER).toString());
        server.createContext("/jwks", this::answer);
        server.start();
    }

    /** Claims that the brokers accept, in a map that may be changed. */
    public static Map<String, Object> claims(String user, Duration life) {
        return new HashMap<>(Map.of(
                "iss",
                ISSUER,
                "aud",
                "thalweg",
                "sub",
                user,
                "exp",
                Instant.now().plus(life).getEpochSecond()));
    }

    Map<String, String> variables() {
        return variables;
    }

    /** Is always published. */
    public SigningKey key() {
        return key;
    }

    /** Is published until {@link #rotateTo}. */
    public SigningKey retiring() {
        return retiring;
    }

    public void rotateTo(SigningKey next) {
        published = List.of(key, next);
    }

    /** While it is down it hangs up without an answer. */
    public void setDown(boolean value) {
        down = value;
    }

    /** Requests that came while it was down. */
    public int dropped() {
        return dropped.get();
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (down) {
                dropped.incrementAndGet();
            } else if (("Bearer " + BEARER).equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
                byte[] body = published.stream()
                        .map(SigningKey::jwk)
                        .collect(Collectors.joining(",", "{\"keys\":[", "]}"))
                        .getBytes(UTF_8);
                exchange.getResponseHeaders().set("Content-Type", "application/jwk-set+json");
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
            } else {
                exchange.sendResponseHeaders(403, -1);
            }
        }
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
