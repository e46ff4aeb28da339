package io.thalweg.broker.runtime.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.tier.MemoryTierStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Delayed deletions, and the scan for missing objects. Segments have ten records. */
final class TierUndoTest {
    private static final Duration DAY = Duration.ofDays(1);

    private final MemoryTierStore bucket = new MemoryTierStore();
    private TieredProcess cluster = TieredProcess.create(bucket, TieredBroker.settings(null, DAY));

    @ParameterizedTest
    @ValueSource(strings = {"retention", "trim", "deletion"})
    void shouldKeepDeletedRecordsForADayEvenIfTheyWereJustUploaded(String cause) {
        upload(50);
        long before = cluster.broker.nowMillis;
        IntStream.range(0, 5).forEach(pass -> cluster.step());
        cluster.log.append(20);
        IntStream.range(0, 5).forEach(pass -> cluster.step());

        switch (cause) {
            case "retention" -> cluster.broker.alter(Map.of("retention.ms", "1000"));
            case "trim" -> cluster.log.trim(70);
            default -> cluster.deleteTopic();
        }
        cluster.settle(Duration.ZERO);
        cluster = cluster.start(cluster.snapshot(), 1);
        cluster.settle(Duration.ofHours(23));

        assertThat(cluster.readSince(cluster.broker.nowMillis)).isZero();
        assertThat(cluster.readSince(before)).isEqualTo(70);

        cluster.settle(Duration.ofHours(1));
        cluster.settle(Duration.ofHours(1));
        assertThat(cluster.segments()).isEmpty();
        assertThat(cluster.readSince(0)).isZero();
        assertThat(bucket.objects().keySet())
                .filteredOn(key -> key.contains("owner-"))
                .hasSizeBetween(1, 2);
    }

    @Test
    void shouldJoinTheCatalogsOfARunningRetentionAroundRecordsThatWereNeverUploaded() {
        cluster.broker.alter(Map.of("retention.bytes", "" + 20 * TieredBroker.BATCH_BYTES));
        IntStream.range(0, 10).forEach(round -> upload(10));
        cluster.log.append(1);
        cluster.log.trim(101);
        upload(10);

        assertThat(cluster.readTier()).isEqualTo(10);
        assertThat(cluster.readSince(0)).isEqualTo(110);
    }

    @Test
    void shouldEraseWithinTheLimit() {
        cluster = TieredProcess.create(bucket, TieredBroker.settings(Duration.ofHours(1), DAY));
        upload(20);
        List<String> uploaded = cluster.segments();

        cluster.log.trim(15);
        cluster.settle(Duration.ZERO);
        assertThat(cluster.readSince(0)).isEqualTo(20);

        cluster.settle(Duration.ofMinutes(10));
        assertThat(cluster.segments()).hasSize(1).doesNotContainAnyElementsOf(uploaded);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void shouldEraseBeforeLostSegmentsAndInThemOnceTheyArePutBack(int lost) {
        cluster = TieredProcess.create(bucket, TieredBroker.settings(Duration.ofHours(1), DAY));
        upload(50);
        cluster.log.release(50);
        List<String> uploaded = cluster.segments();
        Map<String, byte[]> removed = new HashMap<>();
        uploaded.subList(2, 2 + lost).forEach(key -> removed.put(key, bucket.get(key)));
        removed.keySet().forEach(bucket::delete);
        cluster.log.trim(25);

        IntStream.range(0, 3).forEach(round -> cluster.settle(Duration.ofMinutes(10)));
        assertThat(cluster.segments()).doesNotContainAnyElementsOf(uploaded.subList(0, 2));

        bucket.objects().putAll(removed);
        IntStream.range(0, 3).forEach(round -> cluster.settle(Duration.ofMinutes(10)));
        assertThat(cluster.segments()).hasSize(3).doesNotContain(uploaded.get(2));
    }

    @Test
    void shouldUndoATrimWithTheSegmentsThatWereRepairedSince() {
        cluster.broker.alter(Map.of("local.retention.ms", "-1"));
        upload(50);
        cluster.log.trim(15);
        bucket.objects().remove(cluster.segments().get(3));
        cluster.broker.pressure = true;
        cluster.settle(Duration.ofMinutes(5));

        assertThat(cluster.readSince(0)).isEqualTo(50);
    }

    @Test
    void shouldNeitherHastenNorBlockDeletionsBecauseOfAWrongClock() {
        upload(20);
        cluster.log.trim(10);
        cluster.settle(Duration.ZERO);
        cluster.clockErrorMillis = Duration.ofDays(900).toMillis();
        upload(10);
        cluster.settle(Duration.ofHours(2));
        assertThat(cluster.segments()).hasSize(3);

        cluster.clockErrorMillis = 0;
        cluster.log.trim(30);
        IntStream.range(0, 3).forEach(day -> cluster.settle(DAY));
        assertThat(cluster.segments()).isEmpty();
    }

    @Test
    void shouldReportALostSegmentWithinADayAndWithFewRequests() {
        upload(1_000);
        int gets = bucket.requests(MemoryTierStore.Request.GET);
        cluster.settle(DAY);
        assertThat(cluster.sweeper.damage()).isEmpty();
        assertThat(bucket.requests(MemoryTierStore.Request.GET) - gets)
                .as("two for each of 25 pages")
                .isLessThan(55);

        String key = cluster.segments().get(41);
        byte[] content = bucket.objects().remove(key);
        cluster.settle(DAY);
        assertThat(cluster.sweeper.damage().values()).singleElement().asString().contains(key, "410 to 419");

        bucket.objects().put(key, content);
        cluster.settle(Duration.ofMinutes(5));
        assertThat(cluster.sweeper.damage()).isEmpty();
    }

    @Test
    void shouldUploadALostSegmentAgainAlthoughItsRecordsNeverLeaveTheDisk() {
        cluster.broker.alter(Map.of("local.retention.ms", "-1"));
        upload(50);
        bucket.objects().remove(cluster.segments().get(2));

        IntStream.range(0, 3).forEach(day -> cluster.settle(DAY));

        assertThat(cluster.readTier()).isEqualTo(50);
        assertThat(cluster.sweeper.damage()).isEmpty();
        assertThat(cluster.segments()).hasSize(5);
    }

    private void upload(int records) {
        cluster.log.append(records);
        cluster.settle(Duration.ZERO);
    }
}
