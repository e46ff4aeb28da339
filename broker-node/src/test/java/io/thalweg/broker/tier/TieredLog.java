package io.thalweg.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** A log and its segments: two records per batch, two batches per block, three blocks per segment. */
final class TieredLog {

    static final int SEGMENT_OFFSETS = 12;
    static final int BATCH_BYTES =
            TestLog.created(new MemoryLogStore()).append(2).length();
    static final PartitionUid UID = new PartitionUid(1);
    static final TierKeys KEYS = new TierKeys("tier");
    static final Predicate<RecordBatch> ABORTED = batch -> batch.baseOffset() % 10 == 6;

    final MemoryTierStore bucket = new MemoryTierStore();
    final MemoryLogStore store = new MemoryLogStore();
    final TestLog local = TestLog.created(store);
    final BatchSource source = BatchSource.of(store, local.id());
    final SegmentReader reader = new SegmentReader(bucket, KEYS, UID);
    final TierGarbage garbage = new TierGarbage(bucket, KEYS, Map.of(), new AttachMarks().listing());
    TierRoot root = TierRoot.NONE;

    private final Random nonces = new Random(1);
    private final SegmentSizes sizes;

    TieredLog(int pageEntries) {
        sizes = new SegmentSizes(2 * BATCH_BYTES, 6 * BATCH_BYTES, pageEntries);
    }

    /** Appends and commits full segments. The time of each batch is 1,000 plus its offset. */
    void fill(int segments) {
        append(6 * segments, () -> 1_000 + local.end());
        root = upload();
    }

    void append(int batches, LongSupplier timeMillis) {
        for (int i = 0; i < batches; i++) {
            local.appendAt(2, timeMillis.getAsLong());
        }
    }

    SegmentWriter writer(long logStart) {
        return new SegmentWriter(root, reader, logStart, sizes, nonces::nextLong);
    }

    /** Uploads the rest of the log, and returns the root without committing it. */
    TierRoot upload() {
        SegmentWriter writer = writer(root.startOffset());
        long offset = root.endOffset();
        while (offset < local.end()) {
            SegmentUpload upload = writer.add(source, ABORTED, offset, local.end());
            send(upload);
            offset = upload.segment().nextOffset();
        }
        return writer.root(local.chain());
    }

    void send(SegmentUpload upload) {
        upload.send(bucket, KEYS, UID);
    }

    TierLog log() {
        return new TierLog(root, reader);
    }

    String keyAt(long offset) {
        return KEYS.segment(UID, log().segmentAt(offset));
    }

    List<String> referencedKeys() {
        return log().segmentsFrom(0).stream()
                .map(segment -> KEYS.segment(UID, segment))
                .toList();
    }

    void sweep(TierRoot by) {
        String afterKey = "";
        while (afterKey != null) {
            afterKey = garbage.sweep(UID, by, by, afterKey).afterKey();
        }
    }

    /** Compares every block, every aborted bit and the totals with the local log. */
    void verify() {
        long offset = root.startOffset();
        long records = 0;
        while (offset < root.endOffset()) {
            TierSegment segment = log().segmentAt(offset);
            TierBlock block = reader.index(segment).blockAt(offset);
            ByteBuffer bytes = reader.block(segment, block);
            assertThat(bytes)
                    .isEqualTo(store.read(local.id(), offset, block.nextOffset(), 1 << 20)
                            .batches());
            int number = 0;
            for (RecordBatch batch : RecordBatches.of(bytes)) {
                assertThat(block.isAborted(number++)).isEqualTo(ABORTED.test(batch));
                records += ABORTED.test(batch) ? 0 : 2;
            }
            offset = block.nextOffset();
        }
        assertThat(root.records()).isEqualTo(records);
        assertThat(root.bytes()).isEqualTo((offset - root.startOffset()) / 2 * BATCH_BYTES);
    }
}
