package io.thalweg.broker.runtime.group;

import io.thalweg.metadata.model.PartitionId;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;

/** What the coordinator partitions of a broker share for transactions. Thread-safe. */
final class TransactionContext {
    final LongAdder committed = new LongAdder();
    final LongAdder aborted = new LongAdder();
    final LongAdder timedOut = new LongAdder();

    final BooleanSupplier storesTopics;

    private final AtomicLong connections = new AtomicLong();
    private final ToLongFunction<PartitionId> recoveryEpochs;
    private volatile TransactionPorts ports = TransactionPorts.NONE;

    /**
     * @param recoveryEpochs returns the epoch of a partition's last recovery, or 0
     * @param storesTopics whether the feature level permits the rows of {@link TransactionalTopics}
     */
    TransactionContext(ToLongFunction<PartitionId> recoveryEpochs, BooleanSupplier storesTopics) {
        this.storesTopics = storesTopics;
        this.recoveryEpochs = recoveryEpochs;
    }

    void connect(TransactionPorts connected) {
        ports = connected;
    }

    TransactionPorts ports() {
        return ports;
    }

    long nextConnection() {
        return connections.incrementAndGet();
    }

    long recoveryEpoch(PartitionId partition) {
        return recoveryEpochs.applyAsLong(partition);
    }
}
