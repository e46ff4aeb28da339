package io.thalweg.broker.simulation.transaction;

import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.JoinRequest;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.MemberOrigin;
import io.thalweg.broker.group.TopicSubscription;
import io.thalweg.broker.group.transactional.Committer;
import io.thalweg.broker.group.transactional.OffsetsRequest;
import io.thalweg.broker.group.transactional.OffsetsResult;
import io.thalweg.broker.group.transactional.StableOffsets;
import io.thalweg.broker.runtime.group.GroupAccess;
import io.thalweg.broker.runtime.group.GroupListener;
import io.thalweg.broker.runtime.group.GroupRefusal;
import io.thalweg.broker.runtime.group.MemberStream;
import io.thalweg.broker.simulation.Violation;
import io.thalweg.broker.simulation.coordinator.SimTopics;
import io.thalweg.broker.simulation.transaction.Application.Fencing;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.TransactionError;
import io.thalweg.broker.transaction.TransactionalWrite;
import io.thalweg.broker.transaction.coordinator.AddPartitionsRequest;
import io.thalweg.broker.transaction.coordinator.EndRequest;
import io.thalweg.broker.transaction.coordinator.EndRequest.Protocol;
import io.thalweg.broker.transaction.coordinator.InitRequest;
import io.thalweg.broker.transaction.coordinator.TransactionRef;
import io.thalweg.broker.transaction.coordinator.TransactionalId;
import io.thalweg.metadata.model.PartitionId;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One process of an application. It joins the group, initializes its id, reads the committed offset, and runs
 * transactions until it is fenced or crashes. A version 1 producer that gives a batch up takes a new epoch, as Kafka's
 * Java client does, or else avoids that partition: no broker could tell the late batch from one of a later transaction.
 */
final class ModelProducer {
    private final World world;
    private final Application application;
    private final String name;
    private final boolean versionOne;
    private final ProducerCalls calls;
    private final int timeoutMillis;
    private final long[] sequences = new long[World.PARTITIONS];
    /** Where a batch of the current epoch may still arrive. */
    private final BitSet avoided = new BitSet();

    private TransactionalId id;
    private Committer committer = new Committer.Anyone();
    private @Nullable TransactionRef ref;
    private long initializedMillis;
    private long position;

    ModelProducer(World world, Application application) {
        this.world = world;
        this.application = application;
        this.name = application.name + "." + world.nextId();
        this.versionOne = application.protocol == Protocol.KAFKA_V1;
        this.calls = new ProducerCalls(world, name, application.protocol != Protocol.NATIVE);
        this.timeoutMillis = (int) world.clock.between(200, 2_000);
        this.id = TransactionalId.named(application.fencing == Fencing.BY_ID ? application.name : name);
    }

    void start() {
        if (application.fencing == Fencing.BY_ID) {
            init();
            return;
        }
        calls.<Committer.Native>persistently(
                "join",
                application.groupShard(),
                (groups, connection, listener) -> join(groups, listener),
                response -> {
                    Committer.Native member = response.value();
                    if (member == null) {
                        stop();
                        return;
                    }
                    committer = member;
                    if (application.fencing == Fencing.OWNED) {
                        id = TransactionalId.ofMember(
                                application.group.value(), member.member().value());
                    }
                    init();
                });
    }

    private void join(GroupAccess groups, GroupListener<Committer.Native> listener) {
        var member = new MemberId("m" + world.nextId());
        var origin = new MemberOrigin("client", "host", 300_000, World.USER);
        var request = new JoinRequest(
                application.group,
                "",
                World.STATIC_ID,
                origin,
                TopicSubscription.toTopics(List.of(World.INPUT_NAME)),
                member);
        groups.join(request, groups.newConnection(), new MemberStream() {
            private boolean responded;

            @Override
            public void joined(MemberId joined, int heartbeatIntervalMillis) {}

            @Override
            public void assigned(long memberEpoch, List<PartitionId> partitions) {
                if (!responded) {
                    responded = true;
                    listener.done(new Committer.Native(member, memberEpoch));
                }
            }

            @Override
            public void ended(GroupRefusal reason) {
                if (!responded) {
                    responded = true;
                    listener.refused(reason);
                }
            }
        });
    }

    void stop() {
        world.clock.note("%s: stops", name);
        calls.stop();
        application.onStopped(this);
    }

    private int shard() {
        return id.coordinatorPartition(world.cluster.shards.size());
    }

