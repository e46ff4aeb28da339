package io.thalweg.broker.transaction.coordinator;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The transactional ids of a shard, by name and by producer id, and in three queues in the order of their last use.
 * Some applications, such as Flink, use a new id for each transaction. The separate queue of such ids keeps them from
 * displacing the ids of long-lived producers.
 */
final class IdTable {
    /** How long the id of a removed member still tells the outcome of its last transaction. */
    static final long DISOWNED_MILLIS = 600_000;

    private final NavigableMap<String, IdState> byName = new TreeMap<>();
    private final Map<Long, IdState> byProducer = new HashMap<>();
    private final Set<IdState> disowned = new LinkedHashSet<>();
    private final Set<IdState> usedOnce = new LinkedHashSet<>();
    private final Set<IdState> reused = new LinkedHashSet<>();

    int size() {
        return byName.size();
    }

    @Nullable
    IdState get(TransactionalId id) {
        return byName.get(id.value());
    }

    @Nullable
    IdState ofProducer(long producerId) {
        return byProducer.get(producerId);
    }

    /** A view of the ids that sort after a text, in order. */
    Collection<IdState> after(String text) {
        return byName.tailMap(text, false).values();
    }

    void restore(IdState state) {
        byName.put(state.id.value(), state);
        byProducer.put(state.current.producerId(), state);
    }

    /** Fills the queues, after the last {@link #restore}. */
    void start() {
        byName.values().stream()
                .sorted(Comparator.comparingLong(state -> state.lastUsedMillis))
                .forEachOrdered(this::enqueue);
    }

    /** Adds an id or moves it to the end of its queue, and gives it this transaction. */
    void use(IdState state, TransactionRef current, long nowMillis) {
        byName.put(state.id.value(), state);
        byProducer.remove(state.current.producerId());
        byProducer.put(current.producerId(), state);
        state.current = current;
        state.lastUsedMillis = nowMillis;
        dequeue(state);
        enqueue(state);
    }

    void remove(IdState state) {
        byName.remove(state.id.value());
        byProducer.remove(state.current.producerId());
        dequeue(state);
    }

    /** The idle ids whose time is over. */
    List<IdState> expired(long nowMillis) {
        List<IdState> expired = new ArrayList<>();
        collectIdle(disowned, nowMillis - DISOWNED_MILLIS, expired);
        collectIdle(usedOnce, nowMillis - TransactionLimits.IDLE_MILLIS, expired);
        collectIdle(reused, nowMillis - TransactionLimits.IDLE_MILLIS, expired);
        return expired;
    }

    /** The idle id that makes room for a new one: a disowned id, else the oldest of the longer queue. */
    @Nullable
    IdState victim() {
        List<Set<IdState>> queues = usedOnce.size() >= reused.size()
                ? List.of(disowned, usedOnce, reused)
                : List.of(disowned, reused, usedOnce);
        for (Set<IdState> queue : queues) {
            for (IdState state : queue) {
                if (state.isIdle()) {
                    return state;
                }
            }
        }
        return null;
    }

    private static void collectIdle(Set<IdState> queue, long usedUntilMillis, List<IdState> into) {
        for (IdState state : queue) {
            if (state.lastUsedMillis > usedUntilMillis) {
                return;
            }
            if (state.isIdle()) {
                into.add(state);
            }
        }
    }

    private void enqueue(IdState state) {
        if (state.disowned) {
            disowned.add(state);
        } else if (state.uses > 1) {
            reused.add(state);
        } else {
            usedOnce.add(state);
        }
    }

    private void dequeue(IdState state) {
        disowned.remove(state);
        usedOnce.remove(state);
        reused.remove(state);
    }
}
