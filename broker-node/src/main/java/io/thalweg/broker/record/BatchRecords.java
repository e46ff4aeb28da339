package io.thalweg.broker.record;

import io.thalweg.codec.compression.Codec;
import java.util.ArrayList;
import java.util.List;

/** Questions about all records of a batch of either encoding. {@link RecordWalk} tells their offsets, too. */
public final class BatchRecords {
    /** Bound on a record section after decompression that every reader keeps. */
    public static final int MAX_SECTION_BYTES = 64 << 20;

    /** Of a compressed batch, {@link #firstWithoutKey} unpacks at most that many times its length, and 1 MiB. */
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

    /**
     * The index of the first record without a key, or -1 if none is seen. It runs on threads of the network, so it
     * unpacks only the begin of a large compressed batch.
     */
    public static int firstWithoutKey(RecordBatch batch) {
        int maxBytes = batch.codecId() == Codec.NONE.id()
                ? MAX_SECTION_BYTES
                : (int) Math.min(KEY_CHECK_BYTES, (long) KEY_CHECK_GROWTH * batch.length());
        try (RecordWalk walk = RecordWalk.of(batch, maxBytes)) {
            for (int index = 0; walk.next(); index++) {
                if (!walk.hasKey()) {
                    return index;
                }
            }
            return -1;
        } catch (MalformedBatchException e) {
            return -1;
        }
    }
}
