package io.thalweg.broker.security.quota;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.thalweg.metadata.image.AccessImage;
import io.thalweg.metadata.model.access.AccessMode;
import io.thalweg.metadata.model.access.UserNames;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The usage of all users of this broker. A user is remembered while it has a call or a debt, so that a new connection
 * gains it nothing. The admin secret has no quota. A quota by client id has its own buckets, in
 * {@link ClientAccounts}. Thread-safe, never blocks.
 *
 * <p>All calls of a user share one token bucket per direction, with a burst of 250 ms. Batches are never split, so the
 * bucket can go into debt, and each open call can be one batch ahead of the rate. Calls wait in the order in which they
 * were charged, and a debt outlives its connection. A quota change reaches waiting calls within 500 ms.
 *
 * <p>Above the quota, calls are slowed as follows:
 *
 * <ul>
 *   <li>{@code ProduceStream}: is read one batch at a time; responses are not delayed, and carry
 *       {@code throttle_millis}.
 *   <li>{@code FetchStream}: the next push waits; a push is 20 ms of the rate, or one batch.
 *   <li>{@code Produce}: waits before the append.
 *   <li>{@code Fetch}: waits, and returns no batches after 3/4 of its deadline or 30 s.
 * </ul>
 *
 * <p>In two cases a batch is rejected instead, with {@code OVERLOADED} and {@code quota=produce}, and may be retried:
 *
 * <ul>
 *   <li>A unary {@code Produce} would wait longer than 3/4 of its deadline or 30 s. A timeout would leave its outcome
 *       unknown.
 *   <li>Waiting producers hold 48 MiB, or 24 MiB for one user. A stream counts as its last batch, but at least 256 KiB,
 *       so 96 streams of a user can wait on a broker.
 * </ul>
 */
public final class Quotas {
    /** What throttled producers may hold in memory; one user half of it. Below the bound on unfinished messages. */
    public static final long MOST_WAITING_BYTES = 48L << 20;

    /** With more users than this, debts are forgotten when the last call ends: an issuer of JWTs has no bound. */
    private static final int MOST_REMEMBERED = 50_000;

    /** Runs short tasks later. */
    @FunctionalInterface
    public interface Scheduler {
        void after(long nanos, Runnable task);
    }

    private final Supplier<AccessImage> access;
    private final LongSupplier nanos;
    private final Scheduler scheduler;
    private final ClientActivity activity;
    private final AtomicLong waitingBytes = new AtomicLong();
    private final Map<Direction, LongAdder> pausedNanos =
            Map.of(Direction.PRODUCE, new LongAdder(), Direction.FETCH, new LongAdder());
    private final LongAdder refusedCalls = new LongAdder();
    private final ClientAccounts producers = new ClientAccounts();
    private final ClientAccounts consumers = new ClientAccounts();
    private final UserUsage anonymous;
    private final Object lock = new Object();

    @GuardedBy("lock")
    private final Map<String, UserUsage> users = new HashMap<>();

    /** @param nanos a monotonic clock */
    public Quotas(Supplier<AccessImage> access, LongSupplier nanos, Scheduler scheduler) {
        this.access = access;
        this.nanos = nanos;
        this.scheduler = scheduler;
        this.activity = new ClientActivity(nanos);
        this.anonymous = new UserUsage("", access, nanos.getAsLong());
    }

    /** The usage that is attributed to clients, but has no quota. */
    public ClientActivity activity() {
        return activity;
    }

    /**
     * Counts a call. A connection is a user's while it carries one of its calls.
     *
     * @param user empty for an anonymous caller
     * @param connection equal for all calls of a connection
     * @return null if the mode is {@code enforce} and the user may not have one more connection
     */
    public @Nullable CallQuota begin(String user, Object connection) {
        if (user.isEmpty()) {
            return callOf(anonymous, () -> {});
        }
        if (user.equals(UserNames.ADMIN)) {
            return CallQuota.NONE;
        }
        synchronized (lock) {
            UserUsage usage = users.computeIfAbsent(user, name -> new UserUsage(name, access, nowNanos()));
            if (!usage.hasRoomFor(connection) && access.get().mode() == AccessMode.ENFORCE) {
                refusedCalls.increment();
                return null;
            }
            usage.callBegan(connection);
            return callOf(usage, () -> end(user, usage, connection));
        }
    }

    private CallQuota callOf(UserUsage usage, Runnable onEnd) {
        return new CallQuota((direction, clientId) -> new UserThrottle(this, usage, clientId, direction), onEnd);
    }

    private void end(String user, UserUsage usage, Object connection) {
        synchronized (lock) {
            usage.callEnded(connection);
            if (users.size() > MOST_REMEMBERED && !usage.hasCalls()) {
                users.remove(user);
            }
        }
    }

    /** Forgets users without calls and debts. To be called now and then. */
    public void forgetIdleUsers() {
        long now = nowNanos();
        producers.forgetIdle(now);
        consumers.forgetIdle(now);
        synchronized (lock) {
            users.values().removeIf(usage -> !usage.hasCalls() && !usage.owes(now));
        }
    }

    /** How long calls have waited for quotas, all together. */
    public long pausedNanos(Direction direction) {
        return Objects.requireNonNull(pausedNanos.get(direction)).sum();
    }

    /** How many calls came on a connection too many. */
    public long refusedCalls() {
        return refusedCalls.sum();
    }

    /** Memory that throttled producers hold now. */
    public long heldBytes() {
        return waitingBytes.get();
    }

    AccessImage access() {
        return access.get();
    }

    ClientAccounts clients(Direction direction) {
        return direction == Direction.PRODUCE ? producers : consumers;
    }

    long nowNanos() {
        return nanos.getAsLong();
    }

    AtomicLong waitingBytes() {
        return waitingBytes;
    }

    void pause(Direction direction, long pauseNanos, Runnable task) {
        Objects.requireNonNull(pausedNanos.get(direction)).add(pauseNanos);
        scheduler.after(pauseNanos, task);
    }
}
