package io.thalweg.broker.net.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients that are slow, silent or many do not hold up a probe. */
@Timeout(120)
final class HttpConnectionsTest {

    private static final int PROBE_TIMEOUT_MILLIS = 60_000;
    private static final String PROBE = "GET /health/live HTTP/1.1\r\nHost: broker\r\n\r\n";
    private static final String LARGE_PAGE = "thalweg_some_metric 1\n".repeat(1 << 17);

    private final InetSocketAddress bind = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private final CountDownLatch metricsMayGoOn = new CountDownLatch(1);
    private final List<Socket> clients = new ArrayList<>();
    private HttpEndpoints http;

    @BeforeEach
    void open() throws IOException {
        // No connection's time is over, so a probe that had to wait for that would fail.
        http = HttpEndpoints.start(
                bind,
                null,
                HttpEndpoints.pages(Readiness::serving, () -> LARGE_PAGE),
                ConsoleHost.off(),
                new AllowedHosts(Set.of()),
                16,
                10L * PROBE_TIMEOUT_MILLIS);
    }

    @AfterEach
    void close() throws IOException {
        metricsMayGoOn.countDown();
        for (Socket client : clients) {
            client.close();
        }
        http.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "GET /health",
                "GET /health/live HTTP/1.1\r\nHost: ",
                "POST /health/live HTTP/1.1\r\nHost: broker\r\nContent-Length: 1000\r\n\r\nhalf",
                "GET /metrics HTTP/1.1\r\nHost: broker\r\n\r\n",
                "no HTTP at all\r\n\r\n"
            })
    void shouldAnswerAProbeBesideAnyNumberOfClientsThatSendHalfOrDoNotRead(String sent) throws IOException {
        for (int client = 0; client < 50; client++) {
            send(sent);
        }

        assertThat(answer(send(PROBE))).startsWith("HTTP/1.1 200 OK").endsWith("live\n");
    }

    @Test
    void shouldAnswerAProbeWhileThePageOfMetricsIsWritten() throws IOException {
        http.close();
        http = HttpEndpoints.start(bind, null, Readiness::serving, () -> {
            await(metricsMayGoOn);
            return "thalweg_up 1\n";
        });
        Socket scrape = send("GET /metrics HTTP/1.1\r\nHost: broker\r\n\r\n");

        assertThat(answer(send(PROBE))).endsWith("live\n");

        metricsMayGoOn.countDown();
        assertThat(answer(scrape)).endsWith("thalweg_up 1\n");
    }

    @Test
    void shouldSendALargePageWhole() throws IOException {
        assertThat(answer(send("GET /metrics HTTP/1.0\r\n\r\n"))).endsWith("\r\n\r\n" + LARGE_PAGE);
        assertThat(answer(send("HEAD /metrics HTTP/1.0\r\n\r\n"))).endsWith("\r\n\r\n");
    }

    @Test
    void shouldCloseAConnectionWhoseTimeIsOver() throws IOException {
        http.close();
        http = HttpEndpoints.start(
                bind,
                null,
                HttpEndpoints.pages(Readiness::serving, () -> ""),
                ConsoleHost.off(),
                new AllowedHosts(Set.of()),
                2,
                50);

        // Bytes that came after the end would be answered with a reset.
        assertThat(answer(send(""))).isEmpty();
    }

    @Test
    void shouldTellAClientThatSendsNoRequestWhatIsWrong() throws IOException {
        assertThat(answer(send("hello\r\n\r\n"))).startsWith("HTTP/1.1 400 ");
        assertThat(answer(send("GET /none HTTP/1.1\r\nHost: broker\r\n\r\n"))).startsWith("HTTP/1.1 404 ");
    }

    @Test
    void shouldAnswerOldAndHeaderOnlyRequests() throws IOException {
        assertThat(answer(send("GET /health/ready?verbose HTTP/1.0\r\n\r\n"))).endsWith("\r\n\r\nready\n");
        assertThat(answer(send("HEAD /health/live HTTP/1.1\r\nHost: broker\r\n\r\n")))
                .contains("Content-Length: 5")
                .endsWith("\r\n\r\n");
    }

    private Socket send(String text) throws IOException {
        Socket client = new Socket(InetAddress.getLoopbackAddress(), http.port());
        client.setSoTimeout(PROBE_TIMEOUT_MILLIS);
        clients.add(client);
        client.getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
        return client;
    }

    /** All that comes until the server closes the connection. */
    private static String answer(Socket client) throws IOException {
        return new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
