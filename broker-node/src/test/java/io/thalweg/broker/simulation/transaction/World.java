package io.thalweg.broker.simulation.transaction;

import io.thalweg.broker.coordinator.CoordinatorRules;
import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.simulation.SimClock;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.coordinator.TransactionLimits;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;

/** What all parts of one run share: time, the network, the servers, and the rules in force. */
final class World {
    static final int PARTITIONS = 2;
    static final int SHARDS = 2;
    static final int BROKERS = 3;
    static final int MAX_EPOCH = 3;
    static final String USER = "user";
    static final TopicId OUTPUT_TOPIC = new TopicId(new UUID(0, 1));
    static final TopicId COORDINATOR_TOPIC = new TopicId(new UUID(0, 2));
    /** Groups commit offsets in this partition. Its records are not simulated. */
    static final PartitionId INPUT = new PartitionId(new TopicId(new UUID(0, 3)), 0);

    final SimClock clock;
    final Messages messages;
    final CoordinatorRules rules;
    final TransactionLimits limits;
    /** Whether coordinators have room for so few ids that they evict idle ones. */
    final boolean evictsIds;

    final List<ModelPartition> partitions = new ArrayList<>();
    final List<ModelCoordinator> coordinators = new ArrayList<>();
    final Set<Situation> reached = EnumSet.noneOf(Situation.class);

    private final Mutation mutation;
    private long lastId;

    World(SimClock clock, CoordinatorRules rules, Mutation mutation) {
        this.clock = clock;
        this.messages = new Messages(clock);
        this.rules = rules;
        this.mutation = mutation;
        this.evictsIds = clock.chance(0.15);
        this.limits = new TransactionLimits(60_000, MAX_EPOCH, 100, 1_000, 1_000, evictsIds ? 3 : 1_000);
    }

    boolean breaks(Mutation rule) {
        return mutation == rule;
    }

    void reach(Situation situation) {
        reached.add(situation);
    }

    /** A number above all earlier ones, for producer ids, connections, members and records. */
    long nextId() {
        return ++lastId;
    }

    /** From a participant to a coordinator. */
    void enlist(Enlistment enlistment, Consumer<EnlistResponse> responses) {
        ModelCoordinator coordinator = coordinators.get(enlistment.shard());
        int broker = enlistment.kind() == Enlistment.Kind.OPEN ? coordinator.routeQuestion() : coordinator.route();
        messages.enlist(
                respond -> {
                    CoordinatorTerm term = coordinator.on(broker);
                    if (term == null) {
                        respond.accept(Messages.UNREACHABLE);
                    } else {
                        term.transactions.enlist(enlistment, respond);
                    }
                },
                response -> {
                    clock.note("%s: %s", enlistment, response);
                    responses.accept(response);
                });
    }

    /** From a coordinator to a participant. */
    void writeMarker(PartitionId participant, TransactionMarker marker, Consumer<Boolean> stored) {
        Consumer<Consumer<Response<Boolean>>> server;
        if (participant.topic().equals(OUTPUT_TOPIC)) {
            ModelPartition partition = partitions.get(participant.index());
            server = respond -> partition.route().onMarker(marker, respond);
        } else {
            ModelCoordinator coordinator = coordinators.get(participant.index());
            server = coordinator.server(coordinator.route(), (term, respond) -> term.onMarker(marker, respond));
        }
        messages.callPeer(server, response -> stored.accept(response.error() == null));
    }
}
