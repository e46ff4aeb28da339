package io.thalweg.broker.transaction.coordinator;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Responses that wait for the markers of an id's earlier transactions. */
final class MarkerWaits {
    static final long MAX_WAIT_MILLIS = 5_000;

    private record Wait(BooleanSupplier over, long deadlineMillis, Runnable done, Runnable timedOut) {}

    private final CoordinatorHost host;
    private final Map<IdState, List<Wait>> waits = new LinkedHashMap<>();

    MarkerWaits(CoordinatorHost host) {
        this.host = host;
    }

    /** Responds with the result as soon as the condition holds, or with CONCURRENT if that takes too long. */
    <T> void respondWhen(IdState state, BooleanSupplier over, T result, Reply<T> reply) {
        if (over.getAsBoolean()) {
            reply.done(result);
            return;
        }
        waits.computeIfAbsent(state, id -> new ArrayList<>())
                .add(new Wait(
                        over,
                        host.steadyMillis() + MAX_WAIT_MILLIS,
                        () -> reply.done(result),
                        () -> Objection.concurrent(state.id).refuse(reply)));
    }

    /** A participant has stored a marker of this id. */
    void onMarker(IdState state) {
        take(state, wait -> wait.over().getAsBoolean())
                .forEach(wait -> wait.done().run());
    }

    void onTick() {
        long now = host.steadyMillis();
        for (IdState state : List.copyOf(waits.keySet())) {
            take(state, wait -> wait.deadlineMillis() <= now)
                    .forEach(wait -> wait.timedOut().run());
        }
    }

    private List<Wait> take(IdState state, Predicate<Wait> due) {
        List<Wait> waiting = waits.get(state);
        if (waiting == null) {
            return List.of();
        }
        List<Wait> taken = waiting.stream().filter(due).toList();
        waiting.removeIf(due);
        if (waiting.isEmpty()) {
            waits.remove(state);
        }
        return taken;
    }
}
