package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Properties;
import org.junit.jupiter.api.Test;

final class ServerMainTest {
    private static final String SCHEDULER_PROPERTY = "jdk.virtualThreadScheduler.parallelism";

    private final Properties properties = new Properties();

    @Test
    void shouldLimitOnlyTheLibraryPoolsThatTheOperatorHasNotSized() {
        properties.setProperty(SCHEDULER_PROPERTY, "40");
        properties.setProperty("io.netty.availableProcessors", "30");

        ServerMain.limitLibraryPools(properties, 16, 64);

        assertThat(properties)
                .containsEntry(SCHEDULER_PROPERTY, "40")
                .containsEntry("io.netty.availableProcessors", "30")
                .containsEntry("org.apache.ratis.thirdparty.io.netty.availableProcessors", "4");
    }
}
