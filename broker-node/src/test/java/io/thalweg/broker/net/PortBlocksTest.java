package io.thalweg.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PortBlocksTest {
    @Test
    void shouldGiveNoPortToTwoProcessesAlthoughNeitherHasBoundIt() throws IOException {
        var one = new PortBlocks(30_000, 32_400);
        var other = new PortBlocks(30_000, 32_400);
        List<Integer> ports = new ArrayList<>();

        for (int i = 0; i < 500; i++) {
            ports.add(one.take());
            ports.add(other.take());
        }

        assertThat(ports).doesNotHaveDuplicates().noneMatch(FreePorts::isForLocalClusters);
    }
}
