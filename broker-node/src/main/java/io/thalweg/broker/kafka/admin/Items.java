package io.thalweg.broker.kafka.admin;

import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.rpc.RejectedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.protocol.Errors;

/**
 * Works through the items of one request, a few at a time, and answers each by itself. An item that is named twice is
 * refused, and answered once. Thread-safe.
 *
 * @param <I> an item
 * @param <V> what the work on it gives
 * @param <A> its answer
 */
final class Items<I, V, A> {

    static final int AT_ONCE = 16;

    /** No item is begun later than that after the request came: its client has given up by then, or is about to. */
    static final Duration PATIENCE = Duration.ofSeconds(25);

    /** Does what an item asks for. May also throw one of Kafka's {@code ApiException}s. */
    @FunctionalInterface
    interface Work<I, V> {
        CompletableFuture<V> begin(I item) throws RejectedException;
    }

    /** Makes the answer to an item, from either a value or a problem. */
    @FunctionalInterface
    interface Answer<I, V, A> {
        A of(I item, @Nullable V value, @Nullable Throwable problem);
    }

    private final Work<I, V> work;
    private final Answer<I, V, A> answer;
    private final Executor executor;
    private final LongSupplier nanos;
    private final long cameNanos;
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

    Items(Work<I, V> work, Answer<I, V, A> answer, Executor executor, LongSupplier nanos) {
        this.work = work;
        this.answer = answer;
        this.executor = executor;
        this.nanos = nanos;
        this.cameNanos = nanos.getAsLong();
    }

    static <I, V, A> Items<I, V, A> of(KafkaParts parts, Work<I, V> work, Answer<I, V, A> answer) {
        return new Items<>(work, answer, parts.readers(), parts.nanos());
    }

    /**
     * The answers in the order of the items. To be called once.
     *
     * @param identity equal for items that are about the same thing; comparable, because a client can choose equal
     *     hash codes
     */
    <K extends Comparable<K>> CompletableFuture<List<A>> run(Collection<I> items, Function<I, K> identity) {
        Map<K, List<I>> distinct = new LinkedHashMap<>();
        items.forEach(item -> distinct.computeIfAbsent(identity.apply(item), any -> new ArrayList<>(1))
                .add(item));
        List<CompletableFuture<A>> answers = new ArrayList<>(distinct.size());
        for (List<I> same : distinct.values()) {
            CompletableFuture<V> outcome = new CompletableFuture<>();
            answers.add(outcome.handle((value, problem) -> answer.of(same.get(0), value, problem)));
            waiting.add(() -> begin(same).whenComplete((value, problem) -> ended(outcome, value, problem)));
        }
        for (int begun = 0; begun < AT_ONCE; begun++) {
            beginNext();
        }
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> answers.stream().map(CompletableFuture::join).toList());
    }

    private CompletableFuture<V> begin(List<I> same) {
        try {
            if (same.size() > 1) {
                throw Errors.INVALID_REQUEST.exception("The request contains this item more than once.");
            }
            if (nanos.getAsLong() - cameNanos > PATIENCE.toNanos()) {
                throw Errors.REQUEST_TIMED_OUT.exception(
                        "Not attempted: the request timed out while processing earlier items. Retry the request.");
            }
            return work.begin(same.get(0));
        } catch (RejectedException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void ended(CompletableFuture<V> outcome, V value, @Nullable Throwable problem) {
        if (problem == null) {
            outcome.complete(value);
        } else {
            outcome.completeExceptionally(problem);
        }
        beginNext();
    }

    /** By the executor, so that items which end at once don't pile up on one stack. */
    private void beginNext() {
        Runnable next = waiting.poll();
        if (next != null) {
            executor.execute(next);
        }
    }
}
