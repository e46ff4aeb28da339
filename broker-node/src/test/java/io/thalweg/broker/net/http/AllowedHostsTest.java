package io.thalweg.broker.net.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SettingsException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All requests go to loopback; the names are only values of the header. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class AllowedHostsTest {
    private static final Set<String> ROUTES =
            HttpEndpoints.pages(Readiness::serving, () -> "").keySet();

    private final HttpEndpoints http;

    AllowedHostsTest() throws IOException, SettingsException {
        var settings = ServerSettings.of(Map.of(
                "cluster.id", new UUID(1, 1).toString(),
                "broker.id", "1",
                "data.dir", "/var/lib/thalweg",
                "metadata.voters", "1@peer.test:7401:7402",
                "listener.client.advertised", "thalweg-1.headless.shop.svc:7400",
                "listener.peer.advertised", "peer.test:7401",
                "listener.kafka.bind", "0.0.0.0:9092",
                "listener.kafka.advertised", "kafka.test:9092",
                "console.hosts", "Balancer.test"));
        http = HttpEndpoints.start(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                null,
                Readiness::serving,
                () -> "thalweg_up 1\n",
                ConsoleHost.off(),
                AllowedHosts.of(settings));
    }

    @AfterAll
    void stop() {
        http.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "192.0.2.1",
                "192.0.2.1:7480",
                "[2001:DB8::1]:7480",
                "[fe80::1%25eth0]:7480",
                "localhost:7480",
                "PEER.test.:7480",
                "kafka.test",
                "balancer.test",
                "compose_broker-1:7480",
                "host.docker.internal:7480",
                "thalweg-1.headless:7480",
                "thalweg-1.headless.shop:7480",
                "headless.shop:7480",
                "metrics.shop.svc:7480",
                "thalweg-1.headless.shop.svc.cluster.local.:7480",
                "192-0-2-1.shop.pod.cluster.local:7480"
            })
    void shouldServeTheNamesThatScrapersAndProbesUse(String host) throws IOException {
        for (String route : ROUTES) {
            assertThat(get(route, "Host: " + host + "\r\n")).as(route).startsWith("HTTP/1.1 200");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "rebound.test",
                "rebound.test.:7480",
                "127.0.0.1.rebound.test",
                "localhost.rebound.test",
                "peer.test.rebound.test",
                "rebound.peer.test",
                "rebound.shop",
                "thalweg-1.headless.shop.svc.rebound.test",
                "localhost\r\nHost: rebound.test"
            })
    void shouldRejectANameThatAWebSiteCouldOwn(String host) throws IOException {
        for (String route : ROUTES) {
            assertThat(get(route, "Host: " + host + "\r\n"))
                    .as(route)
                    .startsWith("HTTP/1.1 403")
                    .contains("console.hosts")
                    .doesNotContain("thalweg_up");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"User-Agent: Prometheus/3.5.0", "Accept: text/plain;version=0.0.4", "User-Agent: kube-probe/1.34"
            })
    void shouldServeAScraperUnderAnyNameButNoBrowserThatImitatesOne(String sign) throws IOException {
        String headers = "Host: broker1.corp.test\r\n" + sign + "\r\n";

        assertThat(get("/metrics", headers)).startsWith("HTTP/1.1 200");
        assertThat(get("/metrics", headers + "Accept-Language: \r\n")).startsWith("HTTP/1.1 403");
    }

    @Test
    void shouldServeAProbeWithoutTheHeader() throws IOException {
        assertThat(get("/health/ready", "")).startsWith("HTTP/1.1 200");
    }

    private String get(String route, String headers) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), http.port())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(("GET " + route + " HTTP/1.1\r\n" + headers + "\r\n").getBytes(US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }
    }
}
