package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.fake.FakeCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Once a TCP connection is established, the error names what failed and does not blame a firewall. */
@Timeout(60)
final class ConnectionErrorsTest {

    @ParameterizedTest
    @CsvSource({
        "HTTP/1.1 400 Bad Request, INVALID_CONFIG, wrong_protocol, HTTP/1",
        "SSH-2.0-OpenSSH_9.2, INVALID_CONFIG, wrong_protocol, another protocol",
        "'', UNREACHABLE, closed, accepted the connection"
    })
    void shouldNameWhatAnotherServerDoes(String greeting, ErrorReason reason, String cause, String text)
            throws Exception {
        try (ServerSocket server = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            new Thread(() -> greet(server, greeting), "other-server").start();

            assertExplained(server.getLocalPort(), reason, cause, text);
        }
    }

    @Test
    void shouldNameAServerThatAcceptsAndStaysSilent() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 100, InetAddress.getLoopbackAddress())) {
            assertExplained(server.getLocalPort(), ErrorReason.UNREACHABLE, "silent", "connection was accepted");
        }
    }

    @Test
    void shouldNameAGrpcPortThatDoesNotServeClients() throws Exception {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .build()
                .start();
        try {
            assertExplained(server.getPort(), ErrorReason.INVALID_CONFIG, "wrong_protocol", "peer or Raft port");
        } finally {
            server.shutdownNow().awaitTermination();
        }
    }

    /** The fake broker has gRPC's default limit of 8 KiB. */
    @Test
    void shouldFailAtOnceIfTheHeadersExceedTheLimitOfTheServer() throws Exception {
        try (FakeCluster cluster = FakeCluster.start(1)) {
            ThalwegException failure = failureOf(cluster.client()
                    .credentials(Credentials.token("t".repeat(9_000)))
                    .connectTimeout(Duration.ofMinutes(2)));

            assertThat(failure.reason()).isEqualTo(ErrorReason.INVALID_CONFIG);
            assertThat(failure).hasMessageContaining("too long").hasMessageNotContaining("ttt");
        }
    }

    @Test
    void shouldRejectATokenThatNoBrokerAccepts() throws Exception {
        try (FakeCluster cluster = FakeCluster.start(1)) {
            ThalwegException failure = failureOf(cluster.client().credentials(Credentials.token("t".repeat(16_385))));

            assertThat(failure.reason()).isEqualTo(ErrorReason.UNAUTHENTICATED);
            assertThat(failure).hasMessageContainingAll("too long", "16384").hasMessageNotContaining("ttt");
        }
    }

    /** On a busy machine, the short timeout can expire before the connection is established. */
    private static void assertExplained(int port, ErrorReason reason, String cause, String text) {
        Awaitility.await().atMost(Duration.ofSeconds(25)).untilAsserted(() -> {
            ThalwegException failure = failureOf(
                    ThalwegClient.builder().bootstrap("127.0.0.1:" + port).connectTimeout(Duration.ofMillis(300)));

            assertThat(failure).hasMessageContainingAll("127.0.0.1:" + port, text);
            assertThat(failure.reason()).isEqualTo(reason);
            assertThat(failure.details()).containsEntry("cause", cause);
            assertThat(failure.remedy()).doesNotContain("firewall");
        });
    }

    private static ThalwegException failureOf(ThalwegClientBuilder builder) {
        return catchThrowableOfType(
                ThalwegException.class, () -> builder.connect().close());
    }

    private static void greet(ServerSocket server, String greeting) {
        while (!server.isClosed()) {
            try (Socket client = server.accept()) {
                client.getOutputStream().write(greeting.getBytes(StandardCharsets.US_ASCII));
                client.shutdownOutput();
                client.getInputStream().readAllBytes();
            } catch (IOException e) {
                LoggerFactory.getLogger(ConnectionErrorsTest.class).trace("the client has disconnected", e);
            }
        }
    }
}
