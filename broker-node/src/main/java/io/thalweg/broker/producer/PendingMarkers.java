package io.thalweg.broker.producer;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** The transaction markers above the high watermark, in log order. */
final class PendingMarkers {
    record Pending(long offset, long producerId, long number, long appendTimeMillis) {}

    private final Deque<Pending> all = new ArrayDeque<>();
    private final Map<Long, Deque<Pending>> byProducer = new HashMap<>();

    void add(Pending marker) {
        all.add(marker);
        byProducer
                .computeIfAbsent(marker.producerId(), id -> new ArrayDeque<>(2))
                .add(marker);
    }

    /** The highest number among a producer's markers; 0 if it has none. */
    long highestNumber(long producerId) {
        Deque<Pending> markers = byProducer.get(producerId);
        return markers == null
                ? 0
                : markers.stream().mapToLong(Pending::number).max().orElse(0);
    }

    /** Removes the markers below an offset, and passes them on in log order. */
    void removeBelow(long offset, Consumer<Pending> removed) {
        while (!all.isEmpty() && all.getFirst().offset() < offset) {
            removed.accept(forget(all.removeFirst()));
        }
    }

    void removeFrom(long offset) {
        while (!all.isEmpty() && all.getLast().offset() >= offset) {
            forget(all.removeLast());
        }
    }

    private Pending forget(Pending marker) {
        byProducer.computeIfPresent(marker.producerId(), (id, markers) -> {
            markers.remove(marker);
            return markers.isEmpty() ? null : markers;
        });
        return marker;
    }
}
