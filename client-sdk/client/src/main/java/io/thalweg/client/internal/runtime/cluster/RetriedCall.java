package io.thalweg.client.internal.runtime.cluster;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.retry.Verdict;
import io.thalweg.codec.retry.Backoff;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One request that is tried again, here or elsewhere, until it succeeds, is refused, or its deadline has passed. Runs
 * on the loop.
 */
public final class RetriedCall<T> {
    private final Loop loop;
    private final Clocks clocks;
    private final long deadlineNanos;
    private final Route route;
    private final Effect effect;
    private final Function<BrokerAddress, CompletableFuture<T>> attempt;
    private final Backoff.Series backoff = Backoff.CLIENT_MILLIS.series();
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private @Nullable BrokerError last;
    /** Why an attempt may have taken effect although it failed, or null. */
    private volatile @Nullable BrokerError doubt;
    /** Whether an attempt was sent, and its failure has not been examined. */
    private volatile boolean inFlight;

    /** What a request does. */
    public enum Effect {
        /** It changes nothing, so only the last attempt counts. */
        NONE,
        /**
         * It changes the cluster: once an attempt had an unknown outcome, so has the call, whatever later attempts are
         * told.
         */
        CHANGE
    }

    private RetriedCall(
            Loop loop,
            Clocks clocks,
            long timeoutMillis,
            Route route,
            Effect effect,
            Function<BrokerAddress, CompletableFuture<T>> attempt) {
        this.loop = loop;
        this.clocks = clocks;
        this.deadlineNanos = clocks.nowNanos() + timeoutMillis * 1_000_000;
        this.route = route;
        this.effect = effect;
        this.attempt = attempt;
    }

    /** Where the next attempt goes, and what an error taught. Called on the loop. */
    public interface Route {
        /**
         * The broker to ask, or null if there is none at the moment.
         *
         * @throws ThalwegException if there will be none
         */
        @Nullable
        BrokerAddress target();

        /**
         * Whether the first attempt may run on the calling thread if the loop is idle, which saves waking the loop. It
         * can then overtake an earlier call.
         */
        default boolean mayStartInline() {
            return false;
        }

        /** An attempt failed; true if the next one should follow at once, because it will go to a better place. */
        default boolean learn(BrokerError error) {
            return false;
        }

        /** Why there is no broker to ask, or null if that is not known. */
        default @Nullable BrokerError problem() {
            return null;
        }

        /** Whether this error ends the call. */
        default boolean isFinal(BrokerError error) {
            return Verdict.of(error) == Verdict.GIVE_UP;
        }
    }

    /** Starts the call. */
    public static <T> RetriedCall<T> start(
            Loop loop,
            Clocks clocks,
            long timeoutMillis,
            Route route,
            Effect effect,
            Function<BrokerAddress, CompletableFuture<T>> attempt) {
        RetriedCall<T> call = new RetriedCall<>(loop, clocks, timeoutMillis, route, effect, attempt);
        if (!loop.tryInline(route::mayStartInline, call.guarded(call::attempt))) {
            call.soon(call::attempt);
        }
        return call;
    }

    /** Completes on the loop or on a thread of the network. */
    public CompletableFuture<T> result() {
        return result;
    }

    /** Fails the call with {@code CLOSED}, when the loop will run no further attempt. From any thread. */
    void close() {
        result.completeExceptionally(
                effect == Effect.CHANGE && (inFlight || doubt != null)
                        ? ThalwegException.withUnknownOutcome(
                                ErrorReason.CLOSED,
                                "the client was closed while it waited for a response; the request may have taken effect",
                                Map.of(),
                                null)
                        : ThalwegException.of(ErrorReason.CLOSED, "the client was closed"));
    }

    private void soon(Runnable step) {
        later(0, step);
    }

    private void later(long millis, Runnable step) {
        if (!loop.after(millis, guarded(step))) {
            close();
        }
    }

    /** Whatever goes wrong in a step ends the call: somebody waits for it. */
    private Runnable guarded(Runnable step) {
        return () -> {
            try {
                step.run();
            } catch (RuntimeException | Error e) {
                fail(ThalwegException.from(e));
            }
        };
    }

    private void attempt() {
        if (result.isDone()) {
            return;
        }
        if (clocks.nowNanos() - deadlineNanos >= 0) {
            fail(expired());
            return;
        }
        BrokerAddress target;
        try {
            target = route.target();
        } catch (ThalwegException e) {
            fail(e);
            return;
        }
        if (target == null) {
            later(backoff.next(), this::attempt);
            return;
        }
        inFlight = true;
        CompletableFuture<T> answer = ask(target);
        BrokerError before = last;
        if (before != null) {
            // An attempt may take as long as the whole call; what is left for this one is less.
            Timeouts.orTimeout(answer, Math.max(1, deadlineNanos - clocks.nowNanos()), TimeUnit.NANOSECONDS);
        }
        answer.whenComplete((value, failure) -> {
            if (failure == null) {
                result.complete(value);
            } else if (failure instanceof TimeoutException && before != null) {
                soon(() -> failed(BrokerError.of(
                        ErrorReason.TIMED_OUT,
                        "no response in time; the previous attempt failed with: " + before.message())));
            } else {
                soon(() -> failed(BrokerError.from(failure)));
            }
        });
    }

    /** What cannot even be sent is refused here: no broker has seen it, and no other attempt would end otherwise. */
    private CompletableFuture<T> ask(BrokerAddress target) {
        try {
            return attempt.apply(target);
        } catch (ThalwegException e) {
            throw e;
        } catch (RuntimeException e) {
            throw ThalwegException.of(ErrorReason.INVALID_REQUEST, "the request cannot be sent: " + e, Map.of(), e);
        }
    }

    private void failed(BrokerError error) {
        last = error;
        if (effect == Effect.CHANGE && error.reason().outcomeUnknown()) {
            doubt = error;
        }
        inFlight = false;
        boolean atOnce = route.learn(error);
        if (route.isFinal(error)) {
            fail(error.toException());
        } else if (atOnce) {
            soon(this::attempt);
        } else {
            later(backoff.next(), this::attempt);
        }
    }

    private void fail(ThalwegException cause) {
        BrokerError earlier = doubt;
        result.completeExceptionally(
                earlier == null || cause.outcomeUnknown()
                        ? cause
                        : ThalwegException.of(
                                earlier.reason(),
                                "an earlier attempt may have succeeded; the last one failed with " + cause.reason()
                                        + ": " + cause.getMessage(),
                                cause.details(),
                                cause));
    }

    private ThalwegException expired() {
        BrokerError known = last != null ? last : route.problem();
        if (known == null) {
            return ThalwegException.withoutEffect(
                    ErrorReason.TIMED_OUT, "timed out finding a broker for the request", Map.of(), null);
        }
        return ThalwegException.of(
                known.reason(),
                "gave up after retries; the last attempt failed with: " + known.message(),
                Map.copyOf(known.details()),
                null);
    }
}
