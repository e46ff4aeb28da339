package io.thalweg.broker.runtime.tier;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.tier.AttachMarks;
import io.thalweg.broker.tier.BatchSource;
import io.thalweg.broker.tier.MemoryTierStore.Request;
import io.thalweg.broker.tier.MissingSegments;
import io.thalweg.broker.tier.SegmentLineage;
import io.thalweg.broker.tier.SegmentReader;
import io.thalweg.broker.tier.SegmentSizes;
import io.thalweg.broker.tier.SegmentWriter;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierGarbage;
import io.thalweg.broker.tier.TierKeys;
import io.thalweg.broker.tier.TierLog;
import io.thalweg.broker.tier.TierRepair;
import io.thalweg.broker.tier.TierReplay;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The bucket has ten segments of ten records, in pages of four, and the disk still has all of them. */
final class LostSegmentsTest {
    private static final long HOUR = 3_600_000;

    private final TieredBroker broker = new TieredBroker(1, Map.of());
    private final TieredBroker.Led log = broker.partitions.get(0);
    private final List<String> keys = new ArrayList<>();

    @BeforeEach
    void upload() {
        log.append(100);
        broker.run(10);
        keys.addAll(broker.bucket.objects().keySet());
        assertThat(keys).hasSize(10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "3", "9", "23", "89", "0123456789"})
    void shouldUploadLostSegmentsAgainBeforeReleasingThem(String segments) {
        lose(segments);
        broker.nowMillis += 7 * HOUR;

        broker.run(20);

        assertOnlyInBucket(0, 100);
        assertThat(broker.abandoned).as("a sweep of the replaced segments").isNotEmpty();
    }

    @Test
    void shouldReplaceATruncatedSegmentAndOnlyItsSuccessors() {
        broker.bucket.put(keys.get(7), Arrays.copyOf(broker.bucket.get(keys.get(7)), 100));
        int puts = broker.puts();
        broker.pressure = true;

        broker.run(20);

        assertOnlyInBucket(0, 100);
        assertThat(broker.puts() - puts).isEqualTo(3);
    }

    @Test
    void shouldContinueAfterTheReleasedSegmentsIfAnUploadMissesTheNewest() {
        releaseTo(50);
        lose("56789");
        log.append(10);

        broker.run(20);

        assertThat(restorable()).isEqualTo(offsets(0, 110));
        assertThat(log.storedStart).isEqualTo(50);
    }

    @Test
    void shouldUploadTheLocalRecordsAgainIntoAnEmptiedBucket() {
        releaseTo(50);
        lose("0123456789");
        broker.pressure = true;
        broker.run(20);
        assertThat(restorable()).isEqualTo(offsets(50, 100));

        log.trim(50);
        broker.run(200);

        assertOnlyInBucket(50, 100);
    }

    /** Another leader has released the records, so this one does not know the segment before its local log. */
    @ParameterizedTest
    @CsvSource({"50,89", "50,56789", "50,3456789", "50,4567", "50,0123456789", "100,89", "100,236789", "100,0123456789"
    })
    void shouldUploadAndRepairAfterAnyLossAndDeleteNothingThatIsPutBack(int localStart, String segments) {
        Map<String, byte[]> all = Map.copyOf(broker.bucket.objects());
        log.release(localStart);
        lose(segments);
        log.append(60);
        broker.pressure = true;

        broker.run(40);
        sweep();

        assertThat(readable())
                .isEqualTo(offsets(0, 160).stream()
                        .filter(offset -> offset >= localStart || !segments.contains("" + offset / 10))
                        .toList());
        broker.bucket.objects().putAll(all);
        sweep();
        assertThat(readable()).isEqualTo(offsets(0, 160));
        assertThat(log.root().bytes()).isEqualTo(160L * TieredBroker.BATCH_BYTES);
        assertOnlyInBucket(0, 160);
    }

    @Test
    void shouldExpireSegmentsBeforeInAndAfterAHole() {
        releaseTo(100);
        lose("56789");
        log.append(20);
        broker.run(10);

        assertThat(startAfterKeeping(90)).isEqualTo(30);
        assertThat(startAfterKeeping(50)).as("the start of the hole").isEqualTo(50);
        assertThat(startAfterKeeping(10)).isEqualTo(110);
        assertThat(broker.pass.figures()).isEqualTo(UploadFigures.NONE);
    }

