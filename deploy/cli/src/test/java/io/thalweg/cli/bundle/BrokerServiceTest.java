package io.thalweg.cli.bundle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class BrokerServiceTest {
    @Test
    void shouldKillAProgramThatDoesNotExit() throws Exception {
        Process waitsForInput = new ProcessBuilder("cat").start();

        assertThatThrownBy(() -> BrokerService.awaitOutput(waitsForInput, Duration.ofMillis(20)))
                .hasMessageContaining("timed out");

        assertThat(waitsForInput.waitFor(1, TimeUnit.MINUTES)).isTrue();
    }
}
