package io.thalweg.broker.share.coordinator;

import static io.thalweg.broker.share.coordinator.StoredShard.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.share.SavedState;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareState;
import io.thalweg.broker.share.ShareWriteResult;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class StateTransferTest {
    private static final SavedState STATE =
            new SavedState(0, 600, 7, 2, Map.of(0L, new byte[] {1, 7, 0, 0, 0}, 2L, new byte[] {1, 3, 0, 0, 0}));

    private static StoredShard withGroup(ShardLimits limits) {
        var stored = new StoredShard(limits);
        stored.create(KEY.group(), Map.of());
        return stored;
    }

    @Test
    void shouldLoseNoRecordWhicheverPrefixOfAnImportIsCommitted() {
        for (int committed = 0; committed < 12; committed++) {
            StoredShard stored = withGroup(ShardLimits.DEFAULT);
            List<Row> rows = stored.shard.importState(KEY, STATE, false).rows();
            stored.store(rows.subList(0, Math.min(committed, rows.size())));
            stored.failOver();

            SavedState found = stored.commit(stored.shard.exportState(KEY));
            assertThat(found.readPosition() <= 7 || found.pages().size() == 2).isTrue();
            stored.commit(stored.shard.importState(KEY, STATE, false));
            stored.failOver();
            assertThat(stored.takeOver(1).pages()).containsOnlyKeys(0L, 2L);
        }
    }

    @Test
    void shouldHoldAPartitionThroughAFailoverUntilTheImport() {
        StoredShard stored = withGroup(ShardLimits.DEFAULT);
        ShareState owner = stored.takeOver(1);
        stored.commit(stored.shard.importState(KEY, SavedState.held(), false));
        stored.failOver();

        assertThat(stored.write(StoredShard.writeOf(owner, 1, 9, Map.of())))
                .isInstanceOf(ShareWriteResult.Fenced.class);
        StoredShard.assertRefused(ShareError.LIMIT_REACHED, () -> stored.takeOver(1));
        stored.commit(stored.shard.importState(KEY, STATE, false));
        assertThat(stored.takeOver(1).readPosition()).hasValue(600);
    }

    @Test
    void shouldRejectAnImportBeyondTheLimitOfPages() {
        StoredShard stored = withGroup(new ShardLimits(10, 9, 9, 9, 9));

        StoredShard.assertRefused(ShareError.LIMIT_REACHED, () -> stored.shard.importState(KEY, STATE, false));
        assertThat(stored.commit(stored.shard.exportState(KEY)).readPosition()).isNegative();
    }
}