    @Test
    void shouldDeleteWhatIsTrimmedBeforeAHoleAndNothingThatIsPutBackIntoIt() {
        Map<String, byte[]> all = Map.copyOf(broker.bucket.objects());
        var garbage = new TierGarbage(broker.bucket, tierKeys(), Map.of(), new AttachMarks().listing());
        releaseTo(100);
        lose("56789");
        log.trim(65);
        broker.run(200);
        long version = log.root().version();

        garbage.sweep(log.partition().uid(), log.root(), log.root(), "");
        broker.run(200);
        assertThat(broker.bucket.objects()).isEmpty();
        assertThat(log.root().version()).isEqualTo(version);

        log.append(20);
        broker.run(200);
        assertThat(restorable()).isEqualTo(offsets(100, 120));
        keys.subList(5, 10).forEach(key -> broker.bucket.put(key, requireNonNull(all.get(key))));
        TierGarbage.Progress page = garbage.sweep(log.partition().uid(), log.root(), log.root(), "");
        assertThat(new MissingSegments(
                                broker.bucket, tierKeys(), log.partition().uid(), log.root())
                        .lastIn("", page))
                .isNull();
        broker.run(200);
        assertThat(readable()).isEqualTo(offsets(60, 120));
    }

    @Test
    void shouldNameTheTrimThatDropsAHole() {
        releaseTo(100);
        lose("56789");
        log.trim(50);
        broker.run(200);
        assertThat(broker.pass.figures().lastError()).contains("trim the partition to offset 90");

        log.trim(90);
        broker.run(200);

        assertThat(log.root().startOffset()).isEqualTo(90);
    }

    @Test
    void shouldNotHideIntactSegmentsWithRandomNoncesByARepair() {
        log.append(100);
        TierRoot root = uploadElsewhere(log.root(), 200, new Random(2)::nextLong);
        loseFrom(root, 170);
        var repair = new TierRepair(root, 0, 150, null, Set.of());
        BatchSource local = BatchSource.of(log.log().store(), log.log().id());

        assertThatThrownBy(() -> repair.intactPart(reader().searching(), local, batch -> false))
                .isInstanceOf(TierFailure.class)
                .hasMessageContaining("is missing");
    }

    private long startAfterKeeping(int records) {
        broker.alter(Map.of("retention.bytes", "" + records * TieredBroker.BATCH_BYTES));
        broker.run(200);
        return log.root().startOffset();
    }

    /** Both sides of a fork have the same offsets and versions. One continues the run, and the other begins its own. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNeverFindTheSegmentsOfAnotherHistory(boolean asClone) {
        TierRoot snapshot = log.root();
        log.append(40);
        broker.run(10);
        TierRoot ofClone =
                uploadElsewhere(snapshot, 140, new SegmentLineage(new Random(2)::nextLong).after(snapshot.last()));
        Partition partition = asClone ? log.partition().tiered(ofClone, 0) : log.partition();

        loseFrom(partition.tier(), 100);

        assertThat(readable(partition.tier())).isEqualTo(offsets(0, 100));
        assertThat(restorable(partition)).isEqualTo(offsets(0, 100));
    }

    @Test
    void shouldRestoreSegmentsWithRandomNoncesUpToASecondHistory() {
        log.append(60);
        TierRoot shared = uploadElsewhere(log.root(), 120, new Random(2)::nextLong);
        Partition partition = log.partition().tiered(uploadElsewhere(shared, 160, new Random(3)::nextLong), 0);
        loseFrom(partition.tier(), 130);
        assertThat(restorable(partition)).isEqualTo(offsets(0, 130));

        uploadElsewhere(shared, 140, new Random(4)::nextLong);
        assertThat(restorable(partition)).isEqualTo(offsets(0, 120));
    }

    @Test
    void shouldSearchALongHistoryWithFewRequests() {
        log.append(12_000);
        broker.run(500);
        loseFrom(log.root(), 11_000);
        int requests = broker.bucket.requests();

        assertThat(new TierLog(log.root(), reader().searching()).segmentAt(55).baseOffset())
                .isEqualTo(50);

        assertThat(log.root().endOffset()).isEqualTo(12_100);
        assertThat(broker.bucket.requests() - requests).isLessThanOrEqualTo(13);
    }

    @Test
    void shouldKeepTheRestOfALostSegmentThatAnOlderBrokerHasPartlyReleased() {
        log.release(35);
        lose("3");
        broker.pressure = true;
        broker.run(200);
        assertThat(log.storedStart).isEqualTo(35);

        log.trim(35);
        broker.run(200);

        assertOnlyInBucket(35, 100);
    }

    @Test
    void shouldReleaseNothingWhileTheBucketIsDown() {
        broker.bucket.setDown(true);
        broker.pressure = true;
        int requests = broker.bucket.requests();
        broker.run(120);
        assertThat(log.storedStart).isZero();
        assertThat(broker.bucket.requests() - requests).isLessThan(15);
        assertThat(broker.pass.figures().failingMillis()).isGreaterThan(55_000);

        broker.bucket.setDown(false);
        broker.run(20);

        assertOnlyInBucket(0, 100);
        assertThat(broker.puts()).isEqualTo(10);
    }

    @Test
    void shouldNotReadMoreOftenIfRecordsAgeOneByOne() {
        int gets = broker.bucket.requests(Request.GET);

        for (int kept = 99; kept >= 0; kept--) {
            broker.alter(Map.of("local.retention.bytes", "" + kept * TieredBroker.BATCH_BYTES));
            broker.run(25);
        }

        assertThat(log.storedStart).isEqualTo(100);
        assertThat(broker.bucket.requests(Request.GET) - gets).isLessThanOrEqualTo(5 * keys.size());
    }

    @Test
    void shouldReadAndRestoreEveryIntactSegmentWhicheverAreLost() {
        Map<String, byte[]> all = Map.copyOf(broker.bucket.objects());
        for (int bits = 0; bits < 1 << keys.size(); bits += 3) {
            broker.bucket.objects().putAll(all);
            List<Long> intact = new ArrayList<>();
            for (int segment = 0; segment < keys.size(); segment++) {
                if ((bits >> segment & 1) == 1) {
                    lose("" + segment);
                } else {
                    intact.addAll(offsets(10 * segment, 10 * segment + 10));
                }
            }

            assertThat(readable()).isEqualTo(intact);
            assertThat(restorable()).isEqualTo(intact);
        }
    }

    /** Each digit is the number of a segment. */
    private void lose(String segments) {
        segments.chars().forEach(digit -> broker.bucket.delete(keys.get(digit - '0')));
    }

