package io.thalweg.client.internal.runtime.consume;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.GroupSettings;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a member must leave its group because its application has stopped polling. Thread-safe.
 *
 * <p>A thread that has ended may have failed, or may have handed its records to another thread. The member therefore
 * stays for a grace period, which each commit of new offsets restarts. It stays indefinitely once the application has
 * shown that it moves between threads: a poll followed the end of the previous polling thread, or the polling thread
 * changed twice. One change is no evidence, because many applications poll at startup before they start their loop.
 */
public final class PollLiveness {
    private static final long MIN_GRACE_NANOS = 5_000_000_000L;
    /** A thread that has polled this recently is not observed. If it ends meanwhile, its grace counts from its poll. */
    private static final long RECENT_NANOS = 1_000_000_000;

    private final @Nullable Duration maxPollInterval;
    private final boolean leaveOnThreadExit;
    private final long graceNanos;
    private @Nullable Thread poller;
    private boolean changedThreads;
    private boolean movesBetweenThreads;
    private boolean waiting;
    private long polledNanos;
    private long graceStartNanos;
    private int lastCommitHash;

    public PollLiveness(@Nullable GroupSettings group) {
        this.maxPollInterval = group == null ? null : group.maxPollInterval();
        this.leaveOnThreadExit = group == null || group.leaveOnThreadExit();
        this.graceNanos = Math.max(MIN_GRACE_NANOS, group == null ? 0 : Clocks.nanosOf(group.sessionTimeout()));
    }

    /** The calling thread has subscribed. It may end without polling. */
    public synchronized void subscribed(long nowNanos) {
        polledNanos = nowNanos;
        if (poller != Thread.currentThread()) {
            poller = null;
        }
    }

    /** The calling thread has begun, resumed or finished a poll. */
    public synchronized void polled(long nowNanos) {
        Thread caller = Thread.currentThread();
        if (poller != null && poller != caller) {
            movesBetweenThreads |= changedThreads || !poller.isAlive();
            changedThreads = true;
        }
        poller = caller;
        waiting = false;
        polledNanos = nowNanos;
        graceStartNanos = nowNanos;
    }

    /** The poll waits for records, until the next call of {@link #polled}. */
    synchronized void waiting() {
        waiting = true;
    }

    /** A timer that repeats the same commit is no sign of progress. */
    public synchronized void committed(Map<TopicPartition, CommittedOffset> offsets, long nowNanos) {
        int hash = offsets.hashCode();
        if (hash != lastCommitHash) {
            lastCommitHash = hash;
            graceStartNanos = nowNanos;
        }
    }

    /** Returns the thread that has polled last since the subscription, or null. */
    synchronized @Nullable Thread poller() {
        return poller;
    }

    synchronized long idleNanos(long nowNanos) {
        return waiting ? 0 : nowNanos - polledNanos;
    }

    /** Returns how long {@link #reasonToLeave} need not be called, because the application has polled recently. */
    public synchronized long nanosUntilCheck(long nowNanos) {
        Duration limit = maxPollInterval;
        return Math.min(RECENT_NANOS, limit == null ? RECENT_NANOS : Clocks.nanosOf(limit)) - idleNanos(nowNanos);
    }

    /** Returns the cause and its remedy, or null if the member stays. Call it often: it also observes the thread. */
    public synchronized @Nullable String reasonToLeave(long nowNanos) {
        Duration limit = maxPollInterval;
        if (limit != null && idleNanos(nowNanos) > Clocks.nanosOf(limit)) {
            return "it has not polled within its maxPollInterval of " + Clocks.millisOf(limit)
                    + " ms. Raise maxPollInterval, or lower maxPollRecords";
        }
        if (poller == null || poller.isAlive()) {
            graceStartNanos = nowNanos;
        } else if (leaveOnThreadExit && !movesBetweenThreads && nowNanos - graceStartNanos >= graceNanos) {
            return "its polling thread " + poller.getName() + " has ended. Close the consumer in a finally block,"
                    + " or set leaveOnThreadExit(false) if another thread continues the work";
        }
        return null;
    }
}
