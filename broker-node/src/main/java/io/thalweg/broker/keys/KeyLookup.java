package io.thalweg.broker.keys;

import io.thalweg.broker.transaction.OpenTransaction;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One lookup on a leader, from its arrival to its result. Call {@link #advance} until it is {@link Status#isFinal
 * final}, from the thread that uses the index.
 *
 * <p>The lookup first finds the replica established and with its lease. Every acknowledged record is then in its log,
 * so it only has to wait until the index has those records. Later records are committed, and need no lease.
 */
public final class KeyLookup {
    public enum Status {
        DONE,
        NOT_LEADER,
        /** The partition has records that no lookup can find. */
        MISPLACED,
        /** It can continue at once. */
        UNFINISHED,
        AWAITS_LEADERSHIP,
        AWAITS_COMMIT,
        AWAITS_INDEX,
        AWAITS_TRANSACTION;

        public boolean isFinal() {
            return this == DONE || this == NOT_LEADER || this == MISPLACED;
        }
    }

    /** The offsets that an {@code INDEXED_VERSION} may leave to the partition loop, which compares each of them. */
    private static final long MAX_UNINDEXED = 1_024;

    private final KeyQuery query;
    private final KeyVisibility visibility;

    /** The state of the log from which {@link #requiredEnd} is taken. */
    private @Nullable KeyedLog basis;

    private long requiredEnd;
    private @Nullable KeySearch search;
    private long misplacedEnd;

    /** The open transactions of the last undecided search, which is not repeated until they change. */
    private List<OpenTransaction> awaited = List.of();

    public KeyLookup(KeyQuery query) {
        this(query, KeyVisibility.COMMITTED);
    }

    public KeyLookup(KeyQuery query, KeyVisibility visibility) {
        this.query = query;
        this.visibility = visibility;
    }

    /**
     * @param index null while it is not available
     * @param replica returns the replica's current state
     * @throws NotCached if a batch must be loaded first
     */
    public Status advance(@Nullable KeyIndex index, Supplier<KeyedLog> replica) {
        return advance(index, replica, true);
    }

    /** Returns whether the lookup is done with what is in memory. Otherwise {@link #advance} continues. */
    public boolean recall(KeyIndex index, Supplier<KeyedLog> replica) {
        return advance(index, replica, false) == Status.DONE;
    }

    private Status advance(@Nullable KeyIndex index, Supplier<KeyedLog> replica, boolean readsFiles) {
        KeyedLog now = replica.get();
        if (!now.leading()) {
            return Status.NOT_LEADER;
        }
        KeyedLog before = basis;
        boolean begins = before == null || before.leaderEpoch() != now.leaderEpoch();
        if (!now.established() || (begins && !now.leased())) {
            return Status.AWAITS_LEADERSHIP;
        }
        if (before == null || !before.isContinuedBy(now)) {
            // A removed record may have had a successor above the old end, and the key would seem to be absent.
            requiredEnd = begins ? firstEnd(now) : Math.max(requiredEnd, now.highWatermark());
            basis = now;
            search = null;
        }
        if (now.highWatermark() < requiredEnd) {
            return Status.AWAITS_COMMIT;
        }
        Generation rows = index == null ? null : index.covering(now, search == null ? requiredEnd : search.end());
        if (index == null || rows == null) {
            return Status.AWAITS_INDEX;
        }
        misplacedEnd = rows.misplacedEnd();
        if (misplacedEnd > now.logStart()) {
            return Status.MISPLACED;
        }
        return query.kind() == KeyQuery.Kind.PLACEMENT ? Status.DONE : search(index, rows, now, replica, readsFiles);
    }

    private long firstEnd(KeyedLog now) {
        if (query.kind() == KeyQuery.Kind.INDEXED_VERSION) {
            return now.highWatermark() - MAX_UNINDEXED;
        }
        boolean needsUncommitted = query.kind() == KeyQuery.Kind.VERSION_AT_LOG_END
                || (now.acknowledgesEarly() && query.kind() != KeyQuery.Kind.PLACEMENT);
        return needsUncommitted ? now.logEnd() : now.highWatermark();
    }

    private Status search(
            KeyIndex index, Generation rows, KeyedLog now, Supplier<KeyedLog> replica, boolean readsFiles) {
        List<OpenTransaction> open = now.log().transactions().open();
        if ((!awaited.isEmpty() && awaited.equals(open)) || visibility.awaitsMarker(open)) {
            return Status.AWAITS_TRANSACTION;
        }
        long end = Math.min(rows.end(), now.highWatermark());
        KeySearch current = search != null
                ? search
                : new KeySearch(query, visibility, now, index.scheme().hash(query.key()), end);
        search = current;
        KeySearch.Status status = current.recall(rows)
                ? KeySearch.Status.DONE
                : readsFiles ? current.run(rows) : KeySearch.Status.UNFINISHED;
        if (current.isSlow()) {
            index.noteSlowLookup();
        }
        if (!current.log().isContinuedBy(replica.get())) {
            search = null;
            return Status.UNFINISHED;
        }
        if (status == KeySearch.Status.UNFINISHED) {
            return Status.UNFINISHED;
        }
        if (status == KeySearch.Status.DONE) {
            return Status.DONE;
        }
        search = null;
        if (status == KeySearch.Status.OUTDATED) {
            return Status.AWAITS_INDEX;
        }
        if (query.kind() == KeyQuery.Kind.INDEXED_VERSION && current.end() < now.highWatermark()) {
            // A newer record of the key would make the transaction irrelevant.
            requiredEnd = now.highWatermark();
            return Status.AWAITS_INDEX;
        }
        awaited = current.log().log().transactions().open();
        return Status.AWAITS_TRANSACTION;
    }

    /** Only after {@link Status#DONE}, and not for {@link KeyQuery.Kind#PLACEMENT}. */
    public KeyResult result() {
        return Objects.requireNonNull(search).result();
    }

    /** Under the same conditions as {@link #result}. */
    public SearchedRange range() {
        return Objects.requireNonNull(search).range();
    }

    /** After {@link Status#DONE}, the transactions without a marker whose records of the key the result lacks. */
    public List<OpenTransaction> passed() {
        return Objects.requireNonNull(search).passed();
    }

    /** After {@link Status#DONE}, by how many records the log falls short of the last ones that were requested. */
    public int missingRecords() {
        return Objects.requireNonNull(search).missingRecords();
    }

    /** After {@link Status#MISPLACED}, the end of the last such record. */
    public long misplacedEnd() {
        return misplacedEnd;
    }
}
