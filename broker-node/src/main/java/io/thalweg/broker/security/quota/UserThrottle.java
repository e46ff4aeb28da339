package io.thalweg.broker.security.quota;

import io.thalweg.metadata.model.access.Quota;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A call's place in the line of its user's {@link ByteAccount}. Thread-safe. */
final class UserThrottle implements Throttle {
    private static final Logger LOG = LoggerFactory.getLogger(UserThrottle.class);
    private static final int PORTIONS_PER_SECOND = 50;

    /** Small batches go some at a time, not with a timer each. */
    private static final long SHORTEST_PAUSE_NANOS = 5_000_000;

    private static final long LONGEST_PAUSE_NANOS = 500_000_000;

    private final Quotas quotas;
    private final UserUsage usage;
    private final Direction direction;
    private final ByteAccount account;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private volatile long position;

    UserThrottle(Quotas quotas, UserUsage usage, Direction direction) {
        this.quotas = quotas;
        this.usage = usage;
        this.direction = direction;
        this.account = usage.account(direction);
        this.position = account.end();
    }

    private long rate() {
        return direction.bytesPerSecond(usage.quota());
    }

    @Override
    public boolean isLimited() {
        return rate() != Quota.UNLIMITED;
    }

    @Override
    public long waitNanos() {
        long rate = rate();
        return rate == Quota.UNLIMITED ? 0 : account.waitNanos(position, rate, quotas.nowNanos());
    }

    @Override
    public void charge(long bytes) {
        long rate = rate();
        if (rate != Quota.UNLIMITED && bytes > 0) {
            position = account.charge(bytes, rate, quotas.nowNanos());
        }
    }

    @Override
    public boolean reserve(long bytes, long mostWaitNanos) {
        long rate = rate();
        if (rate == Quota.UNLIMITED) {
            return true;
        }
        long now = quotas.nowNanos();
        if (account.waitNanos(account.end(), rate, now) > mostWaitNanos) {
            return false;
        }
        position = account.charge(bytes, rate, now) - bytes;
        return true;
    }

    @Override
    public int portion(int mostBytes) {
        long rate = rate();
        return rate == Quota.UNLIMITED ? mostBytes : (int) Math.min(mostBytes, Math.max(1, rate / PORTIONS_PER_SECOND));
    }

    @Override
    public void later(Runnable task) {
        if (scheduled.compareAndSet(false, true)) {
            long pause = Math.max(SHORTEST_PAUSE_NANOS, Math.min(LONGEST_PAUSE_NANOS, waitNanos()));
            quotas.pause(direction, pause, () -> resume(task));
        }
    }

    /** What a timer's task throws would stop the broker. */
    private void resume(Runnable task) {
        scheduled.set(false);
        try {
            task.run();
        } catch (RuntimeException e) {
            LOG.warn("Failed to resume a throttled call.", e);
        }
    }

    @Override
    public boolean hold(long bytes) {
        long ofUser = usage.waitingBytes().addAndGet(bytes);
        long ofAll = quotas.waitingBytes().addAndGet(bytes);
        if (ofUser > Quotas.MOST_WAITING_BYTES / 2 || ofAll > Quotas.MOST_WAITING_BYTES) {
            release(bytes);
            return false;
        }
        return true;
    }

    @Override
    public void release(long bytes) {
        usage.waitingBytes().addAndGet(-bytes);
        quotas.waitingBytes().addAndGet(-bytes);
    }
}
