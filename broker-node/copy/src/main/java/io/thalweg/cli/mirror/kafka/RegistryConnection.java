package io.thalweg.cli.mirror.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.thalweg.cli.copy.RetryNotes;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.FileFailure;
import io.thalweg.cli.terminal.Json;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.codec.file.TextFiles;
import io.thalweg.stream.deadline.BoundedCall;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.jspecify.annotations.Nullable;

/** Sends GET requests to a registry with Confluent's REST API. Thread-safe. */
public final class RegistryConnection {

    private static final int MAX_RESPONSE_BYTES = 32 << 20;
    private static final int HTTP_TOO_MANY_REQUESTS = 429;
    private static final Duration THROTTLE_WAIT = Duration.ofSeconds(1);
    private static final String PREFIX = "schema.registry.";
    private static final String USER_INFO = "basic.auth.user.info";
    private static final String TOKEN = "bearer.auth.token";

    private record Response(int status, String body) {}

    private final String url;
    private final Duration timeout;
    private final @Nullable String authorization;
    private final @Nullable SSLSocketFactory sockets;

    /** @param file has the properties of Confluent's serializers, with or without their prefix */
    public RegistryConnection(String url, @Nullable Path file, @Nullable Duration requestTimeout) {
        Duration timeout = Objects.requireNonNullElse(requestTimeout, KafkaProperties.DEFAULT_REQUEST_TIMEOUT);
        if (!url.matches("https?://([\\w.-]+|\\[[\\p{XDigit}:.]+])(:\\d{1,5})?(/[\\w.~/-]*)?")) {
            throw new IllegalArgumentException(
                    "--from-registry must be one URL, http[s]://HOST[:PORT][/PATH]; put a login in --registry-config");
        }
        this.url = url.replaceFirst("/+$", "");
        this.timeout = timeout;
        Map<String, String> settings = file == null ? Map.of() : load(file);
        authorization = authorization(settings);
        sockets = url.startsWith("https") ? sockets(settings) : null;
    }

    private static Map<String, String> load(Path file) {
        var given = new Properties();
        try {
            given.load(new StringReader(TextFiles.read(file, KafkaProperties.MAX_FILE_BYTES)));
        } catch (IOException e) {
            throw FileFailure.reading(file, e);
        }
        Map<String, String> settings = new HashMap<>();
        // In an application's file, the TLS settings without the prefix are for Kafka.
        boolean ownTls = given.stringPropertyNames().stream().anyMatch(name -> name.startsWith(PREFIX + "ssl."));
        for (String name : given.stringPropertyNames()) {
            if (name.startsWith(PREFIX)) {
                settings.put(
                        name.substring(PREFIX.length()), given.getProperty(name).strip());
            } else if (!ownTls || !name.startsWith("ssl.")) {
                settings.putIfAbsent(name, given.getProperty(name).strip());
            }
        }
        return settings;
    }

    private static @Nullable String authorization(Map<String, String> settings) {
        String userInfo = settings.get(USER_INFO);
        String token = settings.get(TOKEN);
        if (!settings.getOrDefault("basic.auth.credentials.source", "USER_INFO").equals("USER_INFO")
                || !settings.getOrDefault("bearer.auth.credentials.source", "STATIC_TOKEN")
                        .equals("STATIC_TOKEN")
                || (token != null && (userInfo != null || !token.matches("[!-~]+")))) {
            throw new IllegalArgumentException("--registry-config: specify either " + USER_INFO + "=USER:PASSWORD or "
                    + TOKEN + "=TOKEN; other sources of credentials are not supported");
        }
        if (userInfo != null) {
            return "Basic " + Base64.getEncoder().encodeToString(userInfo.getBytes(UTF_8));
        }
        return token == null ? null : "Bearer " + token;
    }

    /** Kafka's client reads the stores, so that they have the same settings and formats as in --kafka-config. */
    private static SSLSocketFactory sockets(Map<String, String> settings) {
        try (var factory = new DefaultSslEngineFactory()) {
            factory.configure(new ConfigDef().withClientSslSupport().parse(settings));
            return factory.sslContext().getSocketFactory();
        } catch (KafkaException e) {
            throw new IllegalArgumentException("--registry-config: " + e.getMessage(), e);
        }
    }

