package io.thalweg.cli.backup;

import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.tier.TierFailure;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * A byte range of a pack, with consecutive batches of one log, or with a part of the schema registry.
 *
 * @param pack the name of the pack
 * @param crc the CRC-32C of the range
 * @param from the first offset that the piece provides
 * @param to the offset after the last one
 * @param clipped whether the range may also have batches outside these offsets
 */
public record Piece(String pack, int position, int length, int crc, long from, long to, boolean clipped) {

    public static int checksum(byte[] bytes, int at, int length) {
        var crc = new CRC32C();
        crc.update(bytes, at, length);
        return (int) crc.getValue();
    }

    /** The same bytes, limited to a range of offsets that overlaps this piece. */
    public Piece within(long start, long end) {
        return start <= from && to <= end
                ? this
                : new Piece(pack, position, length, crc, Math.max(from, start), Math.min(to, end), true);
    }

    /**
     * Returns the content, without the batches outside the piece's offsets.
     *
     * @param at where the piece begins in the array
     * @throws TierFailure if the bytes are corrupt
     */
    public byte[] batches(byte[] bytes, int at) {
        if (bytes.length - at < length || checksum(bytes, at, length) != crc) {
            throw new TierFailure(TierFailure.Kind.CORRUPT, "the pack " + pack + " fails its checksum");
        }
        if (!clipped) {
            return Arrays.copyOfRange(bytes, at, at + length);
        }
        ByteBuffer kept = ByteBuffer.allocate(length);
        for (RecordBatch batch : RecordBatches.of(ByteBuffer.wrap(bytes).slice(at, length))) {
            if (batch.nextOffset() > from && batch.baseOffset() < to) {
                kept.put(batch.bytes());
            }
        }
        return Arrays.copyOf(kept.array(), kept.position());
    }
}
