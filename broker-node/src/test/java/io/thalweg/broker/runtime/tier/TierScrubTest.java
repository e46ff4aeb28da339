package io.thalweg.broker.runtime.tier;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.tier.MemoryTierStore;
import io.thalweg.broker.tier.MemoryTierStore.Request;
import io.thalweg.broker.tier.TierFailure;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bucket has five segments of ten records, which no consumer reads. */
final class TierScrubTest {
    private static final Duration INTERVAL = Duration.ofMinutes(10);

    private boolean rejectsSegments;
    private final MemoryTierStore bucket = new MemoryTierStore() {
        @Override
        public void put(String key, Body body) {
            if (rejectsSegments && key.startsWith(TieredProcess.TIER)) {
                throw new TierFailure(TierFailure.Kind.UNAVAILABLE, "the bucket is full");
            }
            super.put(key, body);
        }
    };

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 4})
    void shouldReportACorruptBlockUntilTheObjectIsPutBack(int segment) {
        TieredProcess cluster = start(INTERVAL);
        String key = cluster.segments().get(segment);
        byte[] intact = corrupt(key);

        bucket.setDown(true);
        pass(cluster, 1);
        bucket.setDown(false);
        pass(cluster, 6);
        assertThat(cluster.sweeper.damage().values())
                .singleElement()
                .satisfies(damage -> assertThat(damage.problem()).contains(key, "is corrupt"));
        assertThat(cluster.error()).as("uploads").isEmpty();

        bucket.objects().put(key, intact);
        pass(cluster, 2);
        assertThat(cluster.sweeper.damage()).isEmpty();
    }

    /** The first segment is corrupt too, and only in the bucket. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepTheLocalCopyOfACorruptBlockAndUploadItAgain(boolean uploadsFail) {
        TieredProcess cluster = start(INTERVAL);
        String released = cluster.segments().getFirst();
        byte[] intact = corrupt(released);
        pass(cluster, 6);
        cluster.broker.alter(Map.of("local.retention.ms", "-1"));
        cluster.log.append(20);
        pass(cluster, 1);
        assertThat(cluster.log.storedStart).isEqualTo(50);
        corrupt(cluster.segments().get(5));
        rejectsSegments = uploadsFail;
        pass(cluster, 8);

        cluster.broker.alter(Map.of("local.retention.ms", "0"));
        pass(cluster, 1);
        assertThat(cluster.log.storedStart).isEqualTo(uploadsFail ? 50 : 70);
        rejectsSegments = false;
        pass(cluster, 2);

        assertThat(cluster.log.storedStart).isEqualTo(70);
        assertThat(cluster.sweeper.damage().values())
                .singleElement()
                .satisfies(damage -> assertThat(damage.problem()).contains(released));
        bucket.objects().put(released, intact);
        assertThat(cluster.readTier()).isEqualTo(70);
    }

    @Test
    void shouldForgetACorruptBlockThatIsTrimmed() {
        TieredProcess cluster = start(INTERVAL);
        corrupt(cluster.segments().get(0));
        pass(cluster, 6);
        assertThat(cluster.sweeper.damage()).hasSize(1);

        cluster.log.trim(9);
        pass(cluster, 6);

        assertThat(cluster.sweeper.damage()).isEmpty();
    }

    @Test
    void shouldReadOneSegmentInAnIntervalAndNoneIfDisabled() {
        int without = getsInAnHour(start(Duration.ZERO));
        bucket.objects().clear();

        // Ten blocks, the index, and at most two directories.
        assertThat(getsInAnHour(start(INTERVAL)) - without).isBetween(5 * 11, 6 * 13);
    }

    private int getsInAnHour(TieredProcess cluster) {
        int before = bucket.requests(Request.GET);
        IntStream.range(0, 15).forEach(round -> cluster.settle(Duration.ZERO));
        return bucket.requests(Request.GET) - before;
    }

    private TieredProcess start(Duration interval) {
        var cluster = TieredProcess.create(
                bucket, TieredBroker.settings(null, Duration.ZERO).withScrub(interval));
        cluster.log.append(50);
        cluster.settle(Duration.ZERO);
        assertThat(cluster.segments()).hasSize(5);
        return cluster;
    }

    /** Changes a byte of the fourth record, and returns the intact object. */
    private byte[] corrupt(String key) {
        byte[] intact = requireNonNull(bucket.objects().get(key));
        byte[] changed = intact.clone();
        changed[3 * TieredBroker.BATCH_BYTES + 20] ^= 1;
        bucket.objects().put(key, changed);
        return intact;
    }

    private static void pass(TieredProcess cluster, int intervals) {
        IntStream.range(0, intervals).forEach(round -> cluster.settle(INTERVAL));
    }
}
