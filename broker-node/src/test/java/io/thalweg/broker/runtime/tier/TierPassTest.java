package io.thalweg.broker.runtime.tier;

import static io.thalweg.broker.runtime.tier.TieredBroker.BATCH_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.FixedJobs;
import io.thalweg.broker.tier.SegmentProducers;
import io.thalweg.broker.tier.SegmentReader;
import io.thalweg.broker.tier.TierKeys;
import io.thalweg.metadata.model.TierRoot;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Segments have ten batches, and a tail of one batch is too small to upload. */
final class TierPassTest {

    private static final long HOUR = 3_600_000;

    private final TieredBroker broker = new TieredBroker(1, Map.of());
    private final TieredBroker.Led log = broker.partitions.get(0);

    @Test
    void shouldUploadFullSegmentsAtOnceAndTheRestAfterTheLocalRetention() {
        log.append(105);
        broker.run(60);

        assertThat(log.root().endOffset()).isEqualTo(100);
        assertThat(log.root().version()).as("eight segments, then two").isEqualTo(2);
        assertThat(log.storedStart).isZero();
        assertThat(broker.pass.figures()).isEqualTo(new UploadFigures(5L * BATCH_BYTES, 0, ""));

        broker.nowMillis += 6 * HOUR;
        broker.run(4);

        assertThat(log.root().endChain()).isEqualTo(log.chain());
        assertThat(log.storedStart).isEqualTo(105);
        assertThat(log.log().layout().logStart()).isZero();
        assertThat(broker.puts()).isEqualTo(11);
    }

    @Test
    void shouldWriteFullSegmentsForABusyPartitionWithoutLocalRetention() {
        broker.alter(Map.of("local.retention.ms", "0"));
        for (int i = 0; i < 100; i++) {
            log.append(3);
            broker.run(1);
        }
        broker.run(4);

        assertThat(log.storedStart).isEqualTo(300);
        assertThat(broker.puts()).isEqualTo(30);
    }

    @Test
    void shouldKeepTheLocalRetentionBytesInWholeSegments() {
        broker.alter(Map.of("local.retention.bytes", "" + 12 * BATCH_BYTES));
        log.append(35);
        broker.run(60);

        assertThat(log.storedStart).isEqualTo(20);
    }

    @Test
    void shouldUploadShortLivedRecordsOnlyUnderDiskPressure() {
        broker.alter(Map.of("retention.ms", "" + HOUR));
        log.append(25);
        broker.run(60);
        assertThat(broker.puts()).isZero();
        assertThat(broker.pass.figures().backlogBytes()).isZero();

        broker.pressure = true;
        broker.run(6);

        assertThat(log.storedStart).isEqualTo(25);
    }

    @ParameterizedTest
    @CsvSource({"remote.storage.enable,false", "cleanup.policy,compact"})
    void shouldNeverUploadALocalTopic(String setting, String value) {
        broker.alter(Map.of(setting, value));
        broker.pressure = true;
        log.append(25);
        broker.run(60);

        assertThat(broker.bucket.requests()).isZero();
        assertThat(log.expire(5)).isTrue();
    }

    @Test
    void shouldUploadOnlyDurableBatchesAndReleaseOnlyWhatReadersFindInTheBucket() {
        broker.pressure = true;
        log.seesRoot = false;
        log.durableEnd = 14;
        log.append(25);
        broker.run(10);
        assertThat(log.root().endOffset()).isEqualTo(14);
        assertThat(log.storedStart).isZero();

        log.seesRoot = true;
        broker.run(2);

        assertThat(log.storedStart).isEqualTo(14);
    }

    @Test
    void shouldHoldRetentionAndRepeatAProposalWhoseOutcomeIsUnknown() {
        broker.link = (command, wait, timeout) -> CompletableFuture.failedFuture(new IllegalStateException());
        broker.pressure = true;
        log.append(10);
        broker.run(10);

        assertThat(log.expire(5)).isFalse();
        assertThat(log.storedStart).isZero();
        assertThat(broker.pass.figures().lastError()).contains("partition orders/0: ", "metadata leader");

        broker.link = broker.metadata.linkOf(1);
        broker.run(3);

        assertThat(log.storedStart).isEqualTo(10);
        assertThat(broker.puts()).isOne();
        assertThat(broker.pass.figures()).isEqualTo(UploadFigures.NONE);
    }

