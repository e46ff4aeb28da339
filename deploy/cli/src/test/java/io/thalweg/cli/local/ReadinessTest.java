package io.thalweg.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Waiting for a process that never becomes ready. */
final class ReadinessTest {
    private static final Duration LIMIT = Duration.ofMillis(200);

    @TempDir
    Path directory;

    @Test
    void shouldWaitLongerOnABusyMachine() throws IOException {
        assertThat(timeUntilFailure(() -> true)).isGreaterThanOrEqualTo(LIMIT.multipliedBy(5));
    }

    @Test
    void shouldNotWaitLongerOnAnIdleMachine() throws IOException {
        var checks = new AtomicInteger();

        timeUntilFailure(() -> {
            checks.incrementAndGet();
            return false;
        });

        assertThat(checks).hasValue(1);
    }

    private Duration timeUntilFailure(BooleanSupplier busy) throws IOException {
        Process process = new ProcessBuilder("cat").start();
        try (var refusing = new Socket()) {
            refusing.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            String address = "localhost:" + refusing.getLocalPort();
            var broker = new LocalBroker(1, process.toHandle(), true, directory, address, address);
            long start = System.nanoTime();
            assertThatThrownBy(() -> Readiness.await(new LocalLayout(directory), broker, LIMIT, busy))
                    .hasMessageContaining("broker 1 was not ready");
            return Duration.ofNanos(System.nanoTime() - start);
        } finally {
            process.destroy();
        }
    }
}
