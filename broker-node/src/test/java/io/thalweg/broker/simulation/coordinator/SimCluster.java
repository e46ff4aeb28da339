package io.thalweg.broker.simulation.coordinator;

import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.broker.runtime.group.TransactionPorts;
import io.thalweg.broker.share.coordinator.ShardLimits;
import io.thalweg.broker.simulation.SimClock;
import io.thalweg.broker.simulation.Violation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One run: workloads on the production coordinators, first with faults, and then without, until they have finished.
 * The workloads' constructors configure the cluster.
 */
public final class SimCluster {
    private static final long WALL_START_MILLIS = 1_800_000_000_000L;
    private static final long STEP_MILLIS = 200;
    private static final long MAX_REQUEST_MILLIS = 20_000;
    private static final double[] FAULT_RATES = {0, 0.005, 0.02, 0.06};

    public final SimClock clock;
    public final SimTopics topics;
    public final List<CoordinatorLog> shards = new ArrayList<>();

    public ShardLimits shareLimits = ShardLimits.DEFAULT;
    public @Nullable TransactionPorts transactionPorts;

    /** The {@code offsets.retention} of a broker, asked whenever one is elected. */
    public Supplier<Optional<Duration>> offsetsRetention = Optional::empty;

    /** The {@code retention.hold} of all brokers; null for no limit. */
    public @Nullable Duration retentionHold;

    final Set<Enum<?>> reached = new HashSet<>();

    private final Set<OpenRequest> requests = new LinkedHashSet<>();
    private final double faultRate;
    private long requestCount;
    private long faultyUntilMillis;
    private @Nullable RuntimeException failure;

    private record OpenRequest(long number, String title, BooleanSupplier serverRuns) {}

    SimCluster(SimClock clock) {
        this.clock = clock;
        faultRate = FAULT_RATES[clock.pick(FAULT_RATES.length)];
        topics = new SimTopics(clock, this::delay);
    }

    public void run(int shardCount, long faultyMillis, List<Workload> workloads) {
        topics.apply(SimTopics.creation(SimTopics.COORDINATOR, GroupCoordinators.TOPIC, shardCount, Map.of()));
        for (int index = 0; index < shardCount; index++) {
            shards.add(new CoordinatorLog(this, index));
        }
        shards.forEach(CoordinatorLog::start);
        faultyUntilMillis = faultyMillis;
        schedule(0.8, 7, () -> any(shards).failOver());
        schedule(0.3, 2, () -> any(shards).fillDisk(clock.between(0, faultyMillis / 3)));
        workloads.forEach(Workload::start);
        runFor(faultyMillis - clock.now());

        clock.note("the faults end");
        workloads.forEach(Workload::heal);
        workloads.forEach(Workload::finish);
        for (OpenRequest request : List.copyOf(requests)) {
            await(
                    "L6",
                    () -> request.title() + " has no response",
                    MAX_REQUEST_MILLIS,
                    () -> !requests.contains(request) || !request.serverRuns().getAsBoolean());
        }
    }

    public boolean isFaulty() {
        return clock.now() < faultyUntilMillis;
    }

    /** Returns the true wall-clock time. */
    public long wallMillis() {
        return WALL_START_MILLIS + clock.now();
    }

    /** Returns the duration of a step of replication. */
    long delay() {
        return clock.between(1, isFaulty() && clock.chance(faultRate) ? 1_200 : 12);
    }

    /** Returns whether an append fails this time. */
    boolean fails() {
        return isFaulty() && clock.chance(faultRate / 5);
    }

    /** Each seed has its own mix, so that some runs have many faults of one kind and none of another. */
    public void schedule(double probability, int maxCount, Runnable fault) {
        for (int count = clock.chance(probability) ? 1 + clock.pick(maxCount) : 0; count > 0; count--) {
            clock.at(clock.between(0, faultyUntilMillis - 1), fault);
        }
    }

    public <T> T any(List<T> choices) {
        return choices.get(clock.pick(choices.size()));
    }

    public void reachIf(boolean condition, Enum<?> situation) {
        if (condition) {
            reached.add(situation);
        }
    }

    /** Ends the run after the current event. Production code would catch an exception that a callback throws. */
    public void fail(RuntimeException cause) {
        failure = failure == null ? cause : failure;
    }

    /** Returns a receiver that must be called exactly once, unless the server crashes first. */
    public <T> Consumer<T> expect(String title, BooleanSupplier serverRuns, Consumer<T> receiver) {
        var request = new OpenRequest(requestCount++, title, serverRuns);
        requests.add(request);
        return response -> {
            try {
                if (!requests.remove(request)) {
                    throw new Violation("L6", title + " has a second response: " + response);
                }
                receiver.accept(response);
            } catch (RuntimeException e) {
                fail(e);
            }
        };
    }

    /** As {@link #expect}, for a future. */
    public <T> void expect(
            String title,
            BooleanSupplier serverRuns,
            CompletableFuture<T> response,
            Consumer<T> done,
            Consumer<Throwable> failed) {
        Consumer<Runnable> once = expect(title, serverRuns, Runnable::run);
        response.whenComplete((value, thrown) -> once.accept(() -> {
            if (thrown == null) {
                done.accept(value);
            } else {
                clock.note("%s fails: %s", title, thrown.getMessage());
                failed.accept(thrown);
            }
        }));
    }

    /** Repeats a request until it has a result, while the clock runs. Not for use within an event. */
    public <T> T ask(String title, Consumer<Consumer<T>> request) {
        List<T> results = new ArrayList<>();
        await("L6", () -> title + " does not succeed", MAX_REQUEST_MILLIS, () -> {
            request.accept(results::add);
            runFor(50);
            return !results.isEmpty();
        });
        return results.get(0);
    }

    public void await(String invariant, Supplier<String> problem, long maxMillis, BooleanSupplier condition) {
        long deadline = Math.max(clock.now(), faultyUntilMillis) + maxMillis;
        while (!condition.getAsBoolean()) {
            if (clock.now() >= deadline) {
                throw new Violation(invariant, problem.get() + " after the faults have ended");
            }
            runFor(STEP_MILLIS);
        }
    }

    public void runFor(long millis) {
        long until = clock.now() + millis;
        long maxEvents = clock.executed() + 1_000_000;
        while (failure == null && clock.step(until)) {
            if (clock.executed() > maxEvents) {
                throw new Violation("L6", "the brokers never come to rest");
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
