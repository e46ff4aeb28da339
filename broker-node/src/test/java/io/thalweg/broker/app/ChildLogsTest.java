package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.StoredLog;
import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionUid;
import java.util.Collection;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class ChildLogsTest {
    private final MemoryLogStore store = new MemoryLogStore();
    private final TestLog log = TestLog.created(store);

    @Test
    void shouldFindNoFenceInAnEmptyLog() {
        assertThat(beginnings()).isEmpty();
    }

    @Test
    void shouldTakeTheEndOfTheLeadingGap() {
        log.appendGap(0);
        long fence = log.end();
        log.append(3);
        log.appendGap(0);

        assertThat(beginnings()).containsExactly(fence);
    }

    @Test
    void shouldStayBelowTheStartOfALogThatHasDeletedRecords() {
        log.appendGap(0);
        long start = log.append(3).nextOffset();
        log.append(1);
        log.state(start, log.end(), log.end());

        assertThat(beginnings()).containsExactly(start - 1);
    }

    private Collection<Long> beginnings() {
        StoredLog stored = store.recover().getFirst();
        return ChildLogs.beginnings(ClusterImage.empty(new UUID(1, 1)), store, Map.of(new PartitionUid(17), stored))
                .values();
    }
}