    @Test
    void shouldNotBringBackRecordsThatExpiredDuringTheFirstUpload() {
        log.append(20);
        broker.run(1);
        // The partition's loop has not applied this retention yet.
        assertThat(broker.pass.mayExpire(broker.metadata.image(), log.id(), log.leaderEpoch(), 4))
                .isTrue();
        broker.run(2);

        assertThat(log.root().endOffset()).isEqualTo(20);
        assertThat(log.partition().trimmedTo()).isEqualTo(4);
    }

    @Test
    void shouldNotMistakeAReleaseForAnExpiry() {
        broker.pressure = true;
        log.append(21);
        broker.run(5);

        assertThat(log.expire(20)).isFalse();
        broker.run(5);

        assertThat(log.log().layout().logStart()).isZero();
    }

    /** A leader with a wrong clock, or a copy, appends batches that look older than the released ones. */
    @ParameterizedTest
    @CsvSource({"1,0,0", "11,0,0", "11,50,10"})
    void shouldKeepYoungSegmentsWhenOnlyLaterBatchesHaveExpired(int batches, int laterHours, int logStart) {
        broker.pressure = true;
        log.append(10);
        broker.nowMillis += 120 * HOUR;
        log.append(10);
        broker.nowMillis -= 1_000 * HOUR;
        log.append(batches);
        broker.nowMillis += 1_000 * HOUR;
        broker.run(5);
        broker.nowMillis += laterHours * HOUR;

        log.expire(20 + batches);
        broker.run(5);

        assertThat(log.log().layout().logStart()).isEqualTo(logStart);
    }

    @ParameterizedTest
    @CsvSource({"retention.ms,1000", "retention.bytes,100"})
    void shouldExpirePastTheTierEndWithoutTheBucket(String limit, String value) {
        log.append(25);
        broker.run(3);
        broker.bucket.setDown(true);
        broker.alter(Map.of(limit, value));

        assertThat(log.expire(22)).isFalse();
        broker.run(2);

        assertThat(log.partition().trimmedTo()).isEqualTo(22);
        assertThat(log.root().isEmpty()).as("while producers may retry").isFalse();
        broker.nowMillis += HOUR / 4;
        broker.run(20);
        assertThat(log.root().isEmpty()).isTrue();
        assertThat(log.expire(23)).isTrue();
    }

    @Test
    void shouldKnowAProducerAfterRetentionHasEmptiedTheTier() {
        log.appendFirstOf(7);
        log.append(9);
        broker.run(5);
        broker.alter(Map.of("retention.ms", "1000"));
        broker.run(20);
        assertThat(log.root().isEmpty()).isTrue();
        assertThat(producersInTier()).hasSize(1);

        broker.alter(Map.of("retention.ms", "-1"));
        log.append(10);
        broker.run(5);
        assertThat(log.root().endOffset()).isEqualTo(20);
        assertThat(producersInTier()).hasSize(1);
    }

    /** What a leader would find after the loss of all disks. */
    private List<byte[]> producersInTier() {
        SegmentProducers found = SegmentReader.of(broker.bucket, new TierKeys(TieredProcess.TIER), log.partition())
                .producersAtEnd(log.root());
        return found == null ? List.of() : found.table().rows().rows();
    }

    @Test
    void shouldContinueAtATrimPastTheTierEnd() {
        log.append(25);
        broker.run(3);
        log.trim(23);
        log.append(8);
        broker.run(5);

        assertThat(log.root().startOffset()).isEqualTo(23);
        assertThat(log.root().endOffset()).isEqualTo(33);
    }

    @Test
    void shouldAbandonAnUploadThatTheMetadataRejects() {
        log.append(10);
        broker.run(1);
        broker.alter(Map.of("cleanup.policy", "compact"));
        broker.run(10);

        assertThat(log.root()).isEqualTo(TierRoot.NONE.unchanged());
        assertThat(broker.abandoned).containsExactly(log.partition().uid());
        assertThat(broker.pass.figures()).isEqualTo(UploadFigures.NONE);
    }

