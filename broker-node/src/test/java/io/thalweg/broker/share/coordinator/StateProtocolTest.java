package io.thalweg.broker.share.coordinator;

import static io.thalweg.broker.share.coordinator.StoredShard.JOBS;
import static io.thalweg.broker.share.coordinator.StoredShard.JOBS_0;
import static io.thalweg.broker.share.coordinator.StoredShard.KEY;
import static io.thalweg.broker.share.coordinator.StoredShard.MAIL;
import static io.thalweg.broker.share.coordinator.StoredShard.assertRefused;
import static io.thalweg.broker.share.coordinator.StoredShard.page;
import static io.thalweg.broker.share.coordinator.StoredShard.writeOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.SharePartition;
import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.broker.share.ShareState;
import io.thalweg.broker.share.ShareTime;
import io.thalweg.broker.share.ShareWrite;
import io.thalweg.broker.share.ShareWriteResult;
import io.thalweg.metadata.model.PartitionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StateProtocolTest {
    private static final ShareWriteResult FENCED = new ShareWriteResult.Fenced();
    private static final int LIMIT_BYTES = 100_000;

    private final StoredShard stored = new StoredShard(new ShardLimits(LIMIT_BYTES, 10, 20, 10, 1 << 20));

    @BeforeEach
    void createGroup() {
        stored.create(MAIL, Map.of());
    }

    @Test
    void shouldGiveTheNextOwnerWhatWasWritten() {
        ShareState first = stored.takeOver(3);
        stored.write(writeOf(first, 1, 2_000, Map.of(0L, new byte[] {1}, 1L, new byte[] {2})));
        stored.write(writeOf(first, 2, 2_000, page(0)));
        stored.write(writeOf(first, 3, 2_001, page(Long.MAX_VALUE, 3)));
        stored.failOver();

        ShareState second = stored.takeOver(4);

        assertThat(first.readPosition()).isEmpty();
        assertThat(second.readPosition()).hasValue(2_001);
        assertThat(second.pages()).containsOnlyKeys(1L, Long.MAX_VALUE);
        assertThat(second.pages().get(1L)).isEqualTo(new byte[] {2});
        assertThat(second.stateEpoch()).isEqualTo(first.stateEpoch());
        assertThat(second.ownerEpoch()).isGreaterThan(first.ownerEpoch());
        assertThat(stored.shard.describe(MAIL).startOffsets()).isEqualTo(Map.of(JOBS_0, 5L));
    }

    @Test
    void shouldFenceEarlierOwnersAndLeadersButNotForAFailover() {
        ShareState first = stored.takeOver(3);
        ShareState second = stored.takeOver(3);
        stored.failOver();

        assertThat(stored.write(writeOf(first, 9, 10, page(0, 1)))).isEqualTo(FENCED);
        assertRefused(ShareError.NOT_LEADER, () -> stored.takeOver(2));
        assertThat(stored.write(writeOf(second, 1, 10, page(0, 1)))).isNotEqualTo(FENCED);
    }

    @Test
    void shouldRefuseADelayedWriteEvenIfItsSuccessorChangedNoPage() {
        ShareState owner = stored.takeOver(3);
        stored.write(writeOf(owner, 1, 10, page(0, 1)));
        ShareWrite delayed = writeOf(owner, 2, 10, page(0, 2));
        stored.write(writeOf(owner, 3, 10, page(0, 1)));
        stored.failOver();

        assertThat(stored.write(delayed)).isEqualTo(FENCED);
        assertThat(stored.takeOver(3).pages().get(0L)).isEqualTo(new byte[] {1});
    }

    @Test
    void shouldStoreNothingForACheckAndReturnCurrentSettings() {
        ShareState owner = stored.takeOver(3);
        stored.write(writeOf(owner, 1, 10, page(0, 1)));
        Map<String, String> settings = stored.set("retry.backoff.ms", "70");

        ShareDecision<List<ShareWriteResult>> check = stored.shard.write(List.of(writeOf(owner, 2, 10, Map.of())));

        assertThat(check.rows()).isEmpty();
        assertThat(check.result())
                .containsExactly(new ShareWriteResult.Stored(ShareSettingCatalogue.parse(settings), false));
    }

    @Test
    void shouldFenceTheOwnerAndDiscardPagesOnAReset() {
        ShareState owner = stored.takeOver(3);
        stored.write(writeOf(owner, 1, 10, page(0, 1)));

        stored.commit(stored.shard.reset(MAIL, Map.of(JOBS_0, 2L), 0));
        stored.failOver();

        assertThat(stored.write(writeOf(owner, 2, 10, Map.of()))).isEqualTo(FENCED);
        assertRefused(ShareError.NOT_LEADER, () -> stored.takeOver(2));
        ShareState next = stored.takeOver(3);
        assertThat(next.readPosition()).hasValue(2);
        assertThat(next.pages()).isEmpty();
        assertThat(next.stateEpoch()).isGreaterThan(owner.stateEpoch());
        assertThat(stored.notes).isEmpty();
    }

    @Test
    void shouldNotRepeatAnEpochAfterADeletionOrTheLossOfAllRows() {
        ShareState first = stored.takeOver(3);
        stored.commit(stored.shard.delete(MAIL));
        assertThat(stored.write(writeOf(first, 1, 10, Map.of()))).isEqualTo(FENCED);
        assertRefused(ShareError.GROUP_NOT_FOUND, () -> stored.takeOver(3));

        stored.restore();
        stored.create(MAIL, Map.of());
        ShareState second = stored.takeOver(3);
        stored.rows.clear();
        stored.failOver();
        stored.create(MAIL, Map.of());

        assertThat(second.stateEpoch()).isGreaterThan(first.stateEpoch());
        assertThat(stored.takeOver(3).stateEpoch()).isGreaterThan(second.stateEpoch());
    }

    @Test
    void shouldFenceOwnersWhoseWritesARecoveryMayHaveLost() {
        ShareState owner = stored.takeOver(3);
        stored.shard.write(List.of(writeOf(owner, 1, 10, page(0, 1))));

        long recoveryEpoch = stored.failOver();
        stored.shard.onRecovery(recoveryEpoch);

        assertThat(stored.write(writeOf(owner, 2, 2_000, page(1, 1)))).isEqualTo(FENCED);
        assertThat(stored.write(writeOf(stored.takeOver(3), 1, 10, page(0, 1)))).isNotEqualTo(FENCED);
    }

    @Test
    void shouldRestartAtTheLowestUnfinishedOffsetIfAPageIsLost() {
        ShareState owner = stored.takeOver(3);
        stored.write(writeOf(owner, 1, 2_000, Map.of(0L, new byte[] {1}, 1L, new byte[] {2})));

        stored.rows.remove(stored.rows.lastKey());
        stored.failOver();

        assertThat(stored.write(writeOf(owner, 2, 2_000, Map.of()))).isEqualTo(FENCED);
        ShareState next = stored.takeOver(3);
        assertThat(next.readPosition()).hasValue(5);
        assertThat(next.pages()).isEmpty();
        assertThat(stored.notes).singleElement().asString().contains("from offset 5 on are delivered again");
    }

    @Test
    void shouldNotMixTwoWritesIfOnlyTheFirstBatchOfAHugeOneIsCommitted() {
        ShareState owner = stored.takeOver(3);
        stored.write(writeOf(owner, 1, 2_000, Map.of(0L, new byte[] {1}, 1L, new byte[] {2})));
        Map<Long, byte[]> huge = Map.of(0L, new byte[8 << 20], 1L, new byte[8 << 20]);

        stored.store(stored.shard
                .write(List.of(writeOf(owner, 2, 2_040, huge)))
                .rows()
                .subList(0, 2));
        stored.failOver();

        ShareState next = stored.takeOver(3);
        assertThat(next.readPosition()).hasValue(5);
        assertThat(next.pages().keySet()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3})
    void shouldLeaveNoRowBehindAfterAnInterruptedDeletion(int committedRows) {
        stored.write(writeOf(stored.takeOver(3), 1, 2_000, Map.of(0L, new byte[] {1}, 1L, new byte[] {2})));

        stored.store(stored.shard.delete(MAIL).rows().subList(0, committedRows));
        stored.failOver();
        stored.commit(stored.shard.delete(MAIL));

        assertThat(stored.rows).as("only the epoch counter").hasSize(1);
    }

    @Test
    void shouldReportAFullShardAndStillAcceptWritesThatFinishRecords() {
        ShareState owner = stored.takeOver(3);

        assertThat(isFull(writeOf(owner, 1, 1_000, Map.of(0L, new byte[LIMIT_BYTES / 2]))))
                .isFalse();
        assertThat(isFull(writeOf(owner, 2, 2_000, Map.of(1L, new byte[2 * LIMIT_BYTES]))))
                .isTrue();
        stored.failOver();
        assertThat(stored.write(writeOf(owner, 3, 3_000, page(2, 1)))).isEqualTo(FENCED);

        ShareState next = stored.takeOver(3);
        assertThat(next.shardFull()).isTrue();
        assertThat(isFull(writeOf(next, 1, 2_000, Map.of(0L, new byte[LIMIT_BYTES / 2 + 9]))))
                .as("an accept in the middle of a range enlarges its page")
                .isTrue();
        assertThat(isFull(writeOf(next, 2, 2_000, page(1)))).isFalse();
    }

    @Test
    void shouldLetEveryPartitionAdvanceWhileTheBacklogIsFarAboveTheLimit() {
        stored.commit(stored.shard.onTopics(List.of(new TopicShape(JOBS.id(), JOBS.name(), 20)), Set.of()));
        stored.set("order", "key");
        var now = new ShareTime(0, 0);

        for (int index = 0; index < 20; index++) {
            var key = new ShareKey(MAIL, new PartitionId(JOBS.id(), index));
            var partition = new SharePartition(key, stored.commit(stored.shard.takeOver(key, 3)), 0, now);
            for (long offset = 0; offset < 100_000 && partition.addRecord(offset, 7, 0, 0, 1, now); offset++) {
                if (offset % 1_000 == 999) {
                    partition.writeStored((ShareWriteResult.Stored) stored.write(partition.nextWrite()));
                }
            }
            partition.writeStored((ShareWriteResult.Stored) stored.write(partition.nextWrite()));
            assertThat(partition.available()).isOne();
        }

        assertThat(stored.rows.values().stream().mapToLong(row -> row.length).sum())
                .isBetween((long) LIMIT_BYTES, 2L * LIMIT_BYTES);
    }

    @Test
    void shouldNotReportAFullShardToAGroupWithASmallState() {
        var other = new ShareKey(new GroupId("other"), JOBS_0);
        stored.create(other.group(), Map.of());

        assertThat(isFull(writeOf(stored.takeOver(3), 1, 1_000, Map.of(0L, new byte[2 * LIMIT_BYTES]))))
                .isTrue();

        assertThat(stored.commit(stored.shard.takeOver(other, 3)).shardFull()).isFalse();
    }

    @Test
    void shouldLimitThePartitionsThatGroupsRead() {
        Map<PartitionId, Long> offsets = new HashMap<>();
        IntStream.rangeClosed(1, 20).forEach(index -> offsets.put(new PartitionId(JOBS.id(), index), 0L));
        stored.commit(stored.shard.reset(MAIL, offsets, 0));
        stored.failOver();

        assertRefused(ShareError.LIMIT_REACHED, () -> stored.shard.takeOver(KEY, 3));
        assertRefused(ShareError.LIMIT_REACHED, () -> stored.shard.reset(new GroupId("other"), Map.of(JOBS_0, 0L), 0));
        assertThat(stored.shard.list()).hasSize(1);

        stored.commit(stored.shard.deleteOffsets(MAIL, Set.of(JOBS.id())));
        assertThat(stored.takeOver(3).readPosition()).isEmpty();
    }

    private boolean isFull(ShareWrite write) {
        return ((ShareWriteResult.Stored) stored.write(write)).shardFull();
    }
}
