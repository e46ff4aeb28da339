package io.thalweg.broker.app;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.core.ConsoleAppender;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.slf4j.LoggerFactory;

/**
 * Writes the log on a thread of its own, so that a log file on a hung disk does not block every thread that logs.
 *
 * <p>A caller waits for its message, so a crash normally loses none. After one wait has timed out, callers do not wait
 * until the output makes progress. Messages that do not fit into the buffer meanwhile are dropped. Thread-safe.
 */
final class LogOutput extends OutputStream {
    static final int MAX_BUFFER_BYTES = 4 << 20;
    private static final long WRITE_WAIT_MILLIS = 100;
    private static final long CLOSE_WAIT_MILLIS = 2_000;

    private final PrintStream target;
    private final LongConsumer onDropped;

    // Guarded by this.
    private ByteArrayOutputStream buffer = new ByteArrayOutputStream();
    private long acceptedBytes;
    private long writtenBytes;
    private long droppedMessages;
    private boolean stalled;
    private boolean closed;

    /** @param onDropped receives the number of dropped messages when the output works again */
    LogOutput(PrintStream target, LongConsumer onDropped) {
        this.target = target;
        this.onDropped = onDropped;
    }

    /**
     * Starts, and takes over the root logger's output to standard error. The audit log has its own thread, and counts
     * the events that it drops.
     *
     * @return restores the previous output
     */
    Runnable install() {
        start();
        List<Runnable> restores = new ArrayList<>();
        if (LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME) instanceof Logger root) {
            root.iteratorForAppenders().forEachRemaining(appender -> {
                if (appender instanceof ConsoleAppender<?> console
                        && console.getTarget().equals("System.err")) {
                    OutputStream previous = console.getOutputStream();
                    console.setOutputStream(this);
                    restores.add(() -> console.setOutputStream(previous));
                }
            });
        }
        return () -> restores.forEach(Runnable::run);
    }

    void start() {
        Thread thread = new Thread(this::run, "thalweg-log");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) {
        if (buffer.size() > 0 && buffer.size() + length > MAX_BUFFER_BYTES) {
            droppedMessages++;
            return;
        }
        buffer.write(bytes, offset, length);
        acceptedBytes += length;
        notifyAll();
        if (!stalled) {
            awaitWritten(WRITE_WAIT_MILLIS);
        }
    }

    /** Waits a limited time for the buffered messages. The target stays open. */
    @Override
    public synchronized void close() {
        closed = true;
        notifyAll();
        awaitWritten(CLOSE_WAIT_MILLIS);
    }

    private synchronized void awaitWritten(long timeoutMillis) {
        long wanted = acceptedBytes;
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
        try {
            while (writtenBytes < wanted && deadline - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        stalled = writtenBytes < wanted;
    }

    private void run() {
        try {
            for (byte[] bytes = take(); bytes.length > 0; bytes = take()) {
                target.write(bytes, 0, bytes.length);
                target.flush();
                long dropped = onWritten(bytes.length);
                if (dropped > 0) {
                    onDropped.accept(dropped);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized byte[] take() throws InterruptedException {
        while (buffer.size() == 0 && !closed) {
            wait();
        }
        byte[] bytes = buffer.toByteArray();
        buffer = new ByteArrayOutputStream();
        return bytes;
    }

    /** Returns the number of dropped messages to report, once the buffer has room for the report. */
    private synchronized long onWritten(int bytes) {
        writtenBytes += bytes;
        stalled = false;
        notifyAll();
        long dropped = buffer.size() < MAX_BUFFER_BYTES / 2 ? droppedMessages : 0;
        droppedMessages -= dropped;
        return dropped;
    }
}
