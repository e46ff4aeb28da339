package io.thalweg.broker.record;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** Control batches: messages of the brokers to each other inside the log. Layouts: docs/design/protocols.md. */
public final class ControlRecords {
    private static final short EPOCH_START = 1;
    private static final short PRODUCER_EXPIRY = 2;
    private static final short GAP = 3;
    private static final short TRANSACTION_MARKER = 4;
    private static final byte VERSION = 1;
    private static final int MARKER_VALUE_BYTES = 2 + 2 * Long.BYTES;

    /** A longer control batch is no marker, and need not be decoded to know that. */
    private static final int MAX_MARKER_BYTES = 512;

    private ControlRecords() {}

    /**
     * The first batch of a leader epoch.
     *
     * @param leader who leads
     * @param leaderBrokerEpoch the leader's broker epoch
     */
    public record EpochStart(int leader, long leaderBrokerEpoch) {}

    /**
     * All replicas forget, at this offset, producers whose last append is older.
     *
     * @param appendedBeforeMillis append time, milliseconds since the epoch
     */
    public record ProducerExpiry(long appendedBeforeMillis) {}

    /** An unstamped control batch with an {@link EpochStart}. */
    public static RecordBatch epochStart(BatchSeed seed, EpochStart content, long createTimeMillis) {
        ByteBuffer value = ByteBuffer.allocate(13)
                .put(VERSION)
                .putInt(content.leader())
                .putLong(content.leaderBrokerEpoch())
                .flip();
        return build(seed, EPOCH_START, value, createTimeMillis);
    }

    /** An unstamped control batch with a {@link ProducerExpiry}. */
    public static RecordBatch producerExpiry(BatchSeed seed, ProducerExpiry content, long createTimeMillis) {
        ByteBuffer value = ByteBuffer.allocate(9)
                .put(VERSION)
                .putLong(content.appendedBeforeMillis())
                .flip();
        return build(seed, PRODUCER_EXPIRY, value, createTimeMillis);
    }

    /** An unstamped control batch that ends a transaction. It has no create time, so searches by time pass it. */
    public static RecordBatch transactionMarker(BatchSeed seed, TransactionMarker marker) {
        ByteBuffer value = ByteBuffer.allocate(MARKER_VALUE_BYTES)
                .put(VERSION)
                .putLong(marker.producerId())
                .putLong(marker.number())
                .put((byte) (marker.committed() ? 1 : 0))
                .flip();
        return build(seed, TRANSACTION_MARKER, value, 0);
    }

    /** An unstamped control batch that says nothing. */
    static RecordBatch gap(BatchSeed seed) {
        return build(seed, GAP, ByteBuffer.wrap(new byte[] {VERSION}), 0);
    }

    /** The content of an EpochStart batch; empty for any other batch. */
    public static Optional<EpochStart> asEpochStart(RecordBatch batch) {
        return value(batch, EPOCH_START, 13).map(value -> new EpochStart(value.getInt(), value.getLong()));
    }

    /** The content of a ProducerExpiry batch; empty for any other batch. */
    public static Optional<ProducerExpiry> asProducerExpiry(RecordBatch batch) {
        return value(batch, PRODUCER_EXPIRY, 9).map(value -> new ProducerExpiry(value.getLong()));
    }

    /** The content of a transaction marker; empty for any other batch. */
    public static Optional<TransactionMarker> asTransactionMarker(RecordBatch batch) {
        if (batch.length() > MAX_MARKER_BYTES) {
            return Optional.empty();
        }
        return value(batch, TRANSACTION_MARKER, MARKER_VALUE_BYTES)
                .map(value -> new TransactionMarker(value.getLong(), value.getLong(), value.get() != 0));
    }

    private static RecordBatch build(BatchSeed seed, short type, ByteBuffer value, long createTimeMillis) {
        ByteBuffer key = ByteBuffer.allocate(Short.BYTES).putShort(type).flip();
        return new BatchBuilder(seed)
                .control()
                .add(new PlainRecord(key, value, List.of(), createTimeMillis))
                .build();
    }

    /** The value of the batch's record after its version byte, if the batch is of this type. */
    private static Optional<ByteBuffer> value(RecordBatch batch, short type, int minBytes) {
        if (!batch.isControl() || batch.isCopy()) {
            return Optional.empty();
        }
        PlainRecord only = BatchRecords.decode(batch).get(0);
        ByteBuffer key = only.key();
        ByteBuffer value = only.value();
        if (key == null || value == null || key.remaining() != Short.BYTES) {
            throw new MalformedBatchException("a control record without type or value");
        }
        if (key.getShort(key.position()) != type) {
            return Optional.empty();
        }
        if (value.remaining() < minBytes) {
            throw new MalformedBatchException("control record of type " + type + " is truncated");
        }
        ByteBuffer content = value.duplicate();
        content.get();
        return Optional.of(content);
    }
}
