package io.thalweg.broker.simulation.transaction;

import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.TransactionFixtures;
import io.thalweg.broker.runtime.group.GroupAccess;
import io.thalweg.broker.runtime.group.GroupListener;
import io.thalweg.broker.simulation.coordinator.CoordinatorProcess;
import io.thalweg.broker.transaction.TransactionError;
import io.thalweg.broker.transaction.TransactionalWrite;
import io.thalweg.broker.transaction.coordinator.Connections;
import io.thalweg.broker.transaction.coordinator.TransactionRef;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The requests of one producer process, with their retries. The process has one connection to each broker, and
 * replaces it after a timeout, so that a late request always arrives on an abandoned connection.
 */
final class ProducerCalls {
    private static final long MAX_BACKOFF_MILLIS = 60;

    /** A request to a coordinator. */
    interface Request<T> {
        void run(GroupAccess groups, long connection, GroupListener<T> listener);
    }

    private final World world;
    private final String name;
    private final boolean kafka;
    private final Map<CoordinatorProcess, Long> connections = new HashMap<>();
    private boolean stopped;

    ProducerCalls(World world, String name, boolean kafka) {
        this.world = world;
        this.name = name;
        this.kafka = kafka;
    }

    /** No receiver is called any more. Requests that were sent still arrive. */
    void stop() {
        stopped = true;
    }

    void after(long millis, Runnable step) {
        world.clock.in(millis, () -> {
            if (!stopped) {
                step.run();
            }
        });
    }

    void backOff(Runnable retry) {
        after(world.clock.between(1, MAX_BACKOFF_MILLIS), retry);
    }

    /** Whether the producer stops repeating a request, as after its delivery timeout. */
    boolean givesUp(Response<?> response) {
        return world.clock.chance(response.timedOut() ? 0.15 : 0.03);
    }

    /** Makes one attempt. */
    <T> void once(String title, int shard, Request<T> request, Consumer<Response<T>> receiver) {
        CoordinatorProcess process = world.cluster.shards.get(shard).route();
        long connection = kafka
                ? connections.computeIfAbsent(
                        process, first -> process.groups.transactions().nextConnection())
                : Connections.NONE;
        world.clock.note("%s: %s", name, title);
        world.messages.<T>call(
                respond -> request.run(
                        process.groups,
                        connection,
                        process.listener(
                                title,
                                result -> respond.accept(Response.of(result)),
                                refusal -> respond.accept(Response.failed(refusal)))),
                response -> {
                    if (response.error() == TransactionError.STALE_CONNECTION) {
                        world.reach(Situation.STALE_CONNECTION);
                        connections.remove(process);
                    } else if (response.timedOut()) {
                        connections.remove(process);
                    }
                    receive(title, response, receiver);
                });
    }

    /** Repeats a request until it succeeds or fails for good. */
    <T> void persistently(String title, int shard, Request<T> request, Consumer<Response<T>> receiver) {
        once(title, shard, request, response -> {
            if (response.isRetriable()) {
                backOff(() -> persistently(title, shard, request, receiver));
            } else {
                receiver.accept(response);
            }
        });
    }

    /** Repeats a request for a while. */
    <T> void briefly(String title, int shard, Request<T> request, Consumer<Response<T>> receiver) {
        once(title, shard, request, response -> {
            if (response.isRetriable() && !givesUp(response)) {
                backOff(() -> briefly(title, shard, request, receiver));
            } else {
                receiver.accept(response);
            }
        });
    }

    /** Repeats a batch for a while, but not after its transaction has moved on. */
    void produce(Attempt attempt, Attempt.Send send, TransactionalWrite context, Consumer<Response<Boolean>> receiver) {
        ModelPartition partition = world.partitions.get(send.partition);
        Consumer<Consumer<Response<Boolean>>> server =
                respond -> partition.route().onWrite(batch(partition, attempt.ref, send), context, response -> {
                    send.acknowledged |= response.error() == null;
                    respond.accept(response);
                });
        world.messages.call(server, response -> {
            world.clock.note("%s: record %d: %s", name, send.recordId, response);
            if (stopped || !attempt.sending) {
                return;
            }
            if (response.isRetriable() && !givesUp(response)) {
                backOff(() -> produce(attempt, send, context, receiver));
            } else {
                receiver.accept(response);
            }
        });
    }

    /** The record's id is its create time, which the header shows. */
    private static RecordBatch batch(ModelPartition partition, TransactionRef ref, Attempt.Send send) {
        RecordBatch batch = new BatchBuilder(partition.seed)
                .producer(ref.producerId(), ref.producerEpoch(), send.sequence)
                .add(PlainRecord.of(null, null, send.recordId))
                .build();
        return TransactionFixtures.transactional(batch, ref.number());
    }

    private <T> void receive(String title, Response<T> response, Consumer<Response<T>> receiver) {
        if (!stopped) {
            world.clock.note("%s: %s: %s", name, title, response);
            receiver.accept(response);
        }
    }
}
