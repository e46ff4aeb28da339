package io.thalweg.broker.runtime.tier;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.app.SurvivorPlan;
import io.thalweg.broker.log.LogState;
import io.thalweg.broker.log.StoredLog;
import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.tier.BucketCopy;
import io.thalweg.broker.tier.MemoryTierStore;
import io.thalweg.broker.tier.OwnerMarks;
import io.thalweg.broker.tier.TierKeys;
import io.thalweg.broker.tier.TierTakeover;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TopicId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

/** The bucket after a quorum recovery from outdated metadata. */
final class RecoveredTierTest {
    private static final TierKeys KEYS = new TierKeys(TieredProcess.TIER);

    private final MemoryTierStore bucket = new MemoryTierStore();
    private final TieredProcess old = TieredProcess.create(bucket, TieredBroker.settings(null, Duration.ZERO));

    @Test
    void shouldKeepAllUploadsFromTheOldQuorumAndStillDeleteItsOwn() {
        ClusterImage outdated = old.snapshot().image();
        old.log.append(30);
        old.settle(Duration.ZERO);
        old.log.append(30);
        old.broker.run(60);
        TieredProcess recovered = recover(outdated);
        recovered.settle(Duration.ZERO);

        TieredProcess restarted = old.start(old.snapshot(), 3);
        for (TieredProcess returned : List.of(old, restarted)) {
            returned.deleteTopic();
            returned.settle(Duration.ofDays(8));
            assertThat(returned.catalogs.ownsTier()).isFalse();
        }
        // A dispute from before the recovery can arrive late.
        new OwnerMarks(bucket, old.snapshot().image(), List.of()).writeDispute();

        assertThat(recovered.readTier()).isEqualTo(60);
        recovered.deleteTopic();
        recovered.settle(Duration.ZERO);
        assertThat(recovered.catalogs.pruneError()).isEmpty();
        assertThat(recovered.segments()).isEmpty();
    }

    @Test
    void shouldKeepTheSegmentsOfAnUnknownPartitionUntilItsMarkIsDeleted() {
        old.log.append(10);
        old.settle(Duration.ZERO);
        var uid = new PartitionUid(2);
        String unknown =
                KEYS.segment(uid, requireNonNull(old.log.partition().tier().last()));
        bucket.put(unknown, new byte[1]);

        TieredProcess recovered = recover(old.snapshot().image());
        recovered.settle(Duration.ZERO);
        assertThat(recovered.segments()).contains(unknown);

        bucket.delete(KEYS.keepMark(uid));
        recovered.settle(Duration.ofDays(2));
        assertThat(recovered.segments()).hasSize(1).doesNotContain(unknown);
    }

    @Test
    void shouldNoticeAClusterThatStillWritesHeartbeats() {
        var takeover = new TierTakeover(bucket, old.snapshot().image());
        assertThat(takeover.isInUse()).isFalse();
        old.settle(Duration.ZERO);
        assertThat(takeover.isInUse()).isTrue();
    }

    @Test
    void shouldFailRatherThanGiveUpATierForOneUnreadableSegment() {
        old.log.append(10);
        old.settle(Duration.ZERO);
        ClusterImage outdated = old.snapshot().image();
        Partition partition = old.log.partition();
        old.log.append(10);
        old.broker.run(60);
        bucket.objects().put(old.segments().get(1), new byte[1]);
        var released = new StoredLog(
                new LogId(1), new BatchSeed(7, 7, 0), new LogState(20, 20, 20), 20, 0, 0, List.of(), false, null);

        assertThatThrownBy(() -> new TierTakeover(bucket, outdated).extend(partition, new MemoryLogStore(), released))
                .hasMessageContaining("segment at offset 10");
    }

    @Test
    void shouldNameOnlyTheTopicsOfWhichACopyInTheBucketHasMore() {
        old.log.append(10);
        old.settle(Duration.ZERO);
        var log = new StoredLog(
                new LogId(1), new BatchSeed(7, 7, 0), new LogState(0, 12, 12), 12, 0, 0, List.of(), false, null);
        var disk = new SurvivorPlan.Disk(new BrokerId(1), 0, new MemoryLogStore(), List.of(log));
        var plan = new SurvivorPlan(old.snapshot().image(), disk, Set.of(), bucket, 1);
        var unknown = new BucketCopy.Log(new PartitionId(new TopicId(new UUID(5, 5)), 0), "unknown", 3);
        BiFunction<Integer, Integer, String> advice = (end, laterMillis) -> {
            var copy = new BucketCopy(
                    "the cut",
                    "--as-of T",
                    Instant.ofEpochMilli(plan.image().timeMillis() + laterMillis),
                    List.of(new BucketCopy.Log(old.log.id(), "known", end), unknown));
            return String.join("\n", plan.compareWith((store, image) -> List.of(copy)));
        };

        assertThat(advice.apply(12, -1)).as("the unknown topic was deleted").isEmpty();
        assertThat(advice.apply(17, -1)).contains("(1):\n    known (5)\n", "do not recover", "--as-of T");
        assertThat(advice.apply(8, 1)).contains("lacks 4 later offsets").doesNotContain("do not recover");
        assertThat(advice.apply(12, 1)).contains("(1):\n    unknown (3)\n");
    }

    private TieredProcess recover(ClusterImage stored) {
        var disk = new SurvivorPlan.Disk(new BrokerId(1), 0, new MemoryLogStore(), List.of());
        var plan = new SurvivorPlan(stored, disk, Set.of(), bucket, 1);
        plan.takeBucket(old.broker.nowMillis);
        return old.start(new TieredProcess.Snapshot(plan.image(), old.log.storedStart, old.log.end()), 2);
    }
}
