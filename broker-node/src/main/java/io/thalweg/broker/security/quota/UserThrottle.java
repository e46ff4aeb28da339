package io.thalweg.broker.security.quota;

import io.thalweg.metadata.image.AccessImage;
import io.thalweg.metadata.model.access.AccessLimits;
import io.thalweg.metadata.model.access.Quota;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A call's place in the line of the {@link ByteAccount} of its user or client id. Thread-safe. */
final class UserThrottle implements Throttle {
    private static final Logger LOG = LoggerFactory.getLogger(UserThrottle.class);
    private static final int PORTIONS_PER_SECOND = 50;

    /** Small batches go some at a time, not with a timer each. */
    private static final long SHORTEST_PAUSE_NANOS = 5_000_000;

    private static final long LONGEST_PAUSE_NANOS = 500_000_000;

    private final Quotas quotas;
    private final UserUsage usage;
    private final Direction direction;
    private final String clientId;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private volatile @Nullable Limit limit;
    private volatile @Nullable Place place;

    /** The rate at one access index. {@code clientQuota} is null if the user's own account is charged. */
    private record Limit(
            long accessIndex, long rate, @Nullable Quota clientQuota, String accountKey) {}

    private record Place(ByteAccount account, long position) {}

    UserThrottle(Quotas quotas, UserUsage usage, String clientId, Direction direction) {
        this.quotas = quotas;
        this.usage = usage;
        this.direction = direction;
        // The extra character keeps a longer id from matching the quota of its prefix.
        this.clientId = clientId.substring(0, Math.min(clientId.length(), AccessLimits.MOST_CHARS + 1));
        ByteAccount account = isLimited() ? account(limit()) : null;
        this.place = account == null ? null : new Place(account, account.end());
    }

    private Limit limit() {
        AccessImage image = quotas.access();
        Limit known = limit;
        if (known == null || known.accessIndex() != image.index()) {
            Quota quota = usage.quotaFor(image, clientId, direction);
            long rate = quota == null ? Quota.UNLIMITED : direction.bytesPerSecond(quota);
            known = quota != null && quota.hasClientId()
                    ? new Limit(
                            image.index(), rate, quota, Quota.key(quota.user().isEmpty() ? "" : usage.user(), clientId))
                    : new Limit(image.index(), rate, null, "");
            limit = known;
        }
        return known;
    }

    private long rate() {
        return limit().rate();
    }

    private ByteAccount account(Limit current) {
        Quota quota = current.clientQuota();
        return quota == null
                ? usage.account(direction)
                : quotas.clients(direction).get(current.accountKey(), quota, quotas.nowNanos());
    }

    @Override
    public boolean isLimited() {
        return rate() != Quota.UNLIMITED;
    }

    @Override
    public long waitNanos() {
        Limit current = limit();
        Place last = place;
        // A debt does not move to the account of another quota.
        return current.rate() == Quota.UNLIMITED
                        || last == null
                        || !last.account().equals(account(current))
                ? 0
                : last.account().waitNanos(last.position(), current.rate(), quotas.nowNanos());
    }

    @Override
    public void charge(long bytes) {
        Limit current = limit();
        if (current.rate() != Quota.UNLIMITED && bytes > 0) {
            ByteAccount account = account(current);
            place = new Place(account, account.charge(bytes, current.rate(), quotas.nowNanos()));
        }
    }

    @Override
    public boolean reserve(long bytes, long mostWaitNanos) {
        Limit current = limit();
        if (current.rate() == Quota.UNLIMITED) {
            return true;
        }
        ByteAccount account = account(current);
        long now = quotas.nowNanos();
        if (account.waitNanos(account.end(), current.rate(), now) > mostWaitNanos) {
            return false;
        }
        place = new Place(account, account.charge(bytes, current.rate(), now) - bytes);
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