    @Test
    void shouldReportAHungUpload() {
        log.append(10);
        broker.runWithoutTasks();
        broker.nowMillis += HOUR;
        broker.runWithoutTasks();

        assertThat(broker.pass.figures().failingMillis()).isGreaterThan(HOUR);
    }

    @ParameterizedTest
    @ValueSource(ints = {30, 300})
    void shouldKeepEverythingAndMakeFewRequestsDuringAnOutage(int partitions) {
        TieredBroker many = new TieredBroker(partitions, Map.of());
        many.pressure = true;
        many.bucket.setDown(true);
        many.partitions.forEach(each -> each.append(10));
        many.run(120);

        assertThat(many.bucket.requests()).isBetween(17, 30);
        assertThat(many.partitions).allMatch(each -> each.storedStart == 0);
        assertThat(many.pass.figures().failingMillis()).isGreaterThan(55_000);
        assertThat(many.pass.figures().lastError()).contains("the bucket is down");
        assertThat(many.abandoned).isNotEmpty();

        many.bucket.setDown(false);
        many.run(60);

        assertThat(many.partitions).allMatch(each -> each.storedStart == 10);
        assertThat(many.pass.figures()).isEqualTo(UploadFigures.NONE);
    }

    @Test
    void shouldCommitManyPartitionsInOneCommandAndThenCostNothing() {
        TieredBroker many = new TieredBroker(16, Map.of("local.retention.ms", "0"));
        int commands = many.metadata.proposed().size();
        many.partitions.forEach(each -> each.append(11));
        many.run(5);
        int requests = many.bucket.requests();
        many.storeReads = 0;

        many.run(100);

        assertThat(many.partitions).allMatch(each -> each.storedStart == 10);
        assertThat(many.metadata.proposed()).hasSize(commands + 1);
        assertThat(many.bucket.requests()).isEqualTo(requests);
        assertThat(many.storeReads).isZero();
    }

    @ParameterizedTest
    @CsvSource({"3600000,30", "5000,45"})
    void shouldKeepAJobOfTheFirstSegmentThroughLaterUploads(long delayMillis, long startAfterJob) {
        var busy = new TieredBroker(1, Map.of(), Duration.ofDays(1));
        TieredBroker.Led led = busy.partitions.get(0);
        Set<Long> open = new HashSet<>(Set.of(0L, 35L));
        busy.pass.retainJobsOf(partition -> CompletableFuture.completedFuture(new FixedJobs(true, open)));
        led.appendJob(delayMillis);
        led.append(5);
        for (int upload = 0; upload < 4; upload++) {
            led.append(10);
            busy.run(20);
        }

        busy.alter(Map.of("retention.bytes", "1"));
        led.expire(45);
        busy.run(30);
        assertThat(led.log().layout().logStart()).isZero();

        open.remove(0L);
        busy.run(30);
        led.expire(45);
        busy.run(30);
        assertThat(led.log().layout().logStart()).isEqualTo(startAfterJob);
    }

    @ParameterizedTest
    @CsvSource({"retention.ms,true", "retention.ms,false", "retention.bytes,true", "retention.bytes,false"})
    void shouldKeepTheSegmentOfAJobUntilItIsFinishedOrTrimmed(String limit, boolean trims) {
        var erasing = new TieredBroker(1, Map.of(), Duration.ofSeconds(20));
        TieredBroker.Led led = erasing.partitions.get(0);
        Set<Long> open = new HashSet<>(Set.of(15L, 25L));
        erasing.pass.retainJobsOf(partition -> CompletableFuture.completedFuture(new FixedJobs(true, open)));
        led.append(15);
        led.appendJob(HOUR);
        led.append(29);
        erasing.run(20);

        erasing.alter(Map.of(limit, "1"));
        led.expire(42);
        erasing.run(60);
        assertThat(led.log().layout().logStart()).isEqualTo(10);

        open.remove(15L);
        erasing.run(60);
        assertThat(led.log().layout().logStart()).isEqualTo(20);

        if (trims) {
            led.trim(26);
        } else {
            open.clear();
        }
        erasing.run(60);
        assertThat(led.root().isEmpty()).isTrue();
    }
}
