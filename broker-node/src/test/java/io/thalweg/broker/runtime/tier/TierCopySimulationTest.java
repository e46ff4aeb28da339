package io.thalweg.broker.runtime.tier;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.thalweg.broker.tier.MemoryTierStore;
import io.thalweg.metadata.model.Endpoint;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.slf4j.LoggerFactory;

/** Seeded runs of clusters that share a bucket because they share a disk snapshot. The bucket has outages. */
final class TierCopySimulationTest {
    private static final Duration DELAY = Duration.ofMinutes(10);

    private final MemoryTierStore bucket = new MemoryTierStore();
    private final Random random = new Random();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.thalweg.broker.runtime.tier");
    private TieredProcess original = TieredProcess.create(bucket, TieredBroker.settings(null, DELAY));
    private TieredProcess.Snapshot snapshot = original.snapshot();

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("thalweg.tiering.seeds", 10));
    }

    @AfterEach
    void restoreLogging() {
        logger.setLevel(null);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldKeepACopyFromChangingTheBucketOfARunningOriginal(long seed) {
        takeSnapshot(seed);
        run(random.nextInt(2) * random.nextInt(200), original);
        TieredProcess copy = startCopy();

        for (int pass = 0; pass < 2_000; pass++) {
            run(1, original);
            int changes = changes();
            copy.step();
            assertThat(changes()).isEqualTo(changes);
        }
        rest(original, copy);

        assertThat(copy.error()).contains("disk snapshots");
        assertThat(copy.log.storedStart).isEqualTo(snapshot.storedStart());
        assertOwns(original);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldDeleteNothingUntilAnOperatorDecidesBetweenTwoNewProcesses(long seed) {
        takeSnapshot(seed);
        TieredProcess copy = startCopy();
        original = original.start(snapshot, 2);
        run(random.nextInt(300), random.nextBoolean() ? original : copy);
        original.broker.nowMillis = Math.max(original.broker.nowMillis, copy.broker.nowMillis);
        copy.broker.nowMillis = original.broker.nowMillis;

        run(2_000, original, copy);
        rest(original, copy);

        assertThat(original.catalogs.ownsTier()).isNotEqualTo(copy.catalogs.ownsTier());
        assertThat(original.readTier()).isGreaterThanOrEqualTo(original.log.storedStart);
        if (copy.catalogs.ownsTier()) {
            claim();
            rest(original, copy);
            assertThat(original.catalogs.ownsTier()).as("while the copy runs").isFalse();
        } else {
            bucket.delete(lastWord(original.catalogs.pruneError()));
        }
        rest(original);

        TieredProcess returned = original.start(copy.snapshot(), 3);
        rest(returned);
        original.broker.nowMillis = returned.broker.nowMillis;
        rest(original, returned);
        assertThat(returned.catalogs.ownsTier()).isFalse();
        bucket.objects().keySet().removeIf(key -> key.contains("dispute-"));
        assertOwns(original);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldKeepTheOlderSegmentsIfOnlyTheVotersAreRolledBack(long seed) {
        takeSnapshot(seed);
        long tierEnd = original.log.root().endOffset();
        original.log.append(30);
        rest(original);
        List<String> uploaded = original.segments();
        long storedStart = original.log.storedStart;

        original = original.start(new TieredProcess.Snapshot(snapshot.image(), storedStart, original.log.end()), 2);
        run(500, original);
        rest(original);
        assertThat(original.segments()).isEqualTo(uploaded);

        claim();
        rest(original);
        assertThat(original.readTier()).isEqualTo(tierEnd);
        assertThat(original.error()).contains("rolled back", "beyond offset " + storedStart);

        original.log.append(11);
        original.log.trim(storedStart + 1);
        rest(original);
        assertThat(original.readTier()).isGreaterThanOrEqualTo(10);
        assertThat(original.error()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldKeepACopyAtOtherAddressesFromChangingTheBucketOfAStoppedOriginal(long seed) {
        takeSnapshot(seed);
        TieredProcess copy = startCopy();
        copy.broker.moveTo(new Endpoint("staging", 7401));
        int changes = changes();

        run(300, copy);
        rest(copy);

        assertThat(changes()).isEqualTo(changes);
        assertThat(copy.error()).contains("other addresses");
        original = original.start(snapshot, 2);
        rest(original);
        assertOwns(original);
    }

    @Test
    void shouldLetAMovedClusterClaimItsTierOnce() {
        takeSnapshot(1);
        original = original.start(snapshot, 2);
        original.broker.moveTo(new Endpoint("new", 7401));
        rest(original);

        claim();
        rest(original);
        assertThat(original.catalogs.ownsTier()).isTrue();

        original = original.start(original.snapshot(), 3);
        original.broker.moveTo(new Endpoint("new", 7401));
        rest(original);
        assertOwns(original);
    }

    private void takeSnapshot(long seed) {
        logger.setLevel(Level.ERROR);
        random.setSeed(new SplittableRandom(seed).nextLong());
        original.log.append(30);
        original.settle(Duration.ZERO);
        run(random.nextInt(300), original);
        snapshot = original.snapshot();
    }

    private TieredProcess startCopy() {
        TieredProcess copy = original.start(snapshot, 1);
        switch (random.nextInt(4)) {
            case 0 -> copy.deleteTopic();
            case 1 -> copy.log.trim(25);
            case 2 -> copy.broker.alter(Map.of("retention.ms", "1000"));
            default -> copy.log.append(50);
        }
        return copy;
    }

    /** The cluster has uploaded all its records, and can delete them. */
    private void assertOwns(TieredProcess cluster) {
        assertThat(cluster.readTier()).isGreaterThanOrEqualTo(cluster.log.end() - 1);
        cluster.deleteTopic();
        rest(cluster);
        assertThat(cluster.segments()).isEmpty();
    }

    private void claim() {
        bucket.put(lastWord(original.error()), new byte[0]);
    }

    private static String lastWord(String message) {
        assertThat(message).contains(TieredProcess.TIER);
        return message.substring(message.lastIndexOf(' ') + 1);
    }

    private int changes() {
        return bucket.requests(MemoryTierStore.Request.PUT) + bucket.requests(MemoryTierStore.Request.DELETE);
    }

    private void run(int passes, TieredProcess... clusters) {
        for (int pass = 0; pass < passes; pass++) {
            if (random.nextInt(40) == 0) {
                bucket.setDown(random.nextInt(5) == 0);
            }
            for (TieredProcess cluster : clusters) {
                cluster.log.append(random.nextInt(100) == 0 ? 5 : 0);
                cluster.step();
            }
        }
    }

    private void rest(TieredProcess... clusters) {
        bucket.setDown(false);
        for (int pass = 0; pass < 1_000; pass++) {
            for (TieredProcess cluster : clusters) {
                cluster.broker.nowMillis += 1_000;
                cluster.step();
            }
        }
    }
}
