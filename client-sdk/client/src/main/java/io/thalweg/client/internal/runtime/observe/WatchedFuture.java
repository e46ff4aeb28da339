package io.thalweg.client.internal.runtime.observe;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A future that knows whether it is observed: whether somebody has waited for it, read its failure, or attached an
 * action that receives failures. Observing a dependent future counts too. An action for successes alone does not, and
 * neither does {@link CompletableFuture#allOf}, which calls no method of its arguments.
 */
public class WatchedFuture<T> extends CompletableFuture<T> {
    @SuppressWarnings("UnnecessaryLambda") // A state, which needs one instance.
    private static final Runnable OBSERVED = () -> {};

    @SuppressWarnings("rawtypes") // A class literal has no type arguments.
    private static final AtomicReferenceFieldUpdater<WatchedFuture, Runnable> STATE =
            AtomicReferenceFieldUpdater.newUpdater(WatchedFuture.class, Runnable.class, "state");

    private final WatchedFuture<?> root;
    private final long threadId = Thread.currentThread().threadId();
    /** Of a root: null, then perhaps the action of {@link #onObserved}, and finally {@link #OBSERVED}. */
    private volatile @Nullable Runnable state;

    /** @param source the future on which this one depends */
    @SuppressWarnings("this-escape") // Only its own field receives it.
    public WatchedFuture(@Nullable WatchedFuture<?> source) {
        this.root = source == null ? this : source.root;
    }

    /** Attaches an action of the library, which does not count as an observer. */
    public static <T> void peek(CompletableFuture<T> future, BiConsumer<T, @Nullable Throwable> action) {
        if (future instanceof WatchedFuture<T> watched) {
            watched.peek(action);
        } else {
            future.whenComplete(action);
        }
    }

    private void peek(BiConsumer<T, @Nullable Throwable> action) {
        super.whenComplete(action);
    }

    /** The thread that created this future. */
    public long threadId() {
        return threadId;
    }

    /** Whether {@link #onObserved} would accept an action. */
    public boolean isUnclaimed() {
        return root.state == null;
    }

    /** Runs the action at the first observation. Returns false if that is past, or if there is an action already. */
    public boolean onObserved(Runnable action) {
        return STATE.compareAndSet(root, null, action);
    }

    private void observe() {
        Runnable action = STATE.getAndSet(root, OBSERVED);
        if (action != null) {
            action.run();
        }
    }

    private void observeIfDone() {
        if (isDone()) {
            observe();
        }
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new WatchedFuture<>(this);
    }

    /** Another future, as in {@code thenCompose}, calls this method to adopt the outcome. */
    @Override
    public CompletableFuture<T> toCompletableFuture() {
        observe();
        return this;
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        observe();
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        observe();
        return super.get(timeout, unit);
    }

    @Override
    public T join() {
        observe();
        return super.join();
    }

    @Override
    public T getNow(T valueIfAbsent) {
        observeIfDone();
        return super.getNow(valueIfAbsent);
    }

    @Override
    public boolean isCompletedExceptionally() {
        observeIfDone();
        return super.isCompletedExceptionally();
    }

    @Override
    public State state() {
        observeIfDone();
        return super.state();
    }

    @Override
    public Throwable exceptionNow() {
        observeIfDone();
        return super.exceptionNow();
    }

    @Override
    public CompletableFuture<T> whenComplete(BiConsumer<? super T, ? super Throwable> action) {
        observe();
        return super.whenComplete(action);
    }

    @Override
    public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> action) {
        return whenCompleteAsync(action, defaultExecutor());
    }

    @Override
    public CompletableFuture<T> whenCompleteAsync(BiConsumer<? super T, ? super Throwable> action, Executor executor) {
        observe();
        return super.whenCompleteAsync(action, executor);
    }

    @Override
    public <U> CompletableFuture<U> handle(BiFunction<? super T, Throwable, ? extends U> action) {
        observe();
        return super.handle(action);
    }

    @Override
    public <U> CompletableFuture<U> handleAsync(BiFunction<? super T, Throwable, ? extends U> action) {
        return handleAsync(action, defaultExecutor());
    }

    @Override
    public <U> CompletableFuture<U> handleAsync(
            BiFunction<? super T, Throwable, ? extends U> action, Executor executor) {
        observe();
        return super.handleAsync(action, executor);
    }

    @Override
    public CompletableFuture<T> exceptionally(Function<Throwable, ? extends T> action) {
        observe();
        return super.exceptionally(action);
    }

    @Override
    public CompletableFuture<T> exceptionallyAsync(Function<Throwable, ? extends T> action) {
        return exceptionallyAsync(action, defaultExecutor());
    }

    @Override
    public CompletableFuture<T> exceptionallyAsync(Function<Throwable, ? extends T> action, Executor executor) {
        observe();
        return super.exceptionallyAsync(action, executor);
    }

    @Override
    public CompletableFuture<T> exceptionallyCompose(Function<Throwable, ? extends CompletionStage<T>> action) {
        observe();
        return super.exceptionallyCompose(action);
    }

    @Override
    public CompletableFuture<T> exceptionallyComposeAsync(Function<Throwable, ? extends CompletionStage<T>> action) {
        return exceptionallyComposeAsync(action, defaultExecutor());
    }

    @Override
    public CompletableFuture<T> exceptionallyComposeAsync(
            Function<Throwable, ? extends CompletionStage<T>> action, Executor executor) {
        observe();
        return super.exceptionallyComposeAsync(action, executor);
    }
}
