package io.thalweg.broker.producer;

import io.thalweg.broker.record.RecordBatch;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Derives producer rows from the last batches of a log. Not thread-safe. */
public final class RebuiltProducers {
    static final int MAX_PRODUCERS = 10_000;

    /** The least recent producer first. */
    private final Map<Long, ProducerState> states = new LinkedHashMap<>();

    /** Takes the next batch. Its transaction, if it has one, must have ended, so that it is never retried. */
    public void add(RecordBatch batch) {
        long id = ProducerTable.rowOf(batch);
        ProducerState state = states.remove(id);
        if (id == RecordBatch.NO_PRODUCER || batch.isTransactional()) {
            return;
        }
        SequencedBatch sequenced = SequencedBatch.of(batch);
        states.put(id, state == null ? ProducerState.first(sequenced) : state.after(sequenced));
        if (states.size() > MAX_PRODUCERS) {
            states.remove(states.keySet().iterator().next());
        }
    }

    /** Forgets the producers whose last batch is older, except for the row of copied batches. */
    public void expire(long appendedBeforeMillis) {
        states.entrySet()
                .removeIf(row -> row.getKey() != ProducerTable.COPIER
                        && row.getValue().lastAppendMillis() < appendedBeforeMillis);
    }

    /** For each producer, least recent first: its id (8), a length (4) and its {@link ProducerRow#stored} value. */
    public byte[] encode() {
        var out = new ByteArrayOutputStream();
        states.forEach((id, state) -> {
            byte[] value = Objects.requireNonNull(ProducerRow.stored(id, state).value());
            out.writeBytes(ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                    .putLong(id)
                    .putInt(value.length)
                    .array());
            out.writeBytes(value);
        });
        return out.toByteArray();
    }

    /** Decodes bytes that have passed their checksum. */
    public static RebuiltProducers decode(ByteBuffer in) {
        var producers = new RebuiltProducers();
        while (in.hasRemaining()) {
            long id = in.getLong();
            byte[] value = new byte[in.getInt()];
            in.get(value);
            producers.states.put(id, ProducerRow.decodeStored(value));
        }
        return producers;
    }

    /** The rows for {@link ProducerTable#replace}. */
    public ProducerRows rows() {
        List<byte[]> rows = states.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(row -> ProducerRow.put(row.getKey(), row.getValue()).joined())
                .toList();
        return new ProducerRows(ProducerRows.FIRST, rows, ProducerRows.NO_MORE);
    }
}
