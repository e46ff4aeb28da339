package io.thalweg.broker.producer;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The committed state of one producer in one partition.
 *
 * @param epoch its newest epoch
 * @param batches its last batches of that epoch, oldest first, at most {@link #REMEMBERED}; none if the
 *     partition has only markers of it
 * @param ended its highest transaction marker
 */
record ProducerState(int epoch, List<SequencedBatch> batches, Ended ended) {
    static final int REMEMBERED = 16;

    /** A transaction number, and the append time of its marker. */
    record Ended(long number, long appendTimeMillis) {
        static final Ended NONE = new Ended(0, 0);
    }

    ProducerState {
        if ((batches.isEmpty() && ended.number() <= 0) || batches.size() > REMEMBERED) {
            throw new IllegalArgumentException(batches.size() + " remembered batches");
        }
        batches = RecentBatches.of(epoch, batches);
    }

    /** The batches in their stored form. */
    byte[] encodedBatches() {
        return RecentBatches.of(epoch, batches).encoded();
    }

    static ProducerState first(SequencedBatch batch) {
        return new ProducerState(batch.producerEpoch(), List.of(batch), Ended.NONE);
    }

    @Nullable
    SequencedBatch last() {
        return batches.isEmpty() ? null : batches.get(batches.size() - 1);
    }

    /** The offset after its last batch; 0 without one. */
    long end() {
        SequencedBatch last = last();
        return last == null ? 0 : last.nextOffset();
    }

    /** The append time of its newest batch or marker. */
    long lastAppendMillis() {
        SequencedBatch last = last();
        if (last == null) {
            return ended.appendTimeMillis();
        }
        return ended.number() > 0
                ? Math.max(last.appendTimeMillis(), ended.appendTimeMillis())
                : last.appendTimeMillis();
    }

    /** The state after a committed marker. */
    ProducerState after(Ended marker) {
        return marker.number() > ended.number() ? new ProducerState(epoch, batches, marker) : this;
    }

    /**
     * The state after a committed batch; unchanged by one that it contains already. A batch that does not continue the
     * state begins a new one: the leader had expired the producer before this replica did.
     */
    ProducerState after(SequencedBatch batch) {
        SequencedBatch last = last();
        if (last != null && batch.baseOffset() <= last.baseOffset()) {
            return this;
        }
        long expected = last == null ? 0 : last.lastSequence() + 1;
        boolean continues =
                batch.firstSequence() == expected || batch.firstSequence() == expected % ProducerTable.KAFKA_SEQUENCES;
        if (batch.producerEpoch() != epoch || !continues) {
            return new ProducerState(batch.producerEpoch(), List.of(batch), ended);
        }
        return new ProducerState(epoch, RecentBatches.of(epoch, batches).with(batch), ended);
    }
}
