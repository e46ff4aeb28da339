package io.thalweg.cli.copy;

import io.thalweg.client.api.RetriableException;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Tells the operator of a continuous copy what is being retried, at a limited rate. Thread-safe. */
public final class RetryNotes {
    private static final Duration MIN_INTERVAL = Duration.ofSeconds(15);

    private final Consumer<String> notes;
    private final LongSupplier nanos;
    private long nextNanos;

    public RetryNotes(Consumer<String> notes, LongSupplier nanos) {
        this.notes = notes;
        this.nanos = nanos;
        this.nextNanos = nanos.getAsLong();
    }

    public synchronized void report(RetriableException failure) {
        long now = nanos.getAsLong();
        if (now - nextNanos >= 0) {
            nextNanos = now + MIN_INTERVAL.toNanos();
            notes.accept("retrying: " + failure.reason() + ": " + failure.getMessage());
        }
    }
}
