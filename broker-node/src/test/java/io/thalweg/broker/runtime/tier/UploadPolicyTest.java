package io.thalweg.broker.runtime.tier;

import static io.thalweg.broker.runtime.tier.TieredBroker.BATCH_BYTES;
import static io.thalweg.broker.runtime.tier.TieredBroker.SEGMENT_BATCHES;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.tier.MemoryTierStore;
import io.thalweg.metadata.command.TierChange;
import io.thalweg.metadata.image.ClusterImage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Segments have ten batches, and there are two passes per second. */
final class UploadPolicyTest {
    private static final int TAIL_BATCHES = 20;

    @ParameterizedTest
    @ValueSource(ints = {2, 15, 100})
    void shouldUploadAtTheConfiguredRate(int batchesPerSecond) {
        TieredBroker broker = broker(4, batchesPerSecond, Map.of());
        broker.partitions.forEach(log -> log.append(20 * batchesPerSecond));

        for (int second = 1; second <= 40; second++) {
            broker.run(2);
            assertThat(broker.puts() * SEGMENT_BATCHES)
                    .isBetween((second - 1) * batchesPerSecond, (second + 2) * batchesPerSecond + SEGMENT_BATCHES);
        }
        assertThat(broker.pass.figures().failingMillis()).isZero();
        assertThat(broker.pass.pressureWarnings()).isEmpty();
    }

    @Test
    void shouldExpireSegmentsOfAPartitionWhoseUploadWaitsForTheRateLimit() {
        TieredBroker broker = broker(2, 2, Map.of());
        TieredBroker.Led small = broker.partitions.get(0);
        small.append(30);
        broker.run(40);
        broker.partitions.get(1).append(500);
        small.append(10);

        for (int start : new int[] {10, 20}) {
            small.trim(start);
            broker.run(40);
            assertThat(small.root().startOffset()).isEqualTo(start);
        }
        assertThat(small.root().endOffset()).isEqualTo(30);
    }

    @Test
    void shouldShareTheRateBetweenUploadsAndALongCopy() {
        TieredBroker broker = broker(1, 2, Map.of());
        broker.partitions.get(0).append(500);
        CompletableFuture<Void> turn = CompletableFuture.completedFuture(null);
        int copiedBatches = 0;
        for (int pass = 0; pass < 200; pass++) {
            if (turn.isDone()) {
                turn = broker.pass.turn(5L * BATCH_BYTES);
                copiedBatches += 5;
            }
            broker.run(1);
        }

        assertThat(broker.puts()).isBetween(9, 11);
        assertThat(copiedBatches).isBetween(90, 115);
    }

    @Test
    void shouldRepairAtTheConfiguredRate() {
        TieredBroker broker = broker(1, 2, Map.of());
        broker.partitions.get(0).append(100);
        broker.run(110);
        broker.bucket.objects().pollFirstEntry();
        broker.pressure = true;

        broker.run(40);
        assertThat(broker.puts() - 10).isBetween(3, 5);

        broker.run(80);
        assertThat(broker.partitions.get(0).storedStart).isEqualTo(100);
    }

    @Test
    void shouldKeepAnExcludedTopicOutOfTheBucketAndWarnOfItsDisk() {
        TieredBroker broker = broker(1, 0, Map.of());
        broker.partitions.get(0).append(50);
        broker.run(60);
        var uploaded = List.copyOf(broker.bucket.objects().keySet());

        broker.alter(Map.of("backup.enable", "false"));
        broker.partitions.get(0).append(50);
        broker.pressure = true;
        broker.run(60);

        assertThat(broker.bucket.objects().keySet()).isNotEmpty().containsExactlyElementsOf(uploaded);
        assertThat(broker.partitions.get(0).storedStart).isEqualTo(50);
        assertThat(broker.pass.pressureWarnings()).singleElement().asString().contains("backup.enable=false");
    }

    @Test
    void shouldWarnOfSettingsThatConflictWithDiskPressure() {
        TieredBroker broker = broker(1, 2, Map.of());
        broker.partitions.get(0).append(50);
        broker.pressure = true;
        broker.run(10);
        assertThat(broker.pass.pressureWarnings()).singleElement().asString().contains("tier.upload.bytes.per.second");

        broker.alter(Map.of("local.retention.ms", "-1"));
        broker.run(1);
        broker.pressure = false;
        broker.run(10);
        assertThat(broker.pass.pressureWarnings().get(0)).contains("partition orders/0: ", "local.retention.ms=-1");

        broker.nowMillis += PressureWarnings.SHOWN_MILLIS;
        broker.run(1);
        assertThat(broker.pass.pressureWarnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"-1", "3600000"})
    void shouldUploadOnlyTheLargestTailsEarlyAndOnlyForTheBackup(String retentionMillis) {
        int[] tails = {5, 9, 1, 7, 8, 6, 1, 1, 1};
        TieredBroker broker = broker(tails.length, 0, Map.of("retention.ms", retentionMillis));
        broker.partitions.forEach(log -> log.append(tails[log.id().index()]));
        broker.run(30);
        assertThat(broker.puts()).isZero();

        broker.metadata.apply(new TierChange.SetBackup(true).command());
        broker.run(30);

        assertThat(broker.partitions)
                .extracting(log -> (int) log.root().endOffset())
                .containsExactly(0, 9, 0, 0, 8, 0, 0, 0, 0);
        assertThat(broker.partitions).allMatch(log -> log.storedStart == 0);
    }

    @Test
    void shouldNotUploadSmallSegmentsInPlaceOfATailThatIsHeldBack() {
        TieredBroker broker = broker(2, 0, Map.of());
        broker.metadata.apply(new TierChange.SetBackup(true).command());
        broker.partitions.get(0).durableEnd = 0;
        broker.partitions.get(0).append(10 * TAIL_BATCHES);

        for (int pass = 0; pass < 55; pass++) {
            broker.partitions.get(1).append(1);
            broker.run(1);
        }

        assertThat(broker.puts()).isEqualTo(5);
    }

    private static TieredBroker broker(int partitions, long batchesPerSecond, Map<String, String> topic) {
        TierSettings settings = TieredBroker.settings(null, Duration.ZERO)
                .withLimits(batchesPerSecond * BATCH_BYTES, (long) TAIL_BATCHES * BATCH_BYTES);
        return new TieredBroker(
                partitions, topic, settings, new MemoryTierStore(), ClusterImage.empty(new UUID(1, 1)), 1);
    }
}