    private void init() {
        TransactionRef previous = ref;
        long begunMillis = world.clock.now();
        calls.<TransactionRef>persistently(
                "init",
                shard(),
                (groups, connection, listener) -> groups.transactions()
                        .init(new InitRequest(id, timeoutMillis, previous, World.USER, connection), listener),
                response -> {
                    TransactionRef next = response.value();
                    if (next == null) {
                        stop();
                        return;
                    }
                    // Only the eviction of an id lets a fenced producer continue.
                    if (previous == null || world.evictsIds) {
                        initializedMillis = world.clock.now();
                    }
                    if (previous == null) {
                        application.onInitialized(begunMillis);
                    }
                    adopt(next);
                    fetch();
                });
    }

    private void adopt(TransactionRef next) {
        TransactionRef former = ref;
        if (former == null
                || former.producerId() != next.producerId()
                || former.producerEpoch() != next.producerEpoch()) {
            Arrays.fill(sequences, 0);
            avoided.clear();
        }
        if (former != null && former.producerId() != next.producerId()) {
            world.reach(former.producerEpoch() == World.MAX_EPOCH ? Situation.LAST_EPOCH_PASSED : Situation.ID_EVICTED);
        }
        if (next.producerEpoch() > World.MAX_EPOCH) {
            throw new Violation("T6", name + " received an epoch above the limit: " + next);
        }
        ref = application.protocol == Protocol.NATIVE
                ? next
                : new TransactionRef(next.producerId(), next.producerEpoch());
    }

    /** With one id for all producers, the init has waited for the markers, so pending offsets do not matter. */
    private void fetch() {
        boolean stableOnly = application.fencing != Fencing.BY_ID;
        calls.<StableOffsets>persistently(
                "fetch",
                application.groupShard(),
                (groups, connection, listener) -> {
                    if (stableOnly) {
                        world.cluster.reachIf(
                                groups.transactions().figures().pendingOffsets() > 0, Situation.UNSTABLE_OFFSET);
                        groups.transactions().stableOffsets(application.group, Set.of(World.INPUT), listener);
                    } else {
                        groups.offsets(
                                application.group, Set.of(), listener.mapping(all -> new StableOffsets(all, Set.of())));
                    }
                },
                response -> {
                    StableOffsets found = Objects.requireNonNull(response.value());
                    if (found.unstable().isEmpty()) {
                        CommittedOffset committed = found.offsets().get(World.INPUT);
                        position = committed == null ? 0 : committed.offset();
                        begin();
                    } else {
                        calls.backOff(this::fetch);
                    }
                });
    }

    private void begin() {
        var attempt = new Attempt(
                Objects.requireNonNull(ref),
                world.clock.chance(0.7) ? OptionalLong.of(position) : OptionalLong.empty());
        for (int count = 1 + world.clock.pick(3); count > 0; count--) {
            int partition = avoided.isEmpty() ? world.clock.pick(World.PARTITIONS) : avoided.nextClearBit(0);
            attempt.sends.add(new Attempt.Send(world.nextId(), partition, sequences[partition]++));
        }
        application.attempts.add(attempt);
        world.clock.note("%s: begins %s at %s", name, attempt, attempt.position);
        List<PartitionId> partitions = attempt.sends.stream()
                .map(send -> world.partitions.get(send.partition).id)
                .toList();
        addPartitions(attempt, partitions, () -> send(attempt));
    }

    private void addPartitions(Attempt attempt, List<PartitionId> partitions, Runnable next) {
        if (!versionOne) {
            next.run();
            return;
        }
        calls.<Boolean>briefly(
                "add partitions",
                shard(),
                (groups, connection, listener) -> groups.transactions()
                        .addPartitions(
                                new AddPartitionsRequest(id, attempt.ref, partitions, World.USER, connection),
                                listener),
                response -> {
                    if (response.error() == null) {
                        next.run();
                    } else {
                        recover(attempt);
                    }
                });
    }

    private TransactionalWrite context() {
        return new TransactionalWrite(versionOne ? Enlistment.Kind.VERIFY : Enlistment.Kind.ADD, shard(), World.USER);
    }

    private void send(Attempt attempt) {
        long delay = 0;
        for (Attempt.Send send : attempt.sends) {
            delay += pause(25);
            calls.after(delay, () -> calls.produce(attempt, send, context(), response -> onSent(attempt, response)));
        }
    }

    /** Sometimes the process stands still, perhaps beyond its timeout. */
    private long pause(long maxMillis) {
        return world.clock.between(0, world.clock.chance(0.03) ? 1_500 : maxMillis);
    }

