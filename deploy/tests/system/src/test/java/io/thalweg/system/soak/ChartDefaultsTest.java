package io.thalweg.system.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class ChartDefaultsTest {
    @Test
    void shouldReadTheOptionsAndTheLimitOfABroker() throws IOException {
        ChartDefaults chart = ChartDefaults.read(Path.of("../../.."));

        // At this limit, the launcher chooses the 512 MiB that every BrokerProcess has.
        assertThat(chart.javaOptions()).isEmpty();
        assertThat(chart.memoryLimitBytes()).isEqualTo(1536L << 20);
    }
}
