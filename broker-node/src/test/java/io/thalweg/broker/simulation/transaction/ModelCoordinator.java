package io.thalweg.broker.simulation.transaction;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.transaction.TransactionNumbers;
import io.thalweg.broker.transaction.coordinator.TransactionDescription;
import io.thalweg.broker.transaction.coordinator.TransactionState;
import io.thalweg.broker.transaction.coordinator.TransactionalId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A coordinator partition: its committed rows and its terms. When a term ends, any prefix of its uncommitted decisions
 * may survive. A deposed term may continue to take requests, but commits nothing.
 */
final class ModelCoordinator {
    private static final long MAX_DEPOSED_MILLIS = 2_500;
    private static final long MAX_ELECTION_MILLIS = 150;

    final int index;

    private final World world;
    private final Map<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
    /** Null during an election. */
    private @Nullable CoordinatorTerm current;

    private @Nullable CoordinatorTerm deposed;
    /** Whether the deposed term stands still, except for the questions of participants with stale metadata. */
    private boolean deposedIsQuiet;

    private int broker;

    ModelCoordinator(World world, int index) {
        this.world = world;
        this.index = index;
    }

    void startTerm() {
        CoordinatorTerm term = new CoordinatorTerm(world, this, broker, rows);
        current = term;
        world.clock.note("shard %d: new term on broker %d", index, broker);
        term.start();
    }

    /** The broker to which a sender turns. */
    int route() {
        return deposed != null && !deposedIsQuiet && world.clock.chance(0.4) ? deposed.broker : broker;
    }

    /** The broker that a participant asks about an open transaction. */
    int routeQuestion() {
        return deposed != null && world.clock.chance(0.7) ? deposed.broker : broker;
    }

    /** The term that a broker runs at this moment. */
    @Nullable
    CoordinatorTerm on(int addressed) {
        if (deposed != null && deposed.broker == addressed) {
            world.reach(Situation.DEPOSED_COORDINATOR_ASKED);
            return deposed;
        }
        return addressed == broker ? current : null;
    }

    /** Gives a request to the term that the broker runs when the request arrives. */
    <T> Consumer<Consumer<Response<T>>> server(
            int addressed, BiConsumer<CoordinatorTerm, Consumer<Response<T>>> handler) {
        return respond -> {
            CoordinatorTerm term = on(addressed);
            if (term == null) {
                respond.accept(Response.unavailable());
            } else {
                handler.accept(term, respond);
            }
        };
    }

    boolean isCurrent(CoordinatorTerm term) {
        return term.equals(current);
    }

    boolean isRunning(CoordinatorTerm term) {
        return term.equals(current) || term.equals(deposed);
    }

    CoordinatorTerm current() {
        return Objects.requireNonNull(current);
    }

    void commit(List<Row> decided) {
        decided.forEach(row -> rows.compute(row.key(), (key, old) -> row.value()));
    }

    void failOver() {
        CoordinatorTerm former = current;
        if (former == null) {
            return;
        }
        current = null;
        List<List<Row>> uncommitted = former.uncommittedRows();
        int kept = world.clock.pick(uncommitted.size() + 1);
        uncommitted.subList(0, kept).forEach(this::commit);
        world.clock.note("shard %d: term ends, %d of %d writes survive", index, kept, uncommitted.size());
        if (kept > 0) {
            world.reach(Situation.DECISION_KEPT);
        }
        if (kept < uncommitted.size()) {
            world.reach(Situation.DECISION_LOST);
        }
        broker = world.clock.pick(World.BROKERS);
        if (deposed != null && deposed.broker == broker) {
            deposed = null;
        }
        if (broker != former.broker && world.clock.chance(0.6)) {
            deposed = former;
            deposedIsQuiet = world.clock.chance(0.4);
            world.clock.in(
                    world.clock.between(0, MAX_DEPOSED_MILLIS),
                    () -> deposed = former.equals(deposed) ? null : deposed);
        }
        world.clock.in(world.clock.between(0, MAX_ELECTION_MILLIS), this::startTerm);
    }

    /** An operator aborts some transaction. */
    void abortOne() {
        if (current != null) {
            List<TransactionDescription> open =
                    current.transactions.list("", id -> id.state() == TransactionState.OPEN, Integer.MAX_VALUE);
            if (!open.isEmpty()) {
                TransactionalId id = open.get(world.clock.pick(open.size())).id();
                world.clock.note("shard %d: an operator aborts %s", index, id);
                current.transactions.abort(id, TransactionNumbers.UNKNOWN, Response.reply(response -> {}));
            }
        }
    }

    void removeMembers(GroupId group) {
        if (current != null) {
            current.removeMembers(group);
        }
    }

    void onTick() {
        if (current != null) {
            current.onTick();
        }
        if (deposed != null && !deposedIsQuiet) {
            deposed.onTick();
        }
    }

    boolean isSettled() {
        return current != null && deposed == null && current.isIdle();
    }
}
