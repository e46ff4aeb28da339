package io.thalweg.broker.simulation.transaction;

import io.thalweg.broker.coordinator.CoordinatorRules;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.simulation.SimClock;
import io.thalweg.broker.simulation.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One run: three applications under faults; then the faults end, and each application must commit again; then all
 * producers crash, and nothing may stay open.
 */
final class TransactionSimulation {
    private static final int APPLICATIONS = 3;
    private static final long FAULTY_MILLIS = 2_200;
    private static final long TICK_MILLIS = 200;
    /** The longest transaction timeout, plus the period in which participants ask, plus the last late messages. */
    private static final long SETTLE_MILLIS = 20_000;

    /** @param failure null if all invariants held */
    record Result(long seed, @Nullable RuntimeException failure, Set<Situation> reached, String trace) {}

    private final SimClock clock;
    private final World world;
    private final List<Application> applications = new ArrayList<>();

    private TransactionSimulation(long seed, CoordinatorRules rules, Mutation mutation, boolean tracing) {
        this.clock = new SimClock(seed, tracing);
        this.world = new World(clock, rules, mutation);
    }

    static Result run(long seed, CoordinatorRules rules, Mutation mutation, boolean tracing) {
        var simulation = new TransactionSimulation(seed, rules, mutation, tracing);
        RuntimeException failure = null;
        try {
            simulation.run();
        } catch (RuntimeException e) {
            failure = e;
        }
        return new Result(seed, failure, simulation.world.reached, simulation.clock.trace());
    }

    private void run() {
        start();
        scheduleFaults();
        runUntil(FAULTY_MILLIS);
        world.messages.heal();
        applications.forEach(Application::stopAfterNextCommit);
        await("an application does not commit", () -> applications.stream().allMatch(Application::isStopped));
        runUntil(clock.now() + Messages.MAX_LATE_MILLIS);
        await(
                "a transaction or an offset stays open",
                () -> world.partitions.stream().allMatch(ModelPartition::isSettled)
                        && world.coordinators.stream().allMatch(ModelCoordinator::isSettled));
        world.partitions.forEach(ModelPartition::checkAll);
        // The next terms see only what was stored.
        world.coordinators.forEach(ModelCoordinator::startTerm);
        applications.forEach(new OutcomeOracle(world)::check);
    }

    private void start() {
        for (int index = 0; index < World.PARTITIONS; index++) {
            world.partitions.add(new ModelPartition(world, index));
        }
        for (int index = 0; index < World.SHARDS; index++) {
            world.coordinators.add(new ModelCoordinator(world, index));
        }
        world.coordinators.forEach(ModelCoordinator::startTerm);
        for (int index = 0; index < APPLICATIONS; index++) {
            applications.add(new Application(world, index));
        }
        applications.forEach(Application::startProducer);
        tick();
    }

    private void tick() {
        world.partitions.forEach(ModelPartition::onTick);
        world.coordinators.forEach(ModelCoordinator::onTick);
        clock.in(TICK_MILLIS, this::tick);
    }

    /** Each seed has its own mix, so that some runs have many faults of one kind and none of another. */
    private void scheduleFaults() {
        schedule(7, () -> any(world.partitions).failOver());
        schedule(7, () -> any(world.coordinators).failOver());
        schedule(4, () -> any(world.partitions).shorten());
        schedule(4, () -> any(world.partitions).disturbFollower());
        schedule(5, () -> any(applications).startProducer());
        schedule(2, () -> any(applications).crash());
        schedule(3, () -> any(world.coordinators).abortOne());
        schedule(2, () -> {
            Application application = any(applications);
            world.coordinators.get(application.groupShard()).removeMembers(application.group);
        });
        schedule(5, () -> {
            ModelPartition partition = any(world.partitions);
            PlainRecord record = PlainRecord.of(null, null, world.nextId());
            partition
                    .route()
                    .onPlainWrite(new BatchBuilder(partition.seed).add(record).build());
        });
    }

    private void schedule(int maxCount, Runnable event) {
        for (int count = clock.chance(0.2) ? 0 : 1 + clock.pick(maxCount); count > 0; count--) {
            clock.at(clock.between(0, FAULTY_MILLIS), event);
        }
    }

    private <T> T any(List<T> choices) {
        return choices.get(clock.pick(choices.size()));
    }

    private void await(String problem, BooleanSupplier condition) {
        long deadline = clock.now() + SETTLE_MILLIS;
        while (!condition.getAsBoolean()) {
            if (clock.now() >= deadline) {
                throw new Violation("L4", problem + " after the faults have ended");
            }
            runUntil(clock.now() + TICK_MILLIS);
        }
    }

    private void runUntil(long millis) {
        boolean more = true;
        while (more) {
            more = clock.step(millis);
        }
    }
}
