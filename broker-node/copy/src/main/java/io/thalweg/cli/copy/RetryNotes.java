package io.thalweg.cli.copy;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RetriableException;
import io.thalweg.client.api.ThalwegException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Tells the operator of a continuous copy which side fails, at a limited rate, and when it has recovered. A side has
 * recovered when every piece of work that failed there has succeeded. Thread-safe.
 */
public final class RetryNotes {
    private static final Duration MIN_INTERVAL = Duration.ofSeconds(15);
    private static final String DETAIL = "cluster";

    /** Where a failure arose. */
    public enum Side {
        SOURCE,
        TARGET,
        REGISTRY,
        /** The failure does not say. */
        COPY;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Creates a failure that names this side. */
        public ThalwegException failure(ErrorReason reason, String message) {
            return ThalwegException.of(reason, message, Map.of(DETAIL, label()), null);
        }

        public static Side of(ThalwegException failure) {
            return Stream.of(values())
                    .filter(side -> side.label().equals(failure.details().get(DETAIL)))
                    .findAny()
                    .orElse(COPY);
        }
    }

    private static final class Outage {
        final Set<Object> work = new HashSet<>();
        long beganNanos;
        long nextNoteNanos;
        boolean reported;

        Outage(long nowNanos) {
            nextNoteNanos = nowNanos;
        }
    }

    private final Consumer<String> notes;
    private final LongSupplier nanos;
    private final Map<Side, Outage> outages = new EnumMap<>(Side.class);

    public RetryNotes(Consumer<String> notes, LongSupplier nanos) {
        this.notes = notes;
        this.nanos = nanos;
    }

    /** Makes the failures of a client name their side, and returns the client. */
    public ThalwegClient watch(Side side, ThalwegClient client) {
        client.copying().labelFailures(side.label());
        return client;
    }

    /** @param work identifies what is retried, such as a log */
    public void failed(Object work, RetriableException failure) {
        failed(Side.of(failure), work, failure);
    }

    public synchronized void failed(Side side, Object work, RetriableException failure) {
        long now = nanos.getAsLong();
        Outage outage = outages.computeIfAbsent(side, unused -> new Outage(now));
        if (outage.work.isEmpty()) {
            outage.beganNanos = now;
        }
        outage.work.add(work);
        if (now - outage.nextNoteNanos >= 0) {
            outage.nextNoteNanos = now + MIN_INTERVAL.toNanos();
            outage.reported = true;
            notes.accept(
                    "the " + side.label() + " is failing; retrying: " + failure.reason() + ": " + failure.getMessage());
        }
    }

    /** The work has succeeded, or is not needed any more. */
    public synchronized void succeeded(Object work) {
        outages.forEach((side, outage) -> {
            if (outage.work.remove(work) && outage.work.isEmpty() && outage.reported) {
                outage.reported = false;
                notes.accept("the " + side.label() + " has recovered after "
                        + Duration.ofNanos(nanos.getAsLong() - outage.beganNanos)
                                .toSeconds() + " s");
            }
        });
    }

    public synchronized boolean isFailing(Side side) {
        Outage outage = outages.get(side);
        return outage != null && !outage.work.isEmpty();
    }
}
