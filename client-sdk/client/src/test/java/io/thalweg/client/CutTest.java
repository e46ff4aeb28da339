package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.fake.FakeCluster;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class CutTest {
    @Test
    void shouldReturnNoCutFromABrokerWithoutTheService() throws Exception {
        try (FakeCluster cluster = FakeCluster.start(1);
                ThalwegClient client = cluster.client().connect()) {
            assertThat(client.copying().cut(Map.of())).isEmpty();
        }
    }
}
