package io.thalweg.client.testing;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;

/** A clock that moves only when a test advances it. Pass it to the fakes and to the code under test. Thread-safe. */
public final class ManualClock extends Clock {
    private final AtomicReference<Instant> now;
    private final List<Runnable> watchers;
    private final ZoneId zone;

    /** Creates a clock set to 2000-01-01T00:00:00Z. */
    public ManualClock() {
        this(Instant.parse("2000-01-01T00:00:00Z"));
    }

    public ManualClock(Instant start) {
        this(
                new AtomicReference<>(Objects.requireNonNull(start, "the start must not be null")),
                new CopyOnWriteArrayList<>(),
                ZoneOffset.UTC);
    }

    private ManualClock(AtomicReference<Instant> now, List<Runnable> watchers, ZoneId zone) {
        this.now = now;
        this.watchers = watchers;
        this.zone = zone;
    }

    /**
     * Advances the clock. {@link FakeProducer} sends whose delivery timeout expires fail before this method returns.
     */
    public void advance(Duration time) {
        if (time.isNegative()) {
            throw new IllegalArgumentException("a clock only moves forward, and cannot advance by " + time);
        }
        now.updateAndGet(before -> before.plus(time));
        watchers.forEach(Runnable::run);
    }

    /** Runs the task after each advance. Running the returned object unregisters the task. */
    Runnable watch(Runnable task) {
        watchers.add(task);
        return () -> watchers.remove(task);
    }

    boolean hasPassed(Duration time, Instant since) {
        return Duration.between(since, instant()).compareTo(time) >= 0;
    }

    @Override
    public Instant instant() {
        return Objects.requireNonNull(now.get());
    }

    @Override
    public ZoneId getZone() {
        return zone;
    }

    /** A view in another zone, which moves with this clock. */
    @Override
    public ManualClock withZone(ZoneId other) {
        return new ManualClock(now, watchers, other);
    }

    @Override
    public String toString() {
        return "ManualClock[" + instant() + "]";
    }
}