    /** Returns the parsed response, or null if the registry has no such resource. An outage is retriable. */
    @Nullable
    Object get(String path) {
        Response response = send(path);
        for (long waits = timeout.dividedBy(THROTTLE_WAIT);
                waits > 0 && response.status() == HTTP_TOO_MANY_REQUESTS;
                waits--) {
            LockSupport.parkNanos(THROTTLE_WAIT.toNanos());
            response = send(path);
        }
        String problem = url + path + " returned HTTP status " + response.status();
        if (response.status() >= HttpURLConnection.HTTP_INTERNAL_ERROR || response.status() == HTTP_TOO_MANY_REQUESTS) {
            throw RetryNotes.Side.REGISTRY.failure(ErrorReason.REGISTRY_UNAVAILABLE, problem);
        }
        return switch (response.status()) {
            case HttpURLConnection.HTTP_OK -> parse(path, response.body());
            case HttpURLConnection.HTTP_NOT_FOUND -> {
                // A proxy's 404 does not mean that the schema was deleted.
                if (!(parse(path, response.body()) instanceof Map<?, ?> error && error.containsKey("error_code"))) {
                    throw unexpected(problem);
                }
                yield null;
            }
            case HttpURLConnection.HTTP_UNAUTHORIZED ->
                throw new CommandFailure(
                        ExitCode.REFUSED,
                        "UNAUTHENTICATED",
                        problem,
                        "check " + USER_INFO + " or " + TOKEN + " in --registry-config");
            case HttpURLConnection.HTTP_FORBIDDEN ->
                throw new CommandFailure(
                        ExitCode.REFUSED,
                        "FORBIDDEN",
                        problem,
                        "allow the user in --registry-config to read the subjects and their compatibility levels");
            default -> throw unexpected(problem);
        };
    }

    private @Nullable Object parse(String path, String body) {
        try {
            return Json.parse(body.getBytes(UTF_8));
        } catch (IllegalArgumentException e) {
            throw unexpected(url + path + " did not return JSON of at most " + (MAX_RESPONSE_BYTES >> 20) + " MiB");
        }
    }

    static CommandFailure unexpected(String problem) {
        return new CommandFailure(
                ExitCode.FAILED,
                "UNEXPECTED_RESPONSE",
                problem,
                "check that --from-registry is the schema.registry.url of your applications; redirects are not followed");
    }

    private Response send(String path) {
        try {
            var request = (HttpURLConnection) URI.create(url + path).toURL().openConnection();
            if (sockets != null && request instanceof HttpsURLConnection secure) {
                secure.setSSLSocketFactory(sockets);
            }
            int millis = (int) Math.min(Integer.MAX_VALUE, timeout.toMillis());
            request.setConnectTimeout(millis);
            request.setReadTimeout(millis);
            request.setInstanceFollowRedirects(false);
            request.setRequestProperty("Accept", "application/vnd.schemaregistry.v1+json, application/json");
            // Without this header, a registry omits GUIDs.
            request.setRequestProperty("Confluent-Accept-Unknown-Properties", "true");
            if (authorization != null) {
                request.setRequestProperty("Authorization", authorization);
            }
            return new BoundedCall(timeout).run(() -> exchange(request), request::disconnect);
        } catch (IOException e) {
            String problem = "cannot read " + url + path + ": " + e.getMessage();
            if (e.getCause() instanceof CertificateException) {
                throw new CommandFailure(
                        ExitCode.REFUSED,
                        "TLS_FAILED",
                        problem,
                        "check the host name, and ssl.truststore.location in --registry-config");
            }
            throw RetryNotes.Side.REGISTRY.failure(ErrorReason.REGISTRY_UNAVAILABLE, problem);
        }
    }

    private static Response exchange(HttpURLConnection request) throws IOException {
        int status = request.getResponseCode();
        try (InputStream body =
                status < HttpURLConnection.HTTP_BAD_REQUEST ? request.getInputStream() : request.getErrorStream()) {
            return new Response(status, body == null ? "" : new String(body.readNBytes(MAX_RESPONSE_BYTES), UTF_8));
        }
    }
}
