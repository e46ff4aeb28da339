package io.thalweg.broker.producer;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A row of the stored producer table. Key: producer id (8). Value, big-endian: format (1) = 1, epoch (4), number of
 * batches (1), then per batch first sequence (8), last minus first sequence (4), base offset (8), leader epoch (8),
 * append time (8), oldest first. A producer with transactions has format 2: each batch ends with its transaction number
 * (8), and the row with the highest ended number (8) and the append time of that marker (8).
 *
 * <p>Replicas exchange these two formats, and older versions stored them. Since data directory format 5, the store
 * gets format (1) = 3, epoch (4), the ended number (8) and its time (8), and then the {@link RecentBatches}.
 *
 * <p>The arrays are handed out as they are and must not be changed.
 */
public final class ProducerRow {
    private static final byte FORMAT = 1;
    private static final byte TRANSACTIONAL_FORMAT = 2;
    private static final byte STORED_FORMAT = 3;
    private static final int STORED_HEAD_BYTES = 21;
    private static final int HEAD_BYTES = 6;
    private static final int BATCH_BYTES = 36;

    private final byte table;
    private final byte[] key;
    private final byte @Nullable [] value;

    ProducerRow(byte[] key, byte @Nullable [] value) {
        this(ProducerTable.STORE_TABLE, key, value);
    }

    private ProducerRow(byte table, byte[] key, byte @Nullable [] value) {
        this.table = table;
        this.key = key;
        this.value = value;
    }

    /** The number of the row's derived table. */
    public byte table() {
        return table;
    }

    /** Whether this stands for the removal of every row of the table. */
    public boolean removesAll() {
        return key.length == 0;
    }

    static ProducerRow removeAll(byte table) {
        return new ProducerRow(table, new byte[0], null);
    }

    ProducerRow in(byte otherTable) {
        return new ProducerRow(otherTable, key, value);
    }

    public byte[] key() {
        return key;
    }

    /** Null if the row is to be removed. */
    public byte @Nullable [] value() {
        return value;
    }

    /** The row for the store. */
    static ProducerRow stored(long producerId, ProducerState state) {
        byte[] batches = state.encodedBatches();
        ByteBuffer value = ByteBuffer.allocate(STORED_HEAD_BYTES + batches.length)
                .put(STORED_FORMAT)
                .putInt(state.epoch())
                .putLong(state.ended().number())
                .putLong(state.ended().appendTimeMillis())
                .put(batches);
        return new ProducerRow(key(producerId), value.array());
    }

    /** Decodes a stored value of any format. */
    static ProducerState decodeStored(byte[] value) {
        ByteBuffer row = ByteBuffer.wrap(value);
        if (row.get() != STORED_FORMAT) {
            return decodeValue(row.rewind());
        }
        int epoch = row.getInt();
        ProducerState.Ended ended = new ProducerState.Ended(row.getLong(), row.getLong());
        byte[] batches = Arrays.copyOfRange(value, STORED_HEAD_BYTES, value.length);
        return new ProducerState(epoch, RecentBatches.decode(epoch, batches), ended);
    }

    /** The row for another replica. */
    static ProducerRow put(long producerId, ProducerState state) {
        ProducerState.Ended ended = state.ended();
        boolean transactional =
                ended.number() > 0 || state.batches().stream().anyMatch(batch -> batch.transactionNumber() != 0);
        int count = state.batches().size();
        ByteBuffer value = ByteBuffer.allocate(HEAD_BYTES + bodyBytes(count, transactional));
        value.put(transactional ? TRANSACTIONAL_FORMAT : FORMAT)
                .putInt(state.epoch())
                .put((byte) count);
        for (SequencedBatch batch : state.batches()) {
            value.putLong(batch.firstSequence())
                    .putInt((int) (batch.lastSequence() - batch.firstSequence()))
                    .putLong(batch.baseOffset())
                    .putLong(batch.leaderEpoch())
                    .putLong(batch.appendTimeMillis());
            if (transactional) {
                value.putLong(batch.transactionNumber());
            }
        }
        if (transactional) {
            value.putLong(ended.number()).putLong(ended.appendTimeMillis());
        }
        return new ProducerRow(key(producerId), value.array());
    }

    private static int bodyBytes(int batches, boolean transactional) {
        return batches * BATCH_BYTES + (transactional ? (batches + 2) * Long.BYTES : 0);
    }

    static ProducerRow remove(long producerId) {
        return new ProducerRow(key(producerId), null);
    }

    /** The row as one array, to travel in a message: key, then value. */
    byte[] joined() {
        byte[] content = value == null ? new byte[0] : value;
        return ByteBuffer.allocate(key.length + content.length)
                .put(key)
                .put(content)
                .array();
    }

    /** The producer id and its state; throws {@code IllegalArgumentException} if the bytes are no row. */
    static Map.Entry<Long, ProducerState> decode(ByteBuffer joined) {
        if (joined.remaining() < Long.BYTES + HEAD_BYTES) {
            throw new IllegalArgumentException("a producer row of " + joined.remaining() + " bytes");
        }
        return Map.entry(joined.getLong(), decodeValue(joined));
    }

    /** As {@link #decode}, for the part after the key. */
    private static ProducerState decodeValue(ByteBuffer joined) {
        byte format = joined.get();
        int epoch = joined.getInt();
        int count = joined.get();
        boolean transactional = format == TRANSACTIONAL_FORMAT;
        if ((format != FORMAT && !transactional)
                || count < 0
                || joined.remaining() != bodyBytes(count, transactional)) {
            throw new IllegalArgumentException("producer row of format " + format + " with " + count + " batches and "
                    + joined.remaining() + " bytes");
        }
        List<SequencedBatch> batches = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            long first = joined.getLong();
            int more = joined.getInt();
            long last = first + more;
            if (epoch < 0 || first < 0 || more < 0 || last < 0) {
                throw new IllegalArgumentException(
                        "producer row of epoch " + epoch + " with sequences from " + first + " and " + more + " more");
            }
            batches.add(new SequencedBatch(
                    epoch,
                    first,
                    last,
                    joined.getLong(),
                    joined.getLong(),
                    joined.getLong(),
                    transactional ? joined.getLong() : 0));
        }
        ProducerState.Ended ended =
                transactional ? new ProducerState.Ended(joined.getLong(), joined.getLong()) : ProducerState.Ended.NONE;
        return new ProducerState(epoch, batches, ended);
    }

    static byte[] key(long producerId) {
        return ByteBuffer.allocate(Long.BYTES).putLong(producerId).array();
    }

    @Override
    public String toString() {
        return (key.length == Long.BYTES
                        ? "row of producer " + ByteBuffer.wrap(key).getLong()
                        : "table " + table) + ", " + (value == null ? "removed" : value.length + " bytes");
    }
}
