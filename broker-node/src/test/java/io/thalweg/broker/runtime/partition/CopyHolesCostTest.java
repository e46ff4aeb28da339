package io.thalweg.broker.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.thalweg.broker.compaction.LogLayout;
import io.thalweg.broker.compaction.LogicalLog;
import io.thalweg.broker.log.BatchOutline;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.CopiedBatches;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** A mirror of a transactional topic, whose batches are computed: 256 KiB with one record, then a gap, and so on. */
final class CopyHolesCostTest {

    private static final BatchSeed SEED = new BatchSeed(7, 7, 0);
    private static final long RECORDS_PER_GIB = 4_096;

    private final RecordBatch record = copiedRecord();
    private final CopyHoles holes = new CopyHoles(1);
    private long longGapAt = Long.MAX_VALUE / 2;
    private long longGapOffsets;
    private long reads;

    @SuppressWarnings("unchecked")
    private final LogStore store = (LogStore) Proxy.newProxyInstance(
            LogStore.class.getClassLoader(),
            new Class<?>[] {LogStore.class},
            (proxy, method, args) -> switch (method.getName()) {
                case "bytesBelow" -> recordsBelow((long) args[1]) * CopyHoles.SPAN_BYTES;
                case "read" -> read((long) args[1]);
                case "outline" -> outline((long) args[1], (long) args[2], (Predicate<BatchOutline>) args[3]);
                default -> throw new UnsupportedOperationException(method.getName());
            });

    @Test
    void shouldReadLittleMoreOfACopyThatIsAHundredTimesLarger() {
        long small = readsToCount(20 * RECORDS_PER_GIB);
        long large = readsToCount(2_000 * RECORDS_PER_GIB);

        assertThat(large).isLessThan(small * 11 / 10);
    }

    @Test
    void shouldCountTheRecordsAroundALongGap() {
        long records = 20 * RECORDS_PER_GIB;
        longGapAt = records;
        longGapOffsets = 1_000_000;
        long end = 2 * records + longGapOffsets;

        records(holes, 0, end);

        assertThat(records(holes, 0, end)).isCloseTo(records, withinPercentage(1));
    }

    @Test
    void shouldBoundTheCacheOfAGrowingCopy() throws ReflectiveOperationException {
        long end = 0;
        while (end < 2 * 5 * RECORDS_PER_GIB) {
            end += 64;
            assertThat(records(holes, end - 64, end)).isEqualTo(32);
        }
        reads = 0;

        assertThat(records(holes, 0, end)).isEqualTo(end / 2);
        assertThat(records(holes, 1_002, end)).isEqualTo(end / 2 - 501);
        assertThat(reads).isZero();
        Field spans = CopyHoles.class.getDeclaredField("spans");
        spans.setAccessible(true);
        assertThat((Map<?, ?>) spans.get(holes)).hasSizeLessThanOrEqualTo(256);
    }

    /** The first count reaches its limit, and the second finishes the scan. */
    private long readsToCount(long records) {
        var ofNewLeader = new CopyHoles(1);
        reads = 0;
        records(ofNewLeader, 0, 2 * records);
        assertThat(records(ofNewLeader, 0, 2 * records)).isCloseTo(records, withinPercentage(1));
        return reads;
    }

    private long records(CopyHoles cache, long from, long end) {
        var log = new LogicalLog(store, new LogId(1), new LogLayout(0, end, 0, null, end, 0));
        return end - from - cache.between(from, end, log, false, new EpochHistory(List.of()));
    }

    private long recordsBelow(long offset) {
        return (offset - Math.min(longGapOffsets, Math.max(0, offset - longGapAt)) + 1) / 2;
    }

    private BatchOutline batchAt(long offset) {
        if (offset >= longGapAt && offset < longGapAt + longGapOffsets) {
            return new BatchOutline(longGapAt, longGapAt + longGapOffsets, 0, 1, 0, false);
        }
        return offset % 2 == 0
                ? new BatchOutline(offset, offset + 1, CopyHoles.SPAN_BYTES, 1, 1, false)
                : new BatchOutline(offset, offset + 1, 0, 1, 0, false);
    }

    private long outline(long from, long end, Predicate<BatchOutline> visitor) {
        BatchOutline batch = batchAt(from);
        while (batch.nextOffset() <= end && visitor.test(batch)) {
            batch = batchAt(batch.nextOffset());
        }
        return batch.baseOffset();
    }

    private LogSlice read(long offset) {
        reads++;
        BatchOutline outline = batchAt(offset);
        RecordBatch batch =
                outline.length() == 0 ? CopiedBatches.gap(outline.baseOffset(), outline.nextOffset(), SEED) : record;
        batch.stamp(outline.baseOffset(), 1, 1);
        return new LogSlice(outline.baseOffset(), outline.nextOffset(), batch.bytes());
    }

    private static RecordBatch copiedRecord() {
        var builder = new BatchBuilder(SEED);
        builder.add(new byte[1], new byte[CopyHoles.SPAN_BYTES], 1);
        RecordBatch batch = builder.build();
        batch.stamp(0, 1, 1);
        return CopiedBatches.copy(batch, SEED);
    }
}
