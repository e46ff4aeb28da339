package io.thalweg.cli.backup;

import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.ErasureMarks;
import io.thalweg.broker.record.KafkaBatchBuilder;
import io.thalweg.broker.record.MalformedBatchException;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordWalk;
import io.thalweg.cli.copy.LogCut;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.StoredBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Removes from the batches of one log the records that precede a mark of their key. Thread-safe. */
final class ErasureFilter {
    /** A batch can grow when it is encoded again, and so exceed what a broker accepts or a reader unpacks. */
    private static final int PIECE_BYTES = 1 << 20;

    /** The epoch counts first, because a forced recovery uses offsets again. */
    private record Mark(long leaderEpoch, long offset) {
        boolean follows(long otherEpoch, long otherOffset) {
            return leaderEpoch == otherEpoch ? offset > otherOffset : leaderEpoch > otherEpoch;
        }

        Mark orLater(Mark other) {
            return other.follows(leaderEpoch, offset) ? other : this;
        }
    }

    private final BatchSeed seed;

    /** The newest mark of each key. */
    private final Map<ByteBuffer, Mark> marks = new ConcurrentHashMap<>();

    ErasureFilter(LogName log) {
        this.seed = new BatchSeed(
                log.topicId().getMostSignificantBits(),
                log.topicId().getLeastSignificantBits(),
                log.partition().partition());
    }

    /** Ignores a batch that is no mark. */
    void addMark(StoredBatch batch) {
        ByteBuffer key = RecordBatch.wrap(batch.bytes()).isErasure() ? ErasureMarks.keyOf(copy(batch)) : null;
        if (key != null) {
            marks.merge(key, new Mark(batch.leaderEpoch(), batch.offset()), Mark::orLater);
        }
    }

    Stream<ByteBuffer> keys() {
        return marks.keySet().stream();
    }

    /** Returns the batches without the erased records. The other records keep their offsets. */
    List<StoredBatch> filter(long logStart, List<StoredBatch> batches) {
        return marks.isEmpty()
                ? batches
                : batches.stream()
                        .flatMap(batch -> without(logStart, batch).stream())
                        .toList();
    }

    /** As in a broker, a mark stays, and so does a batch that cannot be decoded. */
    private List<StoredBatch> without(long logStart, StoredBatch stored) {
        if (stored.control() || RecordBatch.wrap(stored.bytes()).isErasure()) {
            return List.of(stored);
        }
        RecordBatch batch = copy(stored);
        List<KafkaBatchBuilder> pieces = new ArrayList<>();
        int kept = 0;
        try (RecordWalk walk = RecordWalk.of(batch)) {
            while (walk.next()) {
                // The target rejects a batch whose records are all below the log start.
                if (walk.offset() >= logStart && !isErased(walk, stored.leaderEpoch())) {
                    if (pieces.isEmpty() || pieces.getLast().sectionBytes() + walk.recordBytes() > PIECE_BYTES) {
                        pieces.add(KafkaBatchBuilder.inPlaceOf(batch, seed, walk.offset()));
                    }
                    pieces.getLast().add(walk);
                    kept++;
                }
            }
        } catch (MalformedBatchException e) {
            return List.of(stored);
        }
        if (kept == batch.recordCount()) {
            return List.of(stored);
        }
        if (kept == 0) {
            return List.of(LogCut.gap(stored.offset(), stored.nextOffset()));
        }
        RecordBatch last = pieces.removeLast().build(batch.lastOffset());
        return Stream.concat(pieces.stream().map(piece -> piece.build()), Stream.of(last))
                .map(ErasureFilter::stored)
                .toList();
    }

    private boolean isErased(RecordWalk walk, long leaderEpoch) {
        ByteBuffer key = walk.key();
        Mark mark = key == null ? null : marks.get(key);
        return mark != null && mark.follows(leaderEpoch, walk.offset());
    }

    static StoredBatch stored(RecordBatch batch) {
        return new StoredBatch(
                batch.baseOffset(),
                batch.nextOffset(),
                batch.recordCount(),
                batch.leaderEpoch(),
                batch.appendTimeMillis(),
                batch.isControl(),
                batch.isCopy() ? batch.baseSequence() : -1,
                batch.bytes());
    }

    static RecordBatch copy(StoredBatch batch) {
        return RecordBatch.wrap(
                ByteBuffer.allocate(batch.length()).put(batch.bytes()).flip());
    }
}
