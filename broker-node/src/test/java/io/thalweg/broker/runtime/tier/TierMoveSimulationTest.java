package io.thalweg.broker.runtime.tier;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.thalweg.broker.app.SurvivorPlan;
import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.tier.Catalog;
import io.thalweg.broker.tier.MemoryTierStore;
import io.thalweg.broker.tier.MoveMarks;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierReplay;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.TierLocation;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Moves a tier with the production uploads, catalogs, sweeps and metadata. */
final class TierMoveSimulationTest {
    private static final String TIER = TieredProcess.TIER;
    private static final TierLocation OLD = new TierLocation("/bucket", "", "");
    private static final TierLocation NEW = new TierLocation("s3://new", "http://127.0.0.1:9", "", "NEW_");

    private final Random random = new Random(0);
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.thalweg.broker.runtime.tier");
    private final Bucket old = new Bucket();
    private final Bucket next = new Bucket();
    private final Map<TierLocation, TierStore> buckets = new HashMap<>(Map.of(OLD, old, NEW, next));
    private final List<String> cuts = new ArrayList<>();
    private MovingCluster cluster =
            new MovingCluster(this::at, new TieredProcess.Snapshot(ClusterImage.empty(new UUID(1, 1)), 0, 0), 0);
    private boolean faults;
    private String unlisted = "";

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("thalweg.tiering.seeds", 10));
    }

    @BeforeEach
    void fill() {
        logger.setLevel(Level.ERROR);
        cluster.process.log.append(60);
        cluster.run(100);
    }

    @AfterEach
    void restoreLogging() {
        logger.setLevel(null);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldStayRestorableThroughMovesAndFaults(long seed) {
        random.setSeed(new SplittableRandom(seed).nextLong());
        for (int round = 0; round < 80; round++) {
            faults = true;
            disturb();
            cluster.process.log.append(random.nextInt(6));
            cluster.run(random.nextInt(12));
            faults = false;
            assertRestorable();
        }
        cluster.lagging = false;
        cluster.run(300);
        assertThat(cluster.tiering().move()).as(cluster.mover.status()).isNull();
        assertThat(cluster.process.log.root().endOffset()).isGreaterThanOrEqualTo(cluster.process.log.end() - 1);
        assertRestorable();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5, 15, 25, 40, 55, 90})
    void shouldStopACopyOfTheClusterFromAnyStepOfTheMove(int passes) {
        cluster.move(NEW);
        cluster.run(passes);
        MovingCluster copy = start(cluster.image());
        copy.process.deleteTopic();
        for (int pass = 0; pass < 400; pass++) {
            cluster.run(1);
            copy.run(1);
            assertThat(copy.process.catalogs.ownsTier()).isFalse();
        }
        assertMoved(60);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5, 15, 25, 40, 55, 90, 200})
    void shouldRecoverTheQuorumFromBeforeTheMove(int passes) {
        ClusterImage stored = cluster.image();
        cluster.move(NEW);
        cluster.run(passes);
        cluster.process.log.append(20);
        cluster.run(10);
        assertThat(cluster.process.log.root().endOffset()).isEqualTo(80);

        var disk = new SurvivorPlan.Disk(new BrokerId(1), 0, new MemoryLogStore(), List.of());
        var plan = new SurvivorPlan(stored, disk, Set.of(), EnabledTierStore.forRecovery(stored, this::at), 1);
        plan.takeBucket(cluster.process.broker.nowMillis);
        cluster = start(plan.image());
        cluster.move(NEW);
        cluster.run(400);

        assertMoved(80);
        assertThat(cluster.process.catalogs.ownsTier()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldOnlySwitchToAnotherEndpointOfTheSameBucket(boolean oldIsGone) {
        buckets.put(NEW, old);
        if (oldIsGone) {
            next.setDown(true);
            buckets.put(OLD, next);
            cluster = start(cluster.image());
        }
        old.written.clear();
        cluster.move(NEW);
        cluster.run(300);
        assertMoved(60);
        assertThat(old.written).noneMatch(key -> key.startsWith(TIER));
    }

    @Test
    void shouldNotTakeAPartialCopyForTheSameBucket() {
        next.objects().putAll(old.objects());
        next.objects().remove(secondSegment());
        old.setDown(true);
        cluster.move(NEW);
        cluster.run(300);
        assertThat(cluster.tiering().location()).isEqualTo(OLD);
        assertThat(cluster.mover.status()).contains("the bucket is down", secondSegment());

        old.setDown(false);
        cluster.run(300);
        assertMoved(60);
    }

    @Test
    void shouldWaitForASegmentThatListingsOmit() {
        unlisted = secondSegment();
        cluster.move(NEW);
        cluster.run(200);
        assertThat(cluster.tiering().location()).isEqualTo(OLD);
        assertThatThrownBy(new MoveMarks(next, TIER)::requireComplete).hasMessageContaining("use /bucket");

        unlisted = "";
        cluster.run(200);
        assertMoved(60);
    }

    @Test
    void shouldDeleteAMarkThatArrivesAfterTheMove() {
        cluster.move(NEW);
        Map<String, byte[]> marks = Map.copyOf(next.objects());
        cluster.run(200);
        next.objects().putAll(marks);
        cluster.run(40);
        assertMoved(60);
    }

    @Test
    void shouldNotSwitchToAPrefilledBucketDuringAnOutageOfTheOldOne() {
        next.objects().putAll(old.objects());
        old.put("segments/later", new byte[1]);
        cluster.move(NEW);
        cluster.run(4);
        old.setDown(true);
        cluster.run(100);
        assertThat(cluster.tiering().location()).isEqualTo(OLD);
    }

    @Test
    void shouldProtectTheNewLocationAfterTheOldOneWasEmptied() {
        cluster.run(40);
        cluster.move(NEW);
        ClusterImage outdated = cluster.image();
        cluster.run(200);
        assertThat(requireNonNull(requireNonNull(Catalog.newest(next, TIER))
                                .image()
                                .tiering())
                        .location())
                .isEqualTo(NEW);
        old.objects().clear();
        next.written.clear();
        assertThatThrownBy(() -> EnabledTierStore.forRecovery(outdated, this::at))
                .hasMessageContaining("/moved");

        old.put(Catalog.prefix(TIER) + "mounted", new byte[0]);
        start(outdated).run(400);
        assertThat(next.written).isEmpty();
    }

    @Test
    void shouldMoveATierThatHasLostASegment() {
        old.objects().remove(secondSegment());
        cluster.move(NEW);
        cluster.run(200);
        assertThat(cluster.tiering().location()).isEqualTo(NEW);
    }

    @Test
    void shouldCopyEachObjectOnceDespiteARestart() {
        byte[] large = new byte[3 * ((2 << 20) - 64)];
        random.nextBytes(large);
        old.objects()
                .putAll(Map.of("segments/large", large, "manifests/empty", new byte[0], "foreign/object", new byte[1]));
        IntStream.range(0, 2_100).forEach(i -> old.put("segments/" + i, new byte[1]));
        cluster.move(NEW);
        cluster.run(50);
        cluster.mover = cluster.pass(1, cluster::image);
        cluster.run(200);

        assertMoved(60);
        assertThat(next.written.stream()
                        .filter(key -> key.startsWith("segments/"))
                        .count())
                .isEqualTo(2_101);
        assertThat(Arrays.equals(next.get("segments/large"), large)).isTrue();
        assertThat(next.objects()).containsKey("manifests/empty").doesNotContainKey("foreign/object");
        assertThat(next.requests(MemoryTierStore.Request.LIST)).isLessThan(70);
        assertThat(new MoveMarks(old, TIER).movedTo()).isEqualTo(NEW);
    }

    private void disturb() {
        try {
            switch (random.nextInt(24)) {
                case 0, 1, 2, 3 -> beginMove();
                case 4 -> cluster.move(cluster.tiering().location());
                case 5 -> cluster.mover = cluster.pass(1, cluster::image);
                case 6, 7 -> cluster.lagging = random.nextInt(3) == 0;
                case 8, 9 ->
                    cluster.process.log.trim(
                            Math.max(0, cluster.process.log.root().endOffset() - 40));
                case 10 -> {
                    String key = "continuous/" + TIER + "/cuts/" + cuts.size();
                    cluster.store.put(key, new byte[1]);
                    cuts.add(key);
                }
                default -> {}
            }
        } catch (TierFailure e) {
            assertThat(e).hasMessage("injected");
        }
    }

    private void beginMove() {
        if (cluster.tiering().move() == null) {
            cluster.move(cluster.tiering().location().equals(OLD) ? NEW : OLD);
        }
    }

    /** The current location alone has everything, and any location either can be restored or says that it cannot. */
    private void assertRestorable() {
        TierStore current = at(cluster.tiering().location());
        read(current, cluster.process.log.partition());
        cuts.forEach(current::get);
        for (TierStore bucket : buckets.values()) {
            var marks = new MoveMarks(bucket, TIER);
            if (bucket.equals(current) || (marks.isComplete() && marks.hasCatalog())) {
                marks.requireComplete();
                requireNonNull(Catalog.newest(bucket, TIER))
                        .image()
                        .partitions()
                        .forEach(partition -> read(bucket, partition));
            }
        }
    }

    private void assertMoved(long records) {
        assertThat(cluster.tiering().move()).as(cluster.mover.status()).isNull();
        assertThat(cluster.tiering().location()).isEqualTo(NEW);
        assertThat(new MoveMarks(at(NEW), TIER).movedTo()).isNull();
        assertThat(new MoveMarks(at(NEW), TIER).isComplete()).isTrue();
        assertThat(read(at(NEW), cluster.process.log.partition())).isEqualTo(records);
    }

    private static long read(TierStore bucket, Partition partition) {
        var replay = new TierReplay(bucket, TIER, partition);
        long offset = replay.startOffset();
        while (offset < replay.endOffset()) {
            offset = replay.read(offset).nextOffset();
        }
        return offset - replay.startOffset();
    }

    private MovingCluster start(ClusterImage image) {
        TieredBroker.Led log = cluster.process.log;
        var started = new MovingCluster(this::at, new TieredProcess.Snapshot(image, log.storedStart, log.end()), 7);
        started.process.broker.nowMillis = cluster.process.broker.nowMillis;
        return started;
    }

    private String secondSegment() {
        return old.objects().keySet().stream()
                .filter(key -> key.startsWith(TIER))
                .toList()
                .get(1);
    }

    private TierStore at(TierLocation location) {
        return requireNonNull(buckets.get(location));
    }

    /** A write may fail before or after its effect, and an upload may be in flight during a whole move. */
    private final class Bucket extends MemoryTierStore {
        final List<String> written = new ArrayList<>();

        @Override
        public void put(String key, Body body) {
            mayFail();
            if (faults && cluster.isUploading() && key.startsWith(TIER) && random.nextInt(8) == 0) {
                beginMove();
                IntStream.range(0, random.nextInt(200)).forEach(pass -> cluster.runOthers());
            }
            super.put(key, body);
            written.add(key);
            mayFail();
        }

        @Override
        public List<String> list(String prefix, String afterKey, int limit) {
            mayFail();
            return super.list(prefix, afterKey, limit).stream()
                    .filter(key -> !key.equals(unlisted))
                    .toList();
        }

        private void mayFail() {
            if (faults && random.nextInt(40) == 0) {
                throw new TierFailure(TierFailure.Kind.UNAVAILABLE, "injected");
            }
        }
    }
}
