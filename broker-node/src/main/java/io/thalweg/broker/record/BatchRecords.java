package io.thalweg.broker.record;

import io.thalweg.codec.compression.Codec;
import java.util.ArrayList;
import java.util.List;

/** Questions about all records of a batch of either encoding. {@link RecordWalk} tells their offsets, too. */
public final class BatchRecords {
    /** Bound on a record section after decompression that every reader keeps. */
    public static final int MAX_SECTION_BYTES = 64 << 20;

    /** Of a compressed batch, {@link #withoutKey} unpacks at most that many times its length, and 1 MiB. */
    private static final int KEY_CHECK_GROWTH = 64;

    private static final int KEY_CHECK_BYTES = 1 << 20;

    private BatchRecords() {}

    /**
     * Decompresses and decodes all records, each into memory of its own.
     *
     * @throws MalformedBatchException if the section is not what the header says
     */
    public static List<PlainRecord> decode(RecordBatch batch) {
        List<PlainRecord> records = new ArrayList<>();
        try (RecordWalk walk = RecordWalk.of(batch)) {
            while (walk.next()) {
                records.add(walk.toPlain());
            }
        }
        return records;
    }

    /** The index of the first record without a key, or -1 if {@link #withoutKey} finds none. */
    public static int firstWithoutKey(RecordBatch batch) {
        List<Integer> first = withoutKey(batch, 1);
        return first.isEmpty() ? -1 : first.get(0);
    }

    /**
     * Returns the indexes of up to {@code maxCount} records without a key. This runs on network threads, so it
     * decompresses only the beginning of a large batch.
     */
    public static List<Integer> withoutKey(RecordBatch batch, int maxCount) {
        int maxBytes = batch.codecId() == Codec.NONE.id()
                ? MAX_SECTION_BYTES
                : (int) Math.min(KEY_CHECK_BYTES, (long) KEY_CHECK_GROWTH * batch.length());
        List<Integer> indexes = new ArrayList<>();
        try (RecordWalk walk = RecordWalk.of(batch, maxBytes)) {
            for (int index = 0; indexes.size() < maxCount && walk.next(); index++) {
                if (!walk.hasKey()) {
                    indexes.add(index);
                }
            }
            return indexes;
        } catch (MalformedBatchException e) {
            return indexes;
        }
    }
}
