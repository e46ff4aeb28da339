package io.thalweg.broker.producer;

import io.thalweg.broker.record.RecordBatch;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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

    /** The rows for {@link ProducerTable#replace}. */
    public ProducerRows rows() {
        List<byte[]> rows = states.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(row -> ProducerRow.put(row.getKey(), row.getValue()).joined())
                .toList();
        return new ProducerRows(ProducerRows.FIRST, rows, ProducerRows.NO_MORE);
    }
}
