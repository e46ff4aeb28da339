package io.thalweg.broker.rpc.fetch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Context;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.security.quota.ClientIdentity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the memory of the responses that clients have not read, across all connections to the gRPC ports. Thread-safe.
 *
 * <ul>
 *   <li>Below a third of the limit, fetches do not wait.
 *   <li>From a third, a fetch waits until its connection has sent its earlier responses, and reads are small. A
 *       connection that makes no progress for 10 s is evicted.
 *   <li>From two thirds, only small responses are sent, and the eviction takes 2 s.
 *   <li>From five sixths, only responses of half that size are sent. A backlog yields larger ones, so consumers that
 *       keep up continue while thousands of stalled ones wait.
 *   <li>From eleven twelfths, all fetches wait. The rest is for concurrent reads, and for other calls.
 * </ul>
 *
 * <p>Time is counted in ticks, so that a pause of the broker evicts nobody.
 */
public final class ResponseBudget {

    /** The account of the current call's connection; unset for a call from inside the broker. */
    public static final Context.Key<Account> ACCOUNT = Context.key("thalweg-responses");

    public static final long TICK_MILLIS = 250;

    /** The largest small response, and the least that counts as progress. */
    public static final int SMALL_BYTES = 64 << 10;

    static final int STALL_TICKS = 40;
    static final int STALL_TICKS_WHEN_FULL = 8;

    /** A connection with less counts as drained, because other calls may keep adding short responses. */
    private static final int DRAINED_BYTES = 4 << 10;

    private record Waiter(Account account, int bytes) {}

    private final long twelfthBytes;
    private final AtomicLong total = new AtomicLong();
    private final Set<Account> accounts = ConcurrentHashMap.newKeySet();

    @GuardedBy("this")
    private final Map<Runnable, Waiter> waiters = new LinkedHashMap<>();

    public ResponseBudget(long limitBytes) {
        this.twelfthBytes = limitBytes / 12;
    }

    public long heldBytes() {
        return total.get();
    }

    /** @param evict closes the connection, and then the account; receives the last consumer, if any; must not block */
    public Account open(Consumer<@Nullable ClientIdentity> evict) {
        Account account = new Account(evict);
        accounts.add(account);
        return account;
    }

    /** The account of the current call, or one without a limit. */
    public static Account current(Caller caller) {
        Account account = ACCOUNT.get();
        if (account == null) {
            return new ResponseBudget(Long.MAX_VALUE).open(consumer -> {});
        }
        account.consumer = caller.client();
        return account;
    }

    /** Evicts stalled connections if memory is short. Call every {@link #TICK_MILLIS}. */
    public void tick() {
        long held = total.get();
        if (held >= 4 * twelfthBytes) {
            int maxTicks = held >= 8 * twelfthBytes ? STALL_TICKS_WHEN_FULL : STALL_TICKS;
            for (Account account : accounts) {
                if (account.age() > maxTicks) {
                    account.evict.accept(account.consumer);
                } else if (!account.drained) {
                    account.progressCheck.run();
                }
            }
        }
        wakeWaiters();
    }

    /** Wakes the fetches that fit together, the oldest first. */
    private void wakeWaiters() {
        List<Runnable> woken = new ArrayList<>();
        synchronized (this) {
            long held = total.get();
            for (var entry : waiters.entrySet()) {
                Waiter waiter = entry.getValue();
                if (waiter.account().fits(waiter.bytes(), held)) {
                    held += waiter.bytes();
                    woken.add(entry.getKey());
                }
            }
            woken.forEach(waiters::remove);
        }
        woken.forEach(Runnable::run);
    }

    /** The unsent responses of one connection. */
    public final class Account {

        private final Consumer<@Nullable ClientIdentity> evict;
        private volatile @Nullable ClientIdentity consumer;
        private volatile Runnable progressCheck = () -> {};
        private volatile boolean drained = true;

        // Guarded by this.
        private long unsentBytes;
        private long progressBytes;
        private int stalledTicks;
        private boolean closed;

        private Account(Consumer<@Nullable ClientIdentity> evict) {
            this.evict = evict;
        }

        /** @param bytes positive when they are queued; negative when the socket has taken them, or they are dropped */
        public void add(long bytes) {
            if (update(bytes)) {
                wakeWaiters();
            }
        }

        /** Returns whether this change has drained the connection. */
        private synchronized boolean update(long bytes) {
            if (closed) {
                return false;
            }
            boolean wasDrained = drained;
            total.addAndGet(bytes);
            unsentBytes += bytes;
            drained = unsentBytes < DRAINED_BYTES;
            progressBytes += Math.max(0, -bytes);
            if (drained || progressBytes >= SMALL_BYTES) {
                progressBytes = 0;
                stalledTicks = 0;
            }
            return drained && !wasDrained;
        }

        /** Sets a check that runs at each tick while responses wait and memory is short. It must not block. */
        public void checkProgressWith(Runnable check) {
            progressCheck = check;
        }

        /** The socket has taken part of a response, which can take a slow link longer than the eviction timeout. */
        public synchronized void onPartialWrite() {
            stalledTicks = 0;
        }

        private synchronized int age() {
            return drained ? 0 : ++stalledTicks;
        }

        private boolean fits(int bytes, long held) {
            if (!drained) {
                return held < 4 * twelfthBytes;
            }
            if (bytes > SMALL_BYTES) {
                return held < 8 * twelfthBytes;
            }
            return held < (bytes > SMALL_BYTES / 2 ? 10 : 11) * twelfthBytes;
        }

        /** Whether so little is unsent on all connections that larger responses take no room from others. */
        boolean hasAmpleRoom() {
            return total.get() < twelfthBytes;
        }

        /** How much a fetch should read. */
        int portion(int maxBytes) {
            return total.get() < 4 * twelfthBytes ? maxBytes : Math.min(maxBytes, SMALL_BYTES);
        }

        /** Whether a response may be sent now. If not, {@code wake} runs once when that may have changed. */
        boolean admits(int bytes, Runnable wake) {
            if (fits(bytes, total.get())) {
                return true;
            }
            synchronized (ResponseBudget.this) {
                // The connection may have drained since the first check.
                if (fits(bytes, total.get())) {
                    return true;
                }
                waiters.put(wake, new Waiter(this, bytes));
                return false;
            }
        }

        /** As {@link #admits}, for a call that does not wait. */
        public boolean hasRoomFor(int bytes) {
            return fits(bytes, total.get());
        }

        /** The fetch has ended. */
        void stopWaiting(Runnable wake) {
            synchronized (ResponseBudget.this) {
                waiters.remove(wake);
            }
        }

        /** The connection is closed. */
        public synchronized void close() {
            update(-unsentBytes);
            closed = true;
            accounts.remove(this);
        }
    }
}
