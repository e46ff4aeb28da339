package io.thalweg.broker.net.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class HttpEndpointsTest {

    private final AtomicReference<Readiness> readiness = new AtomicReference<>(Readiness.not("starting"));

    @Test
    void shouldServeMetricsAndTellLivenessFromReadiness() throws IOException {
        InetSocketAddress bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (HttpEndpoints http = HttpEndpoints.start(bind, null, readiness::get, () -> "thalweg_up 1\n")) {
            assertThat(get(http, "/health/live").statusCode()).isEqualTo(200);
            assertThat(get(http, "/health/ready").statusCode()).isEqualTo(503);
            assertThat(get(http, "/health/ready").body()).isEqualTo("starting\n");

            readiness.set(Readiness.serving());

            assertThat(get(http, "/health/ready").statusCode()).isEqualTo(200);
            assertThat(get(http, "/metrics").body()).isEqualTo("thalweg_up 1\n");
            assertThat(get(http, "/other").statusCode()).isEqualTo(404);
        }
    }

    @Test
    void shouldHaveOnlyReadOnlyRoutesBesideTheConsole() {
        assertThat(HttpEndpoints.pages(readiness::get, () -> ""))
                .as("a route that changes something must write to the audit log; list others here")
                .containsOnlyKeys("/metrics", "/health/live", "/health/ready");
    }

    private record Response(int statusCode, String body) {}

    private static Response get(HttpEndpoints http, String path) throws IOException {
        var call = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + http.port() + path).toURL().openConnection();
        int code = call.getResponseCode();
        try (InputStream body = code == 200 ? call.getInputStream() : call.getErrorStream()) {
            return new Response(code, new String(body.readAllBytes(), StandardCharsets.UTF_8));
        }
    }
}