    private void onSent(Attempt attempt, Response<Boolean> response) {
        if (response.error() != null) {
            giveUp(attempt);
            return;
        }
        attempt.confirmed++;
        if (attempt.confirmed < attempt.sends.size() && world.clock.chance(0.1)) {
            giveUp(attempt);
            return;
        }
        // No client should end a transaction with batches in flight, but the acknowledged ones must still agree.
        if (attempt.confirmed == attempt.sends.size() || (!versionOne && world.clock.chance(0.05))) {
            attempt.sending = false;
            if (attempt.position.isEmpty() || application.fencing == Fencing.OWNED) {
                decide(attempt);
            } else {
                var groupPartition = new PartitionId(SimTopics.COORDINATOR, application.groupShard());
                addPartitions(attempt, List.of(groupPartition), () -> addOffsets(attempt));
            }
        }
    }

    /** Aborts although batches may be in flight. */
    private void giveUp(Attempt attempt) {
        if (versionOne) {
            attempt.sends.forEach(send -> avoided.set(send.partition));
            if (avoided.cardinality() < World.PARTITIONS) {
                attempt.sending = false;
                end(attempt, Protocol.KAFKA_V1, true);
                return;
            }
        }
        recover(attempt);
    }

    private static Map<PartitionId, CommittedOffset> offsets(Attempt attempt) {
        return attempt.position.isEmpty()
                ? Map.of()
                : Map.of(World.INPUT, new CommittedOffset(attempt.position.orElseThrow() + 1, -1, ""));
    }

    private void addOffsets(Attempt attempt) {

        calls.<OffsetsResult>briefly(
                "add offsets",
                application.groupShard(),
                (groups, connection, listener) -> groups.transactions()
                        .commitOffsets(
                                new OffsetsRequest(
                                        application.group,
                                        committer,
                                        offsets(attempt),
                                        attempt.ref,
                                        context(),
                                        connection),
                                listener),
                response -> {
                    if (response.value() instanceof OffsetsResult.Pending) {
                        decide(attempt);
                    } else if (response.value() == null) {
                        recover(attempt);
                    } else {
                        world.reach(Situation.STALE_MEMBER);
                        stop();
                    }
                });
    }

    private void decide(Attempt attempt) {
        calls.after(pause(10), () -> {
            boolean commit = world.clock.chance(0.75);
            attempt.commitRequested = commit;
            attempt.endRequestedMillis = world.clock.now();
            attempt.fenced = commit && application.hasInitAfter(initializedMillis);
            // Flink commits a version 2 transaction with an old request.
            boolean old = commit && application.protocol == Protocol.KAFKA_V2 && world.clock.chance(0.1);
            end(attempt, old ? Protocol.KAFKA_V1 : application.protocol, true);
        });
    }

    private void recover(Attempt attempt) {
        attempt.sending = false;
        if (versionOne || world.clock.chance(0.3)) {
            init();
        } else {
            end(attempt, application.protocol, true);
        }
    }

    private void end(Attempt attempt, Protocol protocol, boolean first) {
        boolean commit = attempt.commitRequested;
        ProducerCalls.Request<TransactionRef> call = (groups, connection, listener) -> {
            var request = new EndRequest(id, attempt.ref, commit, protocol, World.USER, connection);
            if (application.fencing == Fencing.OWNED && commit) {
                groups.transactions()
                        .end(request, ((Committer.Native) committer).memberEpoch(), offsets(attempt), listener);
            } else {
                groups.transactions().end(request, listener);
            }
        };
        calls.once(commit ? "commit" : "abort", shard(), call, response -> {
            TransactionRef next = response.value();
            if (next != null) {
                if (protocol != application.protocol) {
                    world.reach(Situation.VERSION_2_ENDED_BY_VERSION_1);
                }
                onEnded(attempt, next);
            } else if (response.isRetriable() && !calls.givesUp(response)) {
                calls.backOff(() -> end(attempt, protocol, false));
            } else {
                attempt.told = isDefinite(response, first) ? Attempt.Told.ABORTED : Attempt.Told.NOTHING;
                init();
            }
        });
    }

    /** A newer init or an eviction removes the outcome of the last end, so a repetition cannot learn it. */
    private static boolean isDefinite(Response<?> refusal, boolean firstTry) {
        return refusal.error() == TransactionError.ABORTED
                || refusal.error() == TransactionError.INVALID_STATE
                || (firstTry && !refusal.isRetriable());
    }

    private void onEnded(Attempt attempt, TransactionRef next) {
        attempt.endAcknowledgedMillis = world.clock.now();
        attempt.told = attempt.commitRequested ? Attempt.Told.COMMITTED : Attempt.Told.ABORTED;
        if (attempt.commitRequested) {
            position += attempt.position.isPresent() ? 1 : 0;
            application.onCommitted();
        }
        adopt(next);
        calls.after(world.clock.between(0, world.clock.chance(0.7) ? 5 : 250), this::begin);
    }
}
