package io.thalweg.client.api.listener;

import io.thalweg.codec.retry.Backoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A retry policy: the number of attempts for a record, and the delays between them. Immutable. */
public final class Retry {
    private static final Duration DEFAULT_MAX_DELAY = Duration.ofSeconds(30);
    private static final int MOST_CAUSES = 32;
    private static final Duration OUTAGE = Duration.ofMinutes(1);
    private static final int MIN_DERIVED_ATTEMPTS = 5;
    private static final int MAX_DERIVED_ATTEMPTS = 1_000;

    private final int attempts;
    private final boolean fixedAttempts;
    private final Duration firstDelay;
    private final Duration maxDelay;
    private final List<Class<? extends Throwable>> nonRetriable;

    private Retry(
            int attempts,
            boolean fixedAttempts,
            Duration firstDelay,
            Duration maxDelay,
            List<Class<? extends Throwable>> nonRetriable) {
        if (attempts < 1) {
            throw new IllegalArgumentException(
                    "attempts includes the first one and must be positive, but is " + attempts);
        }
        if (firstDelay.isNegative() || maxDelay.isNegative()) {
            throw new IllegalArgumentException("the delay of a retry must not be negative");
        }
        this.attempts = fixedAttempts ? attempts : attemptsToOutlastOutage(firstDelay, maxDelay);
        this.fixedAttempts = fixedAttempts;
        this.firstDelay = firstDelay;
        this.maxDelay = maxDelay;
        this.nonRetriable = List.copyOf(nonRetriable);
    }

    private static int attemptsToOutlastOutage(Duration firstDelay, Duration maxDelay) {
        Duration cap = Collections.min(List.of(maxDelay, OUTAGE));
        Duration delay = Collections.min(List.of(firstDelay, cap));
        Duration total = Duration.ZERO;
        int attempts = 1;
        while (!delay.isZero() && total.compareTo(OUTAGE) < 0 && attempts < MAX_DERIVED_ATTEMPTS) {
            total = total.plus(delay);
            delay = Collections.min(List.of(delay.multipliedBy(2), cap));
            attempts++;
        }
        return Math.max(MIN_DERIVED_ATTEMPTS, attempts);
    }

    /** Returns a policy with a single attempt. */
    public static Retry none() {
        return backoff(1, Duration.ZERO);
    }

    /**
     * Returns a policy with exponential backoff. {@code attempts} includes the first attempt. The delay doubles up to
     * 30 s; a first delay above 30 s stays constant.
     */
    public static Retry backoff(int attempts, Duration firstDelay) {
        return new Retry(attempts, true, firstDelay, defaultMaxDelay(firstDelay), List.of());
    }

    /**
     * Like {@link #backoff(int, Duration)}, with as many attempts as outlast an outage of one minute, also after a call
     * of {@link #maxDelay}. It makes 5 to 1,000 attempts, and 5 if there is no delay. An existing queue keeps its own
     * delivery limit.
     */
    public static Retry backoff(Duration firstDelay) {
        return new Retry(MIN_DERIVED_ATTEMPTS, false, firstDelay, defaultMaxDelay(firstDelay), List.of());
    }

    private static Duration defaultMaxDelay(Duration firstDelay) {
        return Collections.max(List.of(firstDelay, DEFAULT_MAX_DELAY));
    }

    /** Like {@link #backoff(int, Duration)}, but retries until an attempt succeeds. */
    public static Retry forever(Duration firstDelay) {
        return backoff(Integer.MAX_VALUE, firstDelay);
    }

    /** Returns a copy with this maximum delay. */
    public Retry maxDelay(Duration delay) {
        return new Retry(attempts, fixedAttempts, firstDelay, delay, nonRetriable);
    }

    /**
     * Returns a copy that does not retry if the exception, or one of its causes, has this type. Call it once for each
     * type.
     */
    public Retry unless(Class<? extends Throwable> type) {
        List<Class<? extends Throwable>> more = new ArrayList<>(nonRetriable);
        more.add(Objects.requireNonNull(type, "the type of the exception must not be null"));
        return new Retry(attempts, fixedAttempts, firstDelay, maxDelay, more);
    }

    /** Returns the number of attempts, including the first; {@code Integer.MAX_VALUE} if there is no limit. */
    public int maxAttempts() {
        return attempts;
    }

    /** Returns false if the number of attempts follows from the delays, as with {@link #backoff(Duration)}. */
    public boolean hasFixedAttempts() {
        return fixedAttempts;
    }

    /** Returns the delay after the first attempt. */
    public Duration initialBackoff() {
        return Collections.min(List.of(firstDelay, maxDelay));
    }

    /** Returns the delay at which the doubling ends. */
    public Duration maxBackoff() {
        return maxDelay;
    }

    /** Returns the delay after the given attempt, counted from 1, has failed. Empty if no attempt follows. */
    public Optional<Duration> delayAfter(int attempt, Throwable failure) {
        if (attempt >= attempts || isNonRetriable(failure)) {
            return Optional.empty();
        }
        var backoff = new Backoff(TimeUnit.NANOSECONDS.convert(firstDelay), TimeUnit.NANOSECONDS.convert(maxDelay));
        long nanos = backoff.delay(attempt - 1);
        return Optional.of(nanos == backoff.max() ? maxDelay : Duration.ofNanos(nanos));
    }

    /** Returns whether the failure, or one of its causes, has a type that was passed to {@link #unless}. */
    public boolean isNonRetriable(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MOST_CAUSES)
                .anyMatch(cause -> nonRetriable.stream().anyMatch(type -> type.isInstance(cause)));
    }
}
