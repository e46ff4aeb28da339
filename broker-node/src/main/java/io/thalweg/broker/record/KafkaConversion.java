package io.thalweg.broker.record;

import java.nio.ByteBuffer;
import java.util.function.Predicate;

/**
 * What a Kafka client gets of a stored batch that it cannot read as it is: uncompressed batches of Kafka's, whole, one
 * after the other. The records keep their offsets.
 *
 * @param batches in new memory; empty if the stored batch has no record from the wanted offset on
 * @param records how many they hold
 * @param nextOffset where to read on: the stored batch's end if nothing of it is left
 */
public record KafkaConversion(ByteBuffer batches, int records, long nextOffset) {
    /** No batch is larger, unless it has one record only. */
    static final int PIECE_BYTES = 1 << 20;

    /** A record grows by less than that many bytes, but for its headers. */
    private static final int RECORD_GROWTH_BYTES = 32;

    /**
     * Converts a stored batch of either encoding. Pure and thread-safe.
     *
     * @param fromOffset records below it are left out
     * @param maxBytes about as much is converted, and one record at least. What is left of a compressed batch has to be
     *     unpacked again by the next call, so give room.
     * @param omitted selects further records to leave out
     * @throws MalformedBatchException if the first wanted record cannot be read. If a later one cannot, the conversion
     *     ends before it.
     */
    public static KafkaConversion of(RecordBatch stored, long fromOffset, int maxBytes, Predicate<RecordWalk> omitted) {
        Pieces pieces = new Pieces(stored, Math.min(maxBytes, stored.length()));
        try (RecordWalk walk = RecordWalk.of(stored)) {
            while (walk.next()) {
                if (walk.offset() < fromOffset || omitted.test(walk)) {
                    continue;
                }
                if (pieces.records > 0 && pieces.sizeWith(walk) > maxBytes) {
                    return pieces.finish(walk.offset());
                }
                pieces.add(walk);
            }
            return pieces.finish(stored.nextOffset());
        } catch (MalformedBatchException e) {
            if (pieces.records == 0) {
                throw e;
            }
            return pieces.finish(pieces.lastOffset + 1);
        }
    }

    /** The batches that are done, and the open one behind them. */
    private static final class Pieces {
        private final RecordBatch stored;
        private final SectionWriter writer;
        private int records;
        private long lastOffset;

        // Of the open piece:
        private int start;
        private int count;
        private long baseOffset;
        private long baseTimeMillis;
        private long maxTimeMillis;

        Pieces(RecordBatch stored, int expectedBytes) {
            this.stored = stored;
            this.writer = new SectionWriter(Math.max(0, expectedBytes + expectedBytes / 16));
        }

        int sizeWith(RecordWalk walk) {
            return writer.size() + walk.recordBytes() + RECORD_GROWTH_BYTES;
        }

        void add(RecordWalk walk) {
            if (sizeWith(walk) - start > PIECE_BYTES) {
                closePiece();
            }
            if (count == 0) {
                start = writer.size();
                writer.zeros(KafkaHeader.BYTES);
                baseOffset = walk.offset();
                baseTimeMillis = walk.createTimeMillis();
                maxTimeMillis = baseTimeMillis;
            }
            lastOffset = walk.offset();
            maxTimeMillis = Math.max(maxTimeMillis, walk.createTimeMillis());
            writer.kafkaRecord(walk, (int) (lastOffset - baseOffset), walk.createTimeMillis() - baseTimeMillis);
            count++;
            records++;
        }

        KafkaConversion finish(long nextOffset) {
            closePiece();
            return new KafkaConversion(writer.from(0), records, nextOffset);
        }

        private void closePiece() {
            if (count == 0) {
                return;
            }
            KafkaHeader.writeAnonymous(
                    writer.from(start),
                    new KafkaHeader.Extent(baseOffset, lastOffset, count, baseTimeMillis, maxTimeMillis),
                    stored.leaderEpoch(),
                    stored.hasLogAppendTime());
            count = 0;
        }
    }
}
