package io.thalweg.client.internal.runtime.produce;

import io.thalweg.client.internal.routing.PartitionRoute;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Chooses the partitions of one topic for {@link io.thalweg.client.api.producer.Keyless#ADAPTIVE}. Partitions take
 * turns, and each turn is a run of records. The caller also ends a run when its batch is full or sent.
 *
 * <p>A run is limited to an eighth of a partition's share of the recent records. It is therefore one record under light
 * load, and a full batch under heavy load. The limit changes only between rounds, so that all partitions get the same.
 *
 * <p>Thread-safe; takes no lock within a run. Concurrent sends may make a run slightly longer or shorter.
 */
final class KeylessTurns {
    /** The result of {@link #continueRun} if the run has ended. */
    static final int NONE = -1;

    private static final int RUNS_PER_SHARE = 8;

    /** A share is never divided among more partitions, or a wide topic would get small batches under any load. */
    private static final int MAX_SHARES = 64;

    /** The records of the current and the previous period are recent. */
    private static final long PERIOD_NANOS = 1_000_000_000;

    /** A turn that takes this long contains a pause, after which no record counts as recent. */
    private static final long PAUSE_NANOS = 100_000_000;

    private static final int PARTITIONS_COMPARED = 16;

    /** Exceeds any backlog, so that a partition without a leader is the last choice. */
    private static final int LEADERLESS = 1 << 30;

    private final AtomicInteger runLength = new AtomicInteger();
    private volatile int runLimit;
    private volatile int partition;
    private volatile long turnStartNanos;
    private long periodStartNanos;
    private long currentRecords;
    private long previousRecords;
    private int turnsInRound;

    KeylessTurns(int firstPartition) {
        partition = firstPartition;
    }

    /** Counts a record towards the current run, and returns its partition. */
    int continueRun(long nowNanos, int partitions) {
        if (nowNanos - turnStartNanos >= PAUSE_NANOS) {
            return NONE;
        }
        // Not atomic, because this runs for every record. A lost count makes the run one record longer.
        int length = runLength.getOpaque() + 1;
        runLength.setOpaque(length);
        int current = partition;
        if (length > runLimit) {
            return NONE;
        }
        return current < partitions ? current : current % partitions;
    }

    /** Begins the next run with one record, and returns its partition. */
    synchronized int nextTurn(long nowNanos, PartitionQueue[] queues, List<PartitionRoute> routes) {
        // The run's length includes the record that ended it, which now begins this run.
        currentRecords += Math.max(1, runLength.getAndSet(1) - 1);
        if (runLimit == 0 || nowNanos - turnStartNanos >= PAUSE_NANOS) {
            previousRecords = 0;
            currentRecords = 0;
            periodStartNanos = nowNanos;
            turnsInRound = queues.length;
        } else if (nowNanos - periodStartNanos >= PERIOD_NANOS) {
            previousRecords = currentRecords;
            currentRecords = 0;
            periodStartNanos = nowNanos;
        }
        if (turnsInRound >= queues.length) {
            turnsInRound = 0;
            long share = (previousRecords + currentRecords) / Math.min(queues.length, MAX_SHARES);
            runLimit = (int) Math.max(1, share / RUNS_PER_SHARE);
        }
        int steps = stepsToBest(queues, routes);
        int next = (partition + steps) % queues.length;
        turnsInRound += steps;
        turnStartNanos = nowNanos;
        partition = next;
        return next;
    }

    /** Prefers a partition with a smaller backlog, so that a slow leader cannot fill the producer's memory. */
    private int stepsToBest(PartitionQueue[] queues, List<PartitionRoute> routes) {
        int best = 1;
        int lowestCost = Integer.MAX_VALUE;
        for (int steps = 1; steps <= Math.min(queues.length, PARTITIONS_COMPARED) && lowestCost > 0; steps++) {
            int index = (partition + steps) % queues.length;
            boolean hasLeader = index < routes.size() && routes.get(index).address() != null;
            int cost = queues[index].fullBatches() + (hasLeader ? 0 : LEADERLESS);
            if (cost < lowestCost) {
                lowestCost = cost;
                best = steps;
            }
        }
        return best;
    }
}
