package io.thalweg.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LeftoversTest {
    @Test
    void shouldWaitUntilNothingRemainsAndPreserveAnInterrupt() {
        Iterator<List<String>> polls =
                List.of(List.of("a", "b"), List.of("b"), List.<String>of()).iterator();
        Thread.currentThread().interrupt();

        List<String> remaining = Leftovers.await(Leftovers.TIMEOUT, polls::next);

        assertThat(Thread.interrupted()).isTrue();
        assertThat(remaining).isEmpty();
    }

    @Test
    void shouldReturnWhatRemainsAfterTheTimeout() {
        assertThat(Leftovers.await(Duration.ofMillis(10), () -> List.of("a"))).containsExactly("a");
    }

    @Test
    void shouldNameAPortThatStaysBound() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> Ports.awaitFree(server.getLocalPort(), Duration.ZERO))
                    .hasMessageStartingWith("Port " + server.getLocalPort() + " cannot be bound");
        }
    }
}
