package io.thalweg.broker.runtime.keys;

import io.thalweg.broker.keys.BuildLimit;
import io.thalweg.broker.keys.HotKeys;
import io.thalweg.broker.keys.KeyIndex;
import io.thalweg.broker.keys.KeyScheme;
import io.thalweg.broker.log.KeyStore;
import io.thalweg.broker.log.KeyStoreFailure;
import io.thalweg.codec.retry.Backoff;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link KeyStore} open while a replica needs it, and otherwise deletes it. After a failure it opens the
 * store again, and first deletes a damaged one. {@link #maintain} is for one thread at a time; the rest is thread-safe.
 */
final class IndexStore {
    private static final Logger LOG = LoggerFactory.getLogger(IndexStore.class);
    private static final long MAX_CHECKPOINT_MILLIS = 60_000;
    private static final long HOT_KEY_BYTES =
            Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 32);
    private static final Backoff REOPEN_MILLIS = new Backoff(500, 60_000);

    /**
     * The store from one opening to its closing.
     *
     * @param unclaimed the stored generations that no replica has taken yet, by partition uid
     */
    record Session(
            KeyIndex.Environment environment,
            Map<Integer, NavigableMap<Long, byte[]>> unclaimed,
            AtomicReference<@Nullable KeyStoreFailure> failure) {

        KeyIndex claim(int uid, KeyScheme scheme) {
            return new KeyIndex(
                    environment, scheme, Objects.requireNonNullElseGet(unclaimed.remove(uid), TreeMap::new));
        }

        void fail(KeyStoreFailure cause) {
            failure.compareAndSet(null, cause);
        }
    }

    private final KeyStoreFiles files;
    private final BuildLimit limit;

    /** {@code storage.erase.after}. Half of it may pass before a rebuild, and an eighth before files are rewritten. */
    private final long eraseMillis;

    private final LongAdder indexedRecords = new LongAdder();
    private final AtomicReference<@Nullable Session> open = new AtomicReference<>();
    private volatile @Nullable String problem;
    private volatile boolean closed;

    // Of the maintaining thread:
    private boolean mayExist = true;
    private boolean damaged;
    private long backoffMillis;
    private long failedMillis;
    private long checkpointMillis;
    private long erasedMillis;

    IndexStore(KeyStoreFiles files, BuildLimit limit, @Nullable Duration eraseAfter) {
        this.files = files;
        this.limit = limit;
        this.eraseMillis = eraseAfter == null ? Long.MAX_VALUE : eraseAfter.toMillis();
    }

    /** Null while the store cannot be used. */
    @Nullable
    Session session() {
        Session session = open.get();
        return session == null || session.failure().get() != null ? null : session;
    }

    /** Why the store has failed; null if it works. */
    @Nullable
    String problem() {
        return problem;
    }

    long indexedRecords() {
        return indexedRecords.sum();
    }

    /**
     * @param uids the partitions that need an index now
     * @return whether the replicas should review their indexes: after an opening, and periodically
     */
    boolean maintain(Set<Integer> uids, long nowMillis) {
        try {
            Session session = open.get();
            KeyStoreFailure failure = session == null ? null : session.failure().get();
            if (failure != null) {
                throw failure;
            }
            if (uids.isEmpty()) {
                closeSession();
                delete();
                problem = null;
                return false;
            }
            return session == null ? open(nowMillis) : checkpoint(session, uids, nowMillis);
        } catch (KeyStoreFailure failure) {
            onFailure(failure, nowMillis);
            return false;
        }
    }

    private boolean open(long nowMillis) {
        if (closed || (backoffMillis > 0 && nowMillis - failedMillis < backoffMillis)) {
            return false;
        }
        if (damaged) {
            delete();
        }
        mayExist = true;
        KeyStore store = files.open();
        var environment = new KeyIndex.Environment(
                store, new HotKeys(HOT_KEY_BYTES), limit, eraseMillis / 2, indexedRecords::add);
        try {
            var stored = new ConcurrentHashMap<>(KeyIndex.storedIn(store));
            open.set(new Session(environment, stored, new AtomicReference<>()));
        } catch (KeyStoreFailure failure) {
            store.close();
            throw failure;
        }
        if (closed) {
            closeSession();
        }
        problem = null;
        checkpointMillis = nowMillis;
        // An erasure may have been due when the store was closed.
        erasedMillis = nowMillis - eraseMillis / 8;
        return true;
    }

    private boolean checkpoint(Session session, Set<Integer> uids, long nowMillis) {
        if (nowMillis - checkpointMillis < Math.min(MAX_CHECKPOINT_MILLIS, eraseMillis / 8)) {
            return false;
        }
        KeyStore store = session.environment().store();
        for (int uid : session.unclaimed().keySet()) {
            var orphans = uids.contains(uid) ? null : session.unclaimed().remove(uid);
            if (orphans != null) {
                orphans.keySet().forEach(store::drop);
            }
        }
        boolean erases = eraseMillis != Long.MAX_VALUE && nowMillis - erasedMillis >= eraseMillis / 8;
        store.checkpoint(erases);
        checkpointMillis = nowMillis;
        erasedMillis = erases ? nowMillis : erasedMillis;
        backoffMillis = 0;
        return true;
    }

    private void onFailure(KeyStoreFailure failure, long nowMillis) {
        closeSession();
        damaged |= failure.isDamaged();
        failedMillis = nowMillis;
        backoffMillis = REOPEN_MILLIS.after(backoffMillis);
        if (!closed && !Objects.equals(problem, failure.getMessage())) {
            LOG.warn(
                    "The store of the key indexes has failed, and will be {}: {}. No record is lost.",
                    damaged ? "rebuilt" : "opened again",
                    failure.getMessage());
        }
        problem = failure.getMessage();
    }

    private void delete() {
        if (mayExist && !closed) {
            files.delete();
            mayExist = false;
            damaged = false;
        }
    }

    private void closeSession() {
        Session session = open.getAndSet(null);
        if (session != null) {
            session.environment().store().close();
        }
    }

    void close() {
        closed = true;
        closeSession();
    }
}
