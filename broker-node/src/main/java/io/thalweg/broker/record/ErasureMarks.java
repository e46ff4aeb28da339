package io.thalweg.broker.record;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The batches that erase a key. A <i>mark</i> has one tombstone, and a flag in its header. Consumers ignore the flag,
 * copies keep it, and no producer can set it. Layout: docs/design/protocols.md#batch-format.
 */
public final class ErasureMarks {
    /** In a mark: the marks of the same erasure in other partitions, as "partition:offset", separated by commas. */
    public static final String OTHERS_HEADER = "thalweg.erasure.marks";

    private static final String KEY_HEADER = "thalweg.erasure.key";

    private ErasureMarks() {}

    /**
     * The mark for a partition that had the key before. Its record has the key in a header: a tombstone there
     * could reach a consumer after a newer value from the key's present partition.
     */
    public static RecordBatch inherited(ByteBuffer key, BatchSeed seed, long createTimeMillis) {
        var record = new PlainRecord(null, null, List.of(new RecordHeader(KEY_HEADER, key)), createTimeMillis);
        return mark(new BatchBuilder(seed).add(record).build(), seed, (byte)
                (BatchHeader.ERASURE_FLAG | BatchHeader.INHERITED_FLAG));
    }

    /** The offsets in the {@link #OTHERS_HEADER} of a mark, by partition; empty without one. */
    public static Map<Integer, Long> othersOf(RecordBatch batch) {
        PlainRecord record = recordOf(batch);
        ByteBuffer offsets = record == null ? null : header(record, OTHERS_HEADER);
        return offsets == null
                ? Map.of()
                : Stream.of(StandardCharsets.UTF_8
                                .decode(offsets.duplicate())
                                .toString()
                                .split(",", -1))
                        .map(mark -> mark.split(":", -1))
                        .collect(Collectors.toMap(mark -> Integer.valueOf(mark[0]), mark -> Long.valueOf(mark[1])));
    }

    private static @Nullable ByteBuffer header(PlainRecord record, String name) {
        return record.headers().stream()
                .filter(header -> header.name().equals(name))
                .findFirst()
                .map(RecordHeader::value)
                .orElse(null);
    }

    /** Turns an unstamped batch of one tombstone into a mark, in place. */
    public static RecordBatch mark(RecordBatch tombstone, BatchSeed seed) {
        return mark(tombstone, seed, BatchHeader.ERASURE_FLAG);
    }

    private static RecordBatch mark(RecordBatch tombstone, BatchSeed seed, byte flags) {
        ByteBuffer bytes = tombstone.bytes().slice();
        bytes.put(BatchHeader.FLAGS_OFFSET, flags);
        RecordBatch mark = RecordBatch.wrap(bytes);
        bytes.putInt(BatchHeader.CRC_OFFSET, mark.computeCrc(seed));
        return mark;
    }

    /** The erased key; null unless the batch is a well-formed mark. */
    public static @Nullable ByteBuffer keyOf(RecordBatch batch) {
        PlainRecord record = recordOf(batch);
        return record == null ? null : record.key() != null ? record.key() : header(record, KEY_HEADER);
    }

    private static @Nullable PlainRecord recordOf(RecordBatch batch) {
        if (!batch.isErasure() || batch.lastOffsetDelta() != 0) {
            return null;
        }
        try (RecordWalk walk = RecordWalk.of(batch)) {
            return walk.next() && !walk.hasValue() ? walk.toPlain() : null;
        } catch (MalformedBatchException e) {
            return null;
        }
    }
}
