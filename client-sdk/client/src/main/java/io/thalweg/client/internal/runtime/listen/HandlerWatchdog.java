package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.listener.StalledHandler;
import io.thalweg.client.internal.runtime.cluster.Alarm;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import io.thalweg.client.internal.runtime.observe.StallLog;
import io.thalweg.client.internal.runtime.port.MemberStall;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Times the calls of a listener's handler: it reports those that stall, and interrupts those that exceed the handler
 * timeout. Thread-safe.
 *
 * <p>Only the worker turns a timeout into a failure, after the handler has returned. Until then the task stays active,
 * so ordering and transactions need no rule of their own for a handler that ignores the interrupt.
 */
public final class HandlerWatchdog {
    private static final Logger LOG = LoggerFactory.getLogger(HandlerWatchdog.class);
    private static final long MIN_CHECK_NANOS = 10_000_000;
    private static final long MAX_CHECK_NANOS = 500_000_000;

    private final String group;
    private final Clocks clocks;
    private final long timeoutNanos;
    private final Map<Thread, Call> calls = new ConcurrentHashMap<>();
    /** Belongs to the client's loop. */
    private final StallLog stallLog = new StallLog(LOG);

    private volatile Runnable removeGauge = () -> {};
    private volatile @Nullable Alarm nextCheck;
    private volatile boolean closed;

    /** One call of the application's handler. */
    interface Invocation {
        void run() throws Exception;
    }

    public HandlerWatchdog(ListenerSettings<?, ?> settings, Clocks clocks) {
        Duration timeout = settings.handlerTimeout();
        this.group = settings.group();
        this.clocks = clocks;
        this.timeoutNanos = timeout == null ? Long.MAX_VALUE : Clocks.nanosOf(timeout);
    }

    /** Enables the checks. Without them, as in a fake, a call that is too long fails only when it returns. */
    void start(ClientCore core) {
        removeGauge = core.meters()
                .gauge(
                        "thalweg.listener.stalled.handlers",
                        "Handler calls that have run for 30 s",
                        () -> stalled().size(),
                        "group",
                        group);
        nextCheck = core.alarm(core.loop().inlineIf(this::isNothingDue, this::schedule, this::check));
        schedule();
    }

    /** @throws TimeoutException if the call exceeded the timeout, whether the handler returned or threw */
    void call(ConsumerRecord<?, ?> record, Invocation handler) throws Exception {
        Call call = new Call(record, clocks.nowNanos());
        calls.put(call.worker, call);
        schedule();
        try {
            handler.run();
        } catch (Exception e) {
            call.throwIfTimedOut(e);
            throw e;
        } finally {
            call.end();
            calls.remove(call.worker);
        }
        call.throwIfTimedOut(null);
    }

    /** The alarm is set only while a handler runs. */
    private void schedule() {
        Alarm alarm = nextCheck;
        if (alarm != null && !alarm.isSet() && !closed && !calls.isEmpty()) {
            alarm.setWithin(Math.max(MIN_CHECK_NANOS, Math.min(MAX_CHECK_NANOS, timeoutNanos / 10)));
        }
    }

    private boolean isNothingDue() {
        long now = clocks.nowNanos();
        long dueNanos = Math.min(timeoutNanos, MemberStall.THRESHOLD_NANOS);
        return calls.values().stream().allMatch(call -> now - call.startNanos < dueNanos);
    }

    private void check() {
        if (closed) {
            return;
        }
        schedule();
        long now = clocks.nowNanos();
        List<Call> stalled = stalledCalls(now);
        if (!stalled.isEmpty()) {
            stallLog.warn(now, stalled.get(0).warning(now, stalled.size()), stalled.get(0).worker);
        }
        calls.values().forEach(call -> call.interruptIfDue(now));
    }

    private List<Call> stalledCalls(long nowNanos) {
        return calls.values().stream()
                .filter(call -> nowNanos - call.startNanos >= MemberStall.THRESHOLD_NANOS)
                .sorted(Comparator.comparingLong(call -> call.startNanos - nowNanos))
                .toList();
    }

    /** Returns the stalled calls, the longest first. */
    public List<StalledHandler> stalled() {
        long now = clocks.nowNanos();
        return stalledCalls(now).stream()
                .map(call -> new StalledHandler(
                        call.worker.getName(),
                        call.record.topicPartition(),
                        call.record.offset(),
                        Duration.ofNanos(now - call.startNanos)))
                .toList();
    }

    /** Returns the longest stalled call for a heartbeat, or null. */
    @Nullable
    MemberStall longestStall() {
        return stalled().stream()
                .findFirst()
                .map(call -> new MemberStall(
                        MemberStall.Cause.HANDLER_RUNNING,
                        call.elapsed().toMillis(),
                        "offset " + call.offset() + " of " + call.partition() + ", thread " + call.thread()))
                .orElse(null);
    }

    void close() {
        closed = true;
        removeGauge.run();
    }

    /** Its lock keeps an interrupt from reaching the worker after the handler has returned. */
    private final class Call {
        private final Thread worker = Thread.currentThread();
        private final ConsumerRecord<?, ?> record;
        private final long startNanos;
        private boolean ended;
        /** The stack of the handler when it was interrupted. */
        private StackTraceElement @Nullable [] interruptedAt;

        Call(ConsumerRecord<?, ?> record, long startNanos) {
            this.record = record;
            this.startNanos = startNanos;
        }

        synchronized void interruptIfDue(long nowNanos) {
            if (!ended && interruptedAt == null && nowNanos - startNanos > timeoutNanos) {
                interruptedAt = worker.getStackTrace();
                worker.interrupt();
            }
        }

        synchronized void end() {
            ended = true;
        }

        /** The handler's exception is not the cause, because {@code Retry.unless} would then apply to it. */
        synchronized void throwIfTimedOut(@Nullable Exception thrown) throws TimeoutException {
            if (timeoutNanos == Long.MAX_VALUE || clocks.nowNanos() - startNanos <= timeoutNanos) {
                return;
            }
            TimeoutException timeout = new TimeoutException("the handler did not return within its handlerTimeout of "
                    + TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + " ms");
            if (interruptedAt != null) {
                timeout.setStackTrace(interruptedAt);
            }
            if (thrown != null) {
                timeout.addSuppressed(thrown);
            }
            throw timeout;
        }

        synchronized String warning(long nowNanos, int stalledCalls) {
            String advice = interruptedAt == null
                    ? "handlerTimeout limits this"
                    : "it has ignored the interrupt of handlerTimeout, so give its blocking call a timeout";
            return Failures.describe(group, record) + " has been in its handler for "
                    + TimeUnit.NANOSECONDS.toSeconds(nowNanos - startNanos) + " s (thread " + worker.getName()
                    + "; stalled handlers: " + stalledCalls
                    + "). The record stays unfinished until the handler returns; "
                    + advice;
        }
    }
}
