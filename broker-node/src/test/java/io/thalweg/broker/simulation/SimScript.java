package io.thalweg.broker.simulation;

import io.thalweg.broker.replication.PartitionReplica;
import io.thalweg.broker.replication.action.ReplicaRole;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/** The steps of a scripted run. It has one partition on brokers 1 to 3, and broker 1 leads first. */
final class SimScript {
    private static final long TIMEOUT_MILLIS = 5_000;

    private final Simulation simulation;

    SimScript(Simulation simulation) {
        this.simulation = simulation;
        until(() -> simulation.brokers().stream()
                .noneMatch(broker -> broker.replicas().isEmpty()));
        until(() -> replica(1).role() == ReplicaRole.LEADER);
    }

    SimBroker broker(int id) {
        return simulation.broker(new BrokerId(id));
    }

    PartitionReplica replica(int id) {
        return Objects.requireNonNull(broker(id).replica(partition().uid())).core;
    }

    /** Lets virtual time pass. */
    void pass(long millis) {
        simulation.runUntil(simulation.clock().now() + millis);
    }

    /** Runs until the first event after which the condition holds. */
    void until(BooleanSupplier condition) {
        long deadline = simulation.clock().now() + TIMEOUT_MILLIS;
        while (!condition.getAsBoolean()) {
            Oracle.require(simulation.clock().step(deadline), "L", () -> "the script waits in vain: " + partition());
        }
    }

    /** Lets the producers write until the leader's log has grown, and waits for the syncs. */
    void write(int leader) {
        long end = replica(leader).positions().logEnd();
        simulation.writeFor(TIMEOUT_MILLIS);
        until(() -> replica(leader).positions().logEnd() > end);
        simulation.writeFor(0);
        pass(100);
    }

    void cut(int one, int other) {
        simulation.network().cut(broker(one).id(), broker(other).id());
        simulation.network().cut(broker(other).id(), broker(one).id());
    }

    void heal(int one, int other) {
        simulation.network().heal(broker(one).id(), broker(other).id());
        simulation.network().heal(broker(other).id(), broker(one).id());
    }

    /** Fences a broker, which becomes active again by itself if it is running. */
    void fence(int id) {
        Broker registered = Objects.requireNonNull(
                simulation.metadata().image().broker(broker(id).id()));
        simulation.metadata().apply(new Command.FenceBrokers(List.of(registered.identity())));
    }

    /** Starts a broker, and waits until it is active and hosts its replica. */
    void start(int id) {
        broker(id).start();
        until(() -> broker(id).replica(partition().uid()) != null && isActive(id));
    }

    boolean isActive(int id) {
        Broker registered = Objects.requireNonNull(
                simulation.metadata().image().broker(broker(id).id()));
        return registered.active() && registered.epoch().equals(broker(id).epoch());
    }

    /** Deposes the leader, and waits until its successor knows that it leads. */
    void elect(int successor) {
        until(() -> isActive(successor));
        fence(Objects.requireNonNull(partition().leader()).value());
        until(() -> replica(successor).role().leads());
    }

    void failPower(int id) {
        simulation.oracle().losses().powerLost(broker(id));
        broker(id).crashPower();
    }

    void loseDisk(int id) {
        simulation.oracle().losses().diskLost(broker(id));
        broker(id).crashDisk();
    }

    /** Retention deletes every record that the leader knows to be committed. */
    void deleteCommitted(int leader) {
        simulation.chaos().logStart(broker(leader));
        pass(10);
    }

    private Partition partition() {
        return simulation.metadata().image().partitions().iterator().next();
    }
}
