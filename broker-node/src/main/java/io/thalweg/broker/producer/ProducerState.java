package io.thalweg.broker.producer;

import java.util.ArrayList;
import java.util.List;

/**
 * The committed state of one producer in one partition.
 *
 * @param epoch its newest epoch
 * @param batches its last batches of that epoch, oldest first, 1 to {@link #REMEMBERED}
 */
record ProducerState(int epoch, List<SequencedBatch> batches) {
    static final int REMEMBERED = 16;

    ProducerState {
        if (batches.isEmpty() || batches.size() > REMEMBERED) {
            throw new IllegalArgumentException(batches.size() + " remembered batches");
        }
        batches = List.copyOf(batches);
    }

    static ProducerState first(SequencedBatch batch) {
        return new ProducerState(batch.producerEpoch(), List.of(batch));
    }

    SequencedBatch last() {
        return batches.get(batches.size() - 1);
    }

    /**
     * The state after a committed batch; unchanged by one that it contains already. A batch that does not continue the
     * state begins a new one: the leader had expired the producer before this replica did.
     */
    ProducerState after(SequencedBatch batch) {
        if (batch.baseOffset() <= last().baseOffset()) {
            return this;
        }
        long expected = last().lastSequence() + 1;
        boolean continues =
                batch.firstSequence() == expected || batch.firstSequence() == expected % ProducerTable.KAFKA_SEQUENCES;
        if (batch.producerEpoch() != epoch || !continues) {
            return first(batch);
        }
        List<SequencedBatch> next = new ArrayList<>(batches);
        next.add(batch);
        return new ProducerState(epoch, next.subList(Math.max(0, next.size() - REMEMBERED), next.size()));
    }
}
