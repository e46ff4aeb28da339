package io.thalweg.broker.runtime.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.tier.AttachMarks;
import io.thalweg.broker.tier.MemoryTierStore;
import io.thalweg.broker.tier.TierReplay;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.TierSource;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A drill attaches the segments of a running cluster, which then trims or deletes the topic. The drill never loses a
 * record, and the original deletes the segments once the drill no longer needs them.
 */
final class AttachMarksSimulationTest {
    private static final int RECORDS = 8 * TieredBroker.SEGMENT_BATCHES;
    private static final String ALIAS = new UUID(9, 9).toString();
    private static final TierLocation ORIGIN = new TierLocation("/origin", "", "");

    private final TieredProcess original = cluster();
    private final TieredProcess drill = cluster();

    static LongStream seeds() {
        return LongStream.range(0, 12);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldKeepAttachedSegmentsExactlyAsLongAsTheyAreNeeded(long seed) {
        var random = new Random(seed);
        original.log.append(RECORDS);
        original.settle(Duration.ZERO);
        TieredBroker.Led restored = attach();
        original.log.append(30);
        original.settle(Duration.ZERO);
        if (seed % 2 == 0) {
            original.deleteTopic();
        } else {
            original.log.trim(RECORDS + 30);
        }
        original.settle(Duration.ofDays(random.nextInt(9)));
        assertThat(original.segments())
                .as("D3: exactly the attached segments stay")
                .hasSize(8);
        assertThat(original.sweeper.lastError()).contains("Topic restored", "attached/" + TieredProcess.TIER);
        long failures = original.sweeper.failures();
        original.settle(Duration.ZERO);
        assertThat(original.sweeper.failures()).as("the alert's counter").isGreaterThan(failures);

        boolean abandoned = seed % 3 == 0;
        for (int pass = 0; pass < (abandoned ? 1 : 400); pass++) {
            drill.step();
            random.ints(random.nextInt(4)).forEach(unused -> original.step());
            assertThat(new TierReplay(drill.broker.bucket, TieredProcess.TIER, restored.partition()).missing())
                    .isNull();
        }
        if (abandoned) {
            drill.broker.metadata.apply(new Command.DeleteTopic(restored.id().topic()));
        }
        drill.settle(Duration.ZERO);
        original.settle(Duration.ZERO);

        assertThat(original.segments()).isEmpty();
        assertThat(original.sweeper.lastError()).isEmpty();
        failures = original.sweeper.failures();
        original.settle(Duration.ZERO);
        assertThat(original.sweeper.failures()).isEqualTo(failures);
        assertThat(AttachMarks.list(original.broker.bucket, "attached/")).isEmpty();
    }

    private TieredBroker.Led attach() {
        Partition source = original.log.partition();
        String clusterId = drill.broker.metadata.image().clusterId().toString();
        String prefix = AttachMarks.prefix(TieredProcess.TIER, clusterId, "restored");
        original.broker.bucket.put(
                AttachMarks.key(prefix, source.uid(), source.tier().version()), new byte[0]);
        drill.broker.bucket.connect(ORIGIN, new Renamed(original.broker.bucket));
        return drill.broker.attach(TierSource.of(ORIGIN, UUID.fromString(ALIAS), List.of(source)));
    }

    private static TieredProcess cluster() {
        return TieredProcess.create(new MemoryTierStore(), TieredBroker.settings(null, Duration.ZERO));
    }

    /** All test clusters have one tier id, so the drill sees the original under another. */
    private static final class Renamed extends MemoryTierStore {
        private final MemoryTierStore real;

        Renamed(MemoryTierStore real) {
            this.real = real;
        }

        private static String actual(String key) {
            return key.replace(ALIAS, TieredProcess.TIER);
        }

        @Override
        public byte[] get(String key) {
            return real.get(actual(key));
        }

        @Override
        public byte[] get(String key, long position, int length) {
            return real.get(actual(key), position, length);
        }

        @Override
        public List<String> list(String prefix, String afterKey, int limit) {
            return real.list(actual(prefix), actual(afterKey), limit).stream()
                    .map(key -> key.replace(TieredProcess.TIER, ALIAS))
                    .toList();
        }

        @Override
        public void delete(String key) {
            real.delete(actual(key));
        }
    }
}