    private void releaseTo(long offset) {
        log.requestedStart = offset;
        broker.run(3);
        assertThat(log.storedStart).isEqualTo(offset);
    }

    private void assertOnlyInBucket(int from, int to) {
        assertThat(restorable()).isEqualTo(offsets(from, to));
        assertThat(log.root().records()).isEqualTo(to - from);
        assertThat(log.storedStart).isEqualTo(to);
        assertThat(broker.pass.figures()).isEqualTo(UploadFigures.NONE);
    }

    private TierKeys tierKeys() {
        return new TierKeys(
                requireNonNull(broker.metadata.image().tiering()).id().toString());
    }

    private SegmentReader reader() {
        return new SegmentReader(broker.bucket, tierKeys(), log.partition().uid());
    }

    private String keyOf(TierSegment segment) {
        return tierKeys().segment(log.partition().uid(), segment);
    }

    private void loseFrom(TierRoot root, long offset) {
        new TierLog(root, reader()).segmentsFrom(offset).forEach(segment -> broker.bucket.delete(keyOf(segment)));
    }

    /** Uploads as another process does, and commits nothing. */
    private TierRoot uploadElsewhere(TierRoot root, long end, LongSupplier nonces) {
        var sizes = new SegmentSizes(TieredBroker.BATCH_BYTES, 10 * TieredBroker.BATCH_BYTES, 4);
        var writer = new SegmentWriter(root, reader(), 0, sizes, nonces);
        for (long from = root.endOffset(); from < end; from += 10) {
            writer.add(BatchSource.of(log.log().store(), log.log().id()), batch -> false, from, end)
                    .send(broker.bucket, tierKeys(), log.partition().uid());
        }
        return writer.root(0);
    }

    /** Applies the deletion rule to every object, whereas a real sweep may end at a lost directory. */
    private void sweep() {
        var exact = new TierLog(log.root(), reader());
        broker.bucket.objects().keySet().removeIf(key -> {
            try {
                return !key.equals(keyOf(
                        exact.segmentAt(requireNonNull(tierKeys().parse(key)).baseOffset())));
            } catch (TierFailure undecided) {
                return false;
            }
        });
    }

    private List<Long> readable() {
        return readable(log.root());
    }

    /** The offsets for which a consumer finds an object. */
    private List<Long> readable(TierRoot root) {
        return new TierLog(root, reader().searching())
                .segmentsFrom(0).stream()
                        .filter(segment -> broker.bucket.objects().containsKey(keyOf(segment)))
                        .flatMap(segment -> LongStream.range(segment.baseOffset(), segment.nextOffset())
                                .boxed())
                        .toList();
    }

    private List<Long> restorable() {
        return restorable(log.partition());
    }

    private List<Long> restorable(Partition partition) {
        var replay = new TierReplay(broker.bucket, tierKeys().tierId(), partition);
        List<Long> found = new ArrayList<>();
        for (long offset = replay.startOffset(); offset < replay.endOffset(); ) {
            try {
                long next = replay.read(offset).nextOffset();
                LongStream.range(offset, next).forEach(found::add);
                offset = next;
            } catch (TierFailure damage) {
                offset = replay.offsetAfterDamage(offset);
            }
        }
        return found;
    }

    private static List<Long> offsets(int from, int to) {
        return LongStream.range(from, to).boxed().toList();
    }
}
