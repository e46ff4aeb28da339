package io.thalweg.broker.simulation.transaction;

import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.TransactionFixtures;
import io.thalweg.broker.simulation.Violation;
import io.thalweg.broker.simulation.coordinator.Seeds;
import io.thalweg.broker.simulation.coordinator.SimCluster;
import io.thalweg.broker.simulation.coordinator.Workload;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.TransactionalWrite;
import io.thalweg.broker.transaction.coordinator.Connections;
import io.thalweg.broker.transaction.coordinator.InitRequest;
import io.thalweg.broker.transaction.coordinator.TransactionRef;
import io.thalweg.broker.transaction.coordinator.TransactionalId;
import java.util.List;

/**
 * L9: a producer writes one batch and crashes. Its coordinator then changes more often than once per timeout, and each
 * coordinator has another clock skew. The partition must be blocked for the timeout, neither less nor more.
 */
final class AbandonedTransaction implements Workload {
    private static final TransactionalId ID = TransactionalId.named("abandoned");
    private static final int TIMEOUT_MILLIS = 15_000;
    private static final long MAX_SKEW_MILLIS = 500;
    private static final long DAY_MILLIS = 86_400_000;
    private static final long MIN_TERM_MILLIS = 600;
    private static final long MAX_TERM_MILLIS = 3_000;

    /** For an election, a tick, and the replication of the abort and its marker. */
    private static final long ABORT_MILLIS = 1_000;

    private final SimCluster cluster;
    private final World world;
    private final ModelPartition partition;
    private final boolean startsInFuture;
    private long skewMillis;

    private AbandonedTransaction(SimCluster cluster) {
        this.cluster = cluster;
        world = new World(cluster);
        partition = new ModelPartition(world, 0);
        startsInFuture = cluster.clock.chance(0.3);
        skewMillis = startsInFuture ? DAY_MILLIS : 0;
        cluster.transactionPorts = world.ports(() -> cluster.wallMillis() + skewMillis);
    }

    /** The failovers are the only faults, because others can delay an abort without a bound. */
    static Seeds seeds() {
        return new Seeds("thalweg.abandoned", cluster -> cluster.run(1, 1, List.of(new AbandonedTransaction(cluster))));
    }

    @Override
    public void start() {
        world.partitions.add(partition);
        world.messages.heal();
    }

    @Override
    public void finish() {
        cluster.await("L9", () -> "no coordinator is elected", TIMEOUT_MILLIS, cluster.shards.get(0)::isSettled);
        write(init());
        long firstTermMillis = failOverLater();

        cluster.runFor(TIMEOUT_MILLIS - 2 * MAX_SKEW_MILLIS);
        if (partition.isSettled()) {
            throw new Violation("L9", "the transaction has ended before its timeout");
        }
        cluster.runFor(4 * MAX_SKEW_MILLIS + ABORT_MILLIS + (startsInFuture ? firstTermMillis : 0));
        if (!partition.isSettled()) {
            throw new Violation("L9", "the transaction blocks consumers after its timeout");
        }
        partition.checkAll();
    }

    private TransactionRef init() {
        var process = cluster.shards.get(0).leader();
        var request = new InitRequest(ID, TIMEOUT_MILLIS, null, World.USER, Connections.NONE);
        return cluster.ask(
                "init",
                done -> process.groups.transactions().init(request, process.listener("init", done, refusal -> {})));
    }

    private void write(TransactionRef ref) {
        RecordBatch batch = new BatchBuilder(partition.seed)
                .producer(ref.producerId(), ref.producerEpoch(), 0)
                .add(PlainRecord.of(null, null, world.nextId()))
                .build();
        var context = new TransactionalWrite(Enlistment.Kind.ADD, 0, World.USER);
        partition.route().onWrite(TransactionFixtures.transactional(batch, ref.number()), context, response -> {});
    }

    /** Returns the time until the next failover. */
    private long failOverLater() {
        long termMillis = cluster.clock.between(MIN_TERM_MILLIS, MAX_TERM_MILLIS);
        cluster.clock.in(termMillis, () -> {
            skewMillis = cluster.clock.between(-MAX_SKEW_MILLIS, MAX_SKEW_MILLIS);
            cluster.shards.get(0).failOver();
            failOverLater();
        });
        return termMillis;
    }
}
