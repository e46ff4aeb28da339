package io.thalweg.stream;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A call that queues its caller's operations until a delegate call can be started, and then forwards them in order. The
 * queue stays short because the call is not ready until it is drained.
 *
 * <p>After {@link #start}, the first of these events decides the outcome, and later ones cannot change it:
 *
 * <ul>
 *   <li>{@link #proceed} starts the delegate, which is from then on responsible for closing the listener.
 *   <li>{@link #fail} or {@link #cancel} closes the listener and discards the queue. No delegate is started.
 * </ul>
 *
 * <p>The lock is never held while the delegate or the listener runs, because the listener may wait for a thread that is
 * sending. Once the queue is drained, forwarding a message costs one volatile read, with no lock and no allocation.
 */
public abstract class DeferredCall<Q, A> extends ClientCall<Q, A> {
    private final Object lock = new Object();

    // Guarded by the lock:
    private final Queue<Consumer<ClientCall<Q, A>>> pending = new ArrayDeque<>();
    private boolean failed;

    /** Guarded by the lock. Set from the start until the outcome is decided. */
    private @Nullable Listener<A> waiting;

    /** Set under the lock when the queue is empty, so that no operation overtakes a queued one. */
    private volatile @Nullable ClientCall<Q, A> delegate;

    /** Called by {@link #start}. Must lead to {@link #proceed} or {@link #fail}, now or later and on any thread. */
    protected abstract void prepare(Listener<A> listener, Metadata headers);

    /** Called before the listener is closed when the call ends without a delegate. */
    protected void onAbandoned() {}

    @Override
    public final void start(Listener<A> listener, Metadata headers) {
        synchronized (lock) {
            waiting = listener;
        }
        prepare(listener, headers);
    }

    /** Returns whether the call has started and its outcome is not decided yet. */
    protected final boolean isWaiting() {
        synchronized (lock) {
            return waiting != null;
        }
    }

    /** Starts the delegate and replays the queue, unless the outcome is already decided. */
    protected final void proceed(ClientCall<Q, A> call, Listener<A> listener, Metadata headers) {
        synchronized (lock) {
            if (waiting == null) {
                return;
            }
            waiting = null;
        }
        try {
            call.start(listener, headers);
            for (var operation = nextOrHandOver(call); operation != null; operation = nextOrHandOver(call)) {
                operation.accept(call);
            }
        } catch (RuntimeException e) {
            synchronized (lock) {
                failed = true;
                pending.clear();
            }
            call.cancel("the call cannot be started", e);
            return;
        }
        if (call.isReady()) {
            listener.onReady(); // The delegate may have reported this while isReady() still returned false.
        }
    }

    private @Nullable Consumer<ClientCall<Q, A>> nextOrHandOver(ClientCall<Q, A> call) {
        synchronized (lock) {
            if (pending.isEmpty()) {
                delegate = call;
            }
            return pending.poll();
        }
    }

    /** Closes the listener with this status, unless the outcome is already decided. */
    protected final void fail(Status status) {
        Listener<A> listener;
        synchronized (lock) {
            listener = waiting;
            if (listener == null) {
                return;
            }
            waiting = null;
            failed = true;
            pending.clear();
        }
        onAbandoned();
        listener.onClose(status, new Metadata());
    }

    private void runOrQueue(Consumer<ClientCall<Q, A>> operation) {
        ClientCall<Q, A> call;
        synchronized (lock) {
            call = delegate;
            if (call == null) {
                if (!failed) {
                    pending.add(operation);
                }
                return;
            }
        }
        operation.accept(call);
    }

    @Override
    public final void request(int messages) {
        ClientCall<Q, A> call = delegate;
        if (call != null) {
            call.request(messages);
        } else {
            runOrQueue(started -> started.request(messages));
        }
    }

    @Override
    public final void sendMessage(Q message) {
        ClientCall<Q, A> call = delegate;
        if (call != null) {
            call.sendMessage(message);
        } else {
            runOrQueue(started -> started.sendMessage(message));
        }
    }

    @Override
    public final void halfClose() {
        runOrQueue(ClientCall::halfClose);
    }

    @Override
    public final void cancel(@Nullable String message, @Nullable Throwable cause) {
        fail(Status.CANCELLED.withDescription(message).withCause(cause));
        runOrQueue(started -> started.cancel(message, cause));
    }

    @Override
    public final boolean isReady() {
        ClientCall<Q, A> call = delegate;
        return call != null && call.isReady();
    }
}
