package io.thalweg.stream.deadline;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Puts a deadline on one blocking exchange with another system.
 *
 * <p>A socket's timeout limits only a single read. It covers neither name resolution, nor writes, nor a response that
 * arrives byte by byte, and an interrupt ends none of these. The exchange therefore runs on a daemon thread, which the
 * caller abandons at the deadline.
 */
public final class BoundedCall {
    private final Semaphore progress = new Semaphore(0);
    private final boolean interrupts;
    private volatile Duration timeout;
    private volatile boolean abandoned;

    /** The blocking work. */
    public interface Exchange<T> {
        T run() throws IOException;
    }

    /** The deadline has passed. The other system may still carry out the request. */
    public static final class DeadlineException extends IOException {
        private static final long serialVersionUID = 1L;

        private DeadlineException(Duration timeout) {
            super("timed out after " + timeout.toSeconds() + " s");
        }
    }

    public BoundedCall(Duration timeout) {
        this(timeout, true);
    }

    private BoundedCall(Duration timeout, boolean interrupts) {
        this.timeout = timeout;
        this.interrupts = interrupts;
    }

    /**
     * For an exchange that may read a shared file channel, which an interrupt would close. The exchange checks {@link
     * #isAbandoned} instead.
     */
    public static BoundedCall withoutInterrupt(Duration timeout) {
        return new BoundedCall(timeout, false);
    }

    public boolean isAbandoned() {
        return abandoned;
    }

    /** Starts a new timeout. A transfer calls this after each fixed amount, so that its deadline follows its size. */
    public void renew(Duration next) {
        timeout = next;
        progress.release();
    }

    /**
     * Returns the result of the exchange, or throws its failure.
     *
     * @param abort releases the socket or process of an abandoned exchange. It has its own thread, because closing a
     *     TLS socket waits for a blocked write
     */
    public <T> T run(Exchange<T> exchange, Runnable abort) throws IOException {
        var task = new FutureTask<>(exchange::run);
        start(() -> {
            task.run();
            progress.release();
        });
        try {
            while (!task.isDone()) {
                if (!progress.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                    throw new DeadlineException(timeout);
                }
            }
            return task.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e);
        } finally {
            if (task.cancel(interrupts)) {
                abandoned = true;
                start(abort);
            }
        }
    }

    private static void start(Runnable work) {
        var thread = new Thread(work, "bounded-call");
        thread.setDaemon(true);
        thread.start();
    }
}
