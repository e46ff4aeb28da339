package io.thalweg.benchmark.cloud;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class DelayedLinkTest {
    @Test
    void shouldDelayBothDirectionsAndDeliverEverythingBeforeTheEnd() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        byte[] request = new byte[1 << 20];
        new Random(1).nextBytes(request);
        try (DelayedLink link = new DelayedLink();
                ServerSocket listener = new ServerSocket(0, 1, loopback);
                Socket client = new Socket(loopback, link.forward(listener.getLocalPort()))) {
            link.roundTrip(Duration.ofMillis(200));
            long began = System.nanoTime();
            byte[] received;
            try (Socket server = listener.accept()) {
                client.getOutputStream().write(request);
                received = server.getInputStream().readNBytes(request.length);
                server.getOutputStream().write(7);
            }
            byte[] response = client.getInputStream().readAllBytes();
            long nanos = System.nanoTime() - began;

            assertThat(nanos).isGreaterThanOrEqualTo(200_000_000);
            assertThat(received).isEqualTo(request);
            assertThat(response).containsExactly(7);
            assertThat(link.deliveredBytes()).isEqualTo(request.length + 1);
        }
    }
}
