package io.thalweg.broker.tier;

import io.thalweg.broker.producer.RebuiltProducers;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The producers at the end of a segment. Each upload continues the table of the preceding segment, so a recovery finds
 * every recent producer in the last one. Not thread-safe.
 *
 * @param fromOffset the table covers the batches from here on; it restarts after a segment without a readable one
 */
public record SegmentProducers(long fromOffset, RebuiltProducers table) {
    /** Far above the clients' default delivery timeouts. Each segment repeats the table, so it must not only grow. */
    private static final long KEEP_MILLIS = TimeUnit.DAYS.toMillis(1);

    private static final int HEAD_BYTES = Integer.BYTES + Long.BYTES;

    /** Above the largest table. */
    static final int MAX_BYTES = 16 << 20;

    static SegmentProducers startingAt(long offset) {
        return new SegmentProducers(offset, new RebuiltProducers());
    }

    /** Expires idle producers, and encodes the others. The checksum ties the result to its segment. */
    byte[] finish(TierSegment segment) {
        table.expire(segment.times().minAppendMillis() - KEEP_MILLIS);
        return encode(SegmentCodec.entryCrc(segment));
    }

    /** Whether a producer may still retry a batch of this segment. */
    public static boolean mayBeRetried(TierSegment segment, long nowMillis) {
        return segment.times().maxAppendMillis() > nowMillis - KEEP_MILLIS;
    }

    /** Copies the table of a root's last segment into an object of its own, before that segment is dropped. Blocks. */
    public static void keep(TierRoot root, TierParts parts, TierStore store, String key) {
        SegmentProducers last = parts.producersAtEnd(root);
        if (last != null && !last.table().rows().rows().isEmpty()) {
            store.put(key, last.encode(Long.hashCode(root.endOffset())));
        }
    }

    /** @param owner distinguishes the checksum from that of the same table in another object */
    byte[] encode(int owner) {
        byte[] rows = table.encode();
        ByteBuffer out = ByteBuffer.allocate(HEAD_BYTES + rows.length)
                .putInt(0)
                .putLong(fromOffset)
                .put(rows);
        return out.putInt(0, SegmentCodec.crc(out.position(Integer.BYTES)) ^ owner)
                .array();
    }

    /** Null if the bytes fail their checksum. */
    static @Nullable SegmentProducers decode(ByteBuffer in, int owner) {
        return in.remaining() >= HEAD_BYTES && in.getInt() == (SegmentCodec.crc(in) ^ owner)
                ? new SegmentProducers(in.getLong(), RebuiltProducers.decode(in))
                : null;
    }
}
