package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.fake.FakeCluster;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class CutTest {
    @Test
    void shouldAskToUpgradeABrokerThatLacksAMethod() throws Exception {
        try (FakeCluster cluster = FakeCluster.start(1);
                ThalwegClient client = cluster.client().connect()) {
            assertThatThrownBy(() -> client.copying().cut(Map.of()))
                    .isInstanceOfSatisfying(
                            ThalwegException.class,
                            e -> assertThat(e.reason()).isEqualTo(ErrorReason.FEATURE_LEVEL_UNSUPPORTED))
                    .hasMessageContaining("upgrade it");
        }
    }
}
