package io.thalweg.broker.tier;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.CompactionRecords;
import io.thalweg.broker.record.CopiedBatches;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.record.TransactionalBatches;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.TierSegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Reads a partition of a {@link Catalog} without a broker. Blocks, and throws {@link TierFailure}. For one thread. */
public final class TierReplay {

    private static final int READ_BYTES = 4 << 20;

    private final TierStore store;
    private final TierKeys keys;
    private final Partition partition;
    private final TierLog log;
    private final BatchSeed seed;
    private @Nullable ListedSegments listed;
    private @Nullable TierSegment segment;
    private List<TierBlock> blocks = List.of();

    public TierReplay(TierStore store, String tierId, Partition partition) {
        this.store = store;
        this.keys = new TierKeys(tierId);
        this.partition = partition;
        this.log = new TierLog(partition.tier(), new SegmentReader(store, keys, partition.uid()));
        UUID topic = partition.id().topic().value();
        this.seed = new BatchSeed(
                topic.getMostSignificantBits(),
                topic.getLeastSignificantBits(),
                partition.id().index());
    }

    /** Consecutive batches. Gaps replace aborted and withheld batches, and the others are not transactional. */
    public record Chunk(ByteBuffer batches, long nextOffset) {}

    /** The first offset that is not deleted. */
    public long startOffset() {
        return Math.max(partition.trimmedTo(), log.root().startOffset());
    }

    public long endOffset() {
        return Math.max(partition.trimmedTo(), log.root().endOffset());
    }

    public long bytes() {
        return log.root().bytes();
    }

    /** Reads some blocks with one request, beginning with the batch that contains an offset below the end. */
    public Chunk read(long offset) {
        String key = keys.segment(partition.uid(), open(offset));
        TierBlock first = new SegmentIndex(blocks).blockAt(offset);
        List<TierBlock> wanted = blocks.stream()
                .filter(block ->
                        block.position() >= first.position() && block.position() - first.position() < READ_BYTES)
                .toList();
        int length = wanted.stream().mapToInt(TierBlock::length).sum();
        ByteBuffer stored = ByteBuffer.wrap(store.get(key, first.position(), length));
        List<RecordBatch> visible = new ArrayList<>();
        for (TierBlock block : wanted) {
            int position = block.position() - first.position();
            if (stored.remaining() != length
                    || SegmentCodec.crc(stored.slice(position, block.length())) != block.crc()) {
                throw new TierFailure(TierFailure.Kind.CORRUPT, "The object " + key + " fails its checksum.");
            }
            int number = 0;
            for (RecordBatch batch : RecordBatches.of(stored.slice(position, block.length()))) {
                visible.add(block.isAborted(number++) || CompactionRecords.isWithheld(batch) ? gapFor(batch) : batch);
            }
        }
        visible.removeIf(batch -> batch.nextOffset() <= offset);
        return new Chunk(plain(visible), wanted.get(wanted.size() - 1).nextOffset());
    }

    /** Where reading can continue after damage: at the next segment that can be found. */
    public long offsetAfterDamage(long offset) {
        long next = endOffset();
        try {
            TierSegment first = requireNonNull(log.root().first());
            if (offset < first.nextOffset()) {
                return first.nextOffset();
            }
            List<TierDirectory.Page> pages =
                    log.directoryOf(requireNonNull(log.root().last()), offset).pages();
            next = pages.isEmpty() ? next : pages.get(0).last().nextOffset();
            return log.segmentAt(offset).nextOffset();
        } catch (TierFailure e) {
            if (!e.isDamage()) {
                throw e;
            }
            return listed == null ? next : Math.min(next, listed.baseOffsetAfter(offset));
        }
    }

    private TierSegment open(long offset) {
        if (segment == null || offset < segment.baseOffset() || offset >= segment.nextOffset()) {
            TierSegment found = find(offset);
            blocks = log.parts().index(found).blocks();
            segment = found;
        }
        return segment;
    }

    private TierSegment find(long offset) {
        try {
            return log.segmentAt(offset);
        } catch (TierFailure failure) {
            if (!failure.isDamage() || partition.recoveryEpoch() > 0) {
                throw failure;
            }
            if (listed == null) {
                listed = new ListedSegments(store, keys, partition);
            }
            TierSegment found = listed.at(offset);
            if (found == null) {
                throw failure;
            }
            return found;
        }
    }

    private RecordBatch gapFor(RecordBatch batch) {
        RecordBatch gap = CopiedBatches.abortedGap(batch.baseOffset(), batch.nextOffset(), seed);
        gap.stamp(batch.baseOffset(), batch.leaderEpoch(), 0);
        return gap;
    }

    private static ByteBuffer plain(List<RecordBatch> batches) {
        ByteBuffer result = ByteBuffer.allocate(
                batches.stream().mapToInt(RecordBatch::length).sum());
        for (RecordBatch batch : batches) {
            if (batch.isTransactional()) {
                TransactionalBatches.writePlain(batch, result);
            } else {
                result.put(batch.bytes());
            }
        }
        return result.flip();
    }
}
