package io.thalweg.cli.mirror;

import io.thalweg.broker.record.MalformedBatchException;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.SchemaIds;
import io.thalweg.client.api.RetriableException;
import io.thalweg.client.api.copy.StoredBatch;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Holds back the batches of one log until the target has their schemas. At an id that the target lacks, the gate notes
 * the end of the source's log, and waits for a later sync. All records below that end then pass, so data that only
 * resembles ids costs latency but not throughput. For one thread at a time.
 */
final class SchemaGate {

    /** What all logs of a mirror share. */
    interface Registry {
        boolean mayLack(int id);

        boolean isQuorumLost();

        /** Returns the number of a sync that has not begun. */
        long nextSync();

        /** Returns whether this sync or a later one has completed. */
        boolean trySync(long number);
    }

    private final Registry registry;
    private final LongSupplier sourceEnd;
    private long coveredEnd;
    private long pendingEnd;
    private long pendingSync;

    SchemaGate(Registry registry, LongSupplier sourceEnd) {
        this.registry = registry;
        this.sourceEnd = sourceEnd;
    }

    /** Returns the first batches of a read, as far as they may be written now. */
    List<StoredBatch> admit(List<StoredBatch> batches) {
        List<StoredBatch> covered = covered(batches);
        if (batches.isEmpty() || !covered.isEmpty()) {
            return covered;
        }
        if (pendingEnd < batches.get(0).nextOffset()) {
            pendingEnd = Math.max(knownEnd(), batches.get(batches.size() - 1).nextOffset());
            pendingSync = registry.nextSync();
        }
        if (!registry.trySync(pendingSync)) {
            return List.of();
        }
        coveredEnd = pendingEnd;
        return covered(batches);
    }

    /** Without a metadata quorum, a leader serves records but not its end. Each read then needs its own sync. */
    private long knownEnd() {
        try {
            return registry.isQuorumLost() ? 0 : sourceEnd.getAsLong();
        } catch (RetriableException e) {
            return 0;
        }
    }

    private List<StoredBatch> covered(List<StoredBatch> batches) {
        return batches.stream().takeWhile(this::isCovered).toList();
    }

    private boolean isCovered(StoredBatch batch) {
        try {
            return batch.nextOffset() <= coveredEnd
                    || batch.control()
                    || !SchemaIds.anyMatch(RecordBatch.wrap(batch.bytes()), registry::mayLack);
        } catch (MalformedBatchException e) {
            return false;
        }
    }
}
