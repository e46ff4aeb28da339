package io.thalweg.broker.runtime.tier;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.tier.MemoryTierStore.Request;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierReplay;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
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
    void shouldKeepTheLocalRecordsOfAnEmptiedBucketAndRecoverWithTheSuggestedTrim() {
        releaseTo(50);
        lose("0123456789");
        broker.pressure = true;
        broker.run(200);
        assertThat(log.storedStart).isEqualTo(50);
        assertThat(broker.pass.figures().lastError())
                .contains("is missing", "from offset 50")
                .doesNotContain("offset 100");

        log.trim(50);
        broker.run(200);

        assertOnlyInBucket(50, 100);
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
    void shouldRestoreEveryIntactSegmentWhicheverAreLost() {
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

    private List<Long> restorable() {
        String tierId = requireNonNull(broker.metadata.image().tiering()).id().toString();
        var replay = new TierReplay(broker.bucket, tierId, log.partition());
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
