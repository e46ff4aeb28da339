package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Properties;
import org.junit.jupiter.api.Test;

final class ServerMainTest {
    private static final String POOL_PROPERTY = "java.util.concurrent.ForkJoinPool.common.parallelism";

    private final Properties properties = new Properties();

    @Test
    void shouldLimitOnlyTheLibraryPoolsThatTheOperatorHasNotSized() {
        properties.setProperty(POOL_PROPERTY, "40");
        properties.setProperty("io.netty.availableProcessors", "30");

        ServerMain.limitLibraryPools(properties, 16, 64);

        assertThat(properties)
                .containsEntry(POOL_PROPERTY, "40")
                .containsEntry("io.netty.availableProcessors", "30")
                .containsEntry("org.apache.ratis.thirdparty.io.netty.availableProcessors", "4");
    }

    @Test
    void shouldWidenASmallCommonPoolWhereItIsShared() {
        ServerMain.widenCommonPool(properties, 2);

        assertThat(properties).containsEntry(POOL_PROPERTY, "4");
    }

    @Test
    void shouldLeaveThePoolOfManyProcessors() {
        ServerMain.widenCommonPool(properties, 5);

        assertThat(properties).isEmpty();
    }

    @Test
    void shouldLeaveWhatTheOperatorHasSet() {
        properties.setProperty(POOL_PROPERTY, "2");

        ServerMain.widenCommonPool(properties, 2);

        assertThat(properties).containsEntry(POOL_PROPERTY, "2");
    }
}
