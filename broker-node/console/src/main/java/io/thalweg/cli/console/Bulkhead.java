package io.thalweg.cli.console;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Lets only so many calls of a costly kind run at once. Others wait a moment and are then refused. Thread-safe. */
final class Bulkhead {
    private final Semaphore places;
    private final Duration patience;
    private final Supplier<CommandFailure> refusal;

    Bulkhead(int max, Duration patience) {
        this(
                max,
                patience,
                () -> new CommandFailure(
                        ExitCode.UNREACHABLE,
                        "BUSY",
                        "this broker's console is busy",
                        "try again, or use the console of another broker"));
    }

    /** Refuses without waiting. */
    Bulkhead(int max, Supplier<CommandFailure> refusal) {
        this(max, Duration.ZERO, refusal);
    }

    private Bulkhead(int max, Duration patience, Supplier<CommandFailure> refusal) {
        this.refusal = refusal;
        this.places = new Semaphore(max, true);
        this.patience = patience;
    }

    <T> T run(Supplier<T> work) {
        if (!enter()) {
            throw refusal.get();
        }
        try {
            return work.get();
        } finally {
            places.release();
        }
    }

    private boolean enter() {
        try {
            return places.tryAcquire(patience.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
