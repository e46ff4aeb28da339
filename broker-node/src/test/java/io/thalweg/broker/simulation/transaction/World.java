package io.thalweg.broker.simulation.transaction;

import io.thalweg.broker.record.BatchRecords;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.runtime.group.TransactionPorts;
import io.thalweg.broker.simulation.SimClock;
import io.thalweg.broker.simulation.Violation;
import io.thalweg.broker.simulation.coordinator.CoordinatorLog;
import io.thalweg.broker.simulation.coordinator.CoordinatorProcess;
import io.thalweg.broker.simulation.coordinator.SimCluster;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.coordinator.TransactionLimits;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** What all parts of one run share: time, the network, and the servers. */
final class World {
    static final int PARTITIONS = 2;
    static final String INPUT_NAME = "input";

    /** All members of a group have this id, so each takes the input over from the one before. */
    static final String STATIC_ID = "static";

    static final int MAX_EPOCH = 3;
    static final String USER = "user";
    static final TopicId OUTPUT_TOPIC = new TopicId(new UUID(0, 1));

    /** Groups commit offsets in this partition. Its records are not simulated. */
    static final PartitionId INPUT = new PartitionId(new TopicId(new UUID(0, 3)), 0);

    private static final byte PENDING_OFFSET_ROW = 11;

    final SimCluster cluster;
    final SimClock clock;
    final Messages messages;

    final TransactionLimits limits;
    /** Whether coordinators have room for so few ids that they evict idle ones. */
    final boolean evictsIds;

    final List<ModelPartition> partitions = new ArrayList<>();

    private final Set<Marked> marked = new HashSet<>();
    private long lastId;

    /** A transaction whose marker a coordinator partition has acknowledged. */
    private record Marked(int shard, long producerId, long number) {}

    World(SimCluster cluster) {
        this(cluster, true);
    }

    World(SimCluster cluster, boolean mayEvictIds) {
        this.cluster = cluster;
        this.clock = cluster.clock;
        this.messages = new Messages(clock);
        this.evictsIds = mayEvictIds && clock.chance(0.15);
        this.limits = new TransactionLimits(60_000, MAX_EPOCH, 100, 1_000, 1_000, evictsIds ? 3 : 1_000);
    }

    void reach(Situation situation) {
        cluster.reachIf(true, situation);
    }

    /** A number above all earlier ones, for producer ids, connections, members and records. */
    long nextId() {
        return ++lastId;
    }

    TransactionPorts ports(LongSupplier wallMillis) {
        return new TransactionPorts(
                this::writeMarker, this::enlist, this::producerId, wallMillis, wallMillis, wallMillis, limits);
    }

    private CompletableFuture<Long> producerId() {
        var id = new CompletableFuture<Long>();
        if (messages.fails()) {
            id.completeExceptionally(new IllegalStateException("no metadata leader"));
        } else {
            clock.in(clock.chance(0.8) ? 0 : messages.delay(), () -> id.complete(nextId()));
        }
        return id;
    }

    void watchPendingOffsets() {
        for (int index = 0; index < cluster.shards.size(); index++) {
            int shard = index;
            cluster.shards.get(shard).observe(batch -> {
                if (!batch.isControl()) {
                    BatchRecords.decode(batch).forEach(row -> checkRow(shard, row));
                }
            });
        }
    }

    private void checkRow(int shard, PlainRecord row) {
        ByteBuffer key = Objects.requireNonNull(row.key()).duplicate();
        if (row.value() != null && key.get() == PENDING_OFFSET_ROW) {
            var owner = new Marked(shard, key.getLong(), key.getLong());
            if (marked.contains(owner)) {
                throw new Violation("T3", "a pending offset follows the marker of " + owner);
            }
        }
    }

    /** From a participant to a coordinator. */
    void enlist(Enlistment enlistment, Consumer<EnlistResponse> responses) {
        CoordinatorLog shard = cluster.shards.get(enlistment.shard());
        boolean asks = enlistment.kind() == Enlistment.Kind.OPEN || enlistment.kind() == Enlistment.Kind.READ;
        CoordinatorProcess process = asks ? shard.routeStale() : shard.route();
        messages.enlist(
                respond -> {
                    Consumer<EnlistResponse> last = cluster.expect("enlist", process::isRunning, respond);
                    process.groups
                            .transactions()
                            .enlist(
                                    enlistment,
                                    response -> (response instanceof EnlistResponse.Accepted ? respond : last)
                                            .accept(response));
                },
                response -> {
                    clock.note("%s: %s", enlistment, response);
                    responses.accept(response);
                });
    }

    /** From a coordinator to a participant. */
    private CompletableFuture<Boolean> writeMarker(PartitionId participant, TransactionMarker marker) {
        Consumer<Consumer<Response<Boolean>>> server;
        if (participant.topic().equals(OUTPUT_TOPIC)) {
            ModelPartition partition = partitions.get(participant.index());
            server = respond -> partition.route().onMarker(marker, respond);
        } else {
            CoordinatorProcess process = cluster.shards.get(participant.index()).route();
            server = respond -> cluster.expect(
                    "marker",
                    process::isRunning,
                    process.groups.transactions().writeMarker(participant.index(), marker),
                    written -> {
                        if (written) {
                            marked.add(new Marked(participant.index(), marker.producerId(), marker.number()));
                        }
                        respond.accept(written ? Response.of(true) : Response.unavailable());
                    },
                    failure -> {
                        throw new IllegalStateException(failure);
                    });
        }
        var stored = new CompletableFuture<Boolean>();
        messages.callPeer(server, response -> stored.complete(response.error() == null));
        return stored;
    }
}
