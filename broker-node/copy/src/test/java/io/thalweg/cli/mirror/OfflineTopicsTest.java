package io.thalweg.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.ReaderPositions;
import io.thalweg.cli.mirror.staging.OfflineTopics;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.copy.ClusterCut;
import io.thalweg.client.api.copy.LogName;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class OfflineTopicsTest {
    private static final LogName LOG = new LogName(new TopicPartition("orders", 0), new UUID(1, 1));

    private final OfflineTopics offline = new OfflineTopics(_ -> {});

    @Test
    void shouldWaitForATopicWhoseFirstTransactionTheMirrorHasNotSeen() {
        var _ = offline.omit(Set.of("orders"), 0);

        assertThatThrownBy(() -> narrow(Set.of())).hasMessageContaining("transactions whole");

        narrow(Set.of(LOG.topicId()));
        assertThat(offline.omitted()).containsExactly("orders");
    }

    private void narrow(Set<UUID> plainTopics) {
        var decided = new ClusterCut(0, Map.of("orders", LOG.topicId()), Map.of(), Map.of(), Map.of(), plainTopics);
        long now = OfflineTopics.GRACE_MILLIS;
        var _ = offline.narrow(Cut.request(now, now).with(ReaderPositions.NONE, decided), List.of(LOG), _ -> false);
    }
}
