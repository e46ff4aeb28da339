package io.thalweg.broker.runtime.group;

import io.thalweg.broker.group.GroupShard;
import io.thalweg.broker.group.OffsetSnapshot;
import io.thalweg.broker.group.PendingOffsets.Owner;
import io.thalweg.broker.runtime.coordinator.Shard;
import io.thalweg.broker.runtime.coordinator.Term;
import io.thalweg.broker.transaction.coordinator.TransactionRef;
import io.thalweg.broker.transaction.coordinator.TransactionShard;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The part of a coordinator partition in cuts, for one term; see docs/design/copies.md#cuts. A barrier calls {@link
 * #mark}, and then {@link #release} or {@link #cancel}. In between, later decisions have no effects. Only a released
 * mark can be {@linkplain #read read}. Nothing is stored. Used on the partition's loop.
 */
public final class CutMarks implements Shard {
    /** After this time, a barrier fails instead of delaying commits any longer. */
    public static final long MAX_DEFERRAL_MILLIS = 200;

    static final int MAX_MARKS = 6;
    static final long MAX_IDLE_MILLIS = 10_000;
    /** A mark is discarded when more producers than this have committed after it. */
    private static final int MAX_LATER_PRODUCERS = 4_000;

    /** A committed transaction whose offsets may still be pending in a coordinator partition. */
    public record Owed(int shard, Owner transaction) {}

    /**
     * What a mark contributes to a cut. Immutable.
     *
     * @param commits the transactions whose pending offsets are in the cut
     * @param excluded transactions that are outside the cut, as are the later ones of their producers
     * @param transactional those of the cut's topics that are {@link TransactionalTopics}
     */
    public record Report(
            long leaderEpoch,
            OffsetSnapshot offsets,
            Set<Owner> commits,
            List<Owner> excluded,
            List<TopicId> transactional) {}

    /** A producer's first commit after a mark, and the topics of all its commits since. */
    private record LaterCommits(long firstNumber, Set<TopicId> topics) {}

    private record Deferral(long barrier, long deadlineMillis, Runnable end) {}

    private static final class Mark {
        final OffsetSnapshot offsets;
        final Map<Long, LaterCommits> later = new HashMap<>();
        /** Null until the release. */
        @Nullable
        Set<Owner> commits;

        long usedMillis;

        Mark(OffsetSnapshot offsets, long nowMillis) {
            this.offsets = offsets;
            this.usedMillis = nowMillis;
        }
    }

    private final Term term;
    private final TransactionShard transactions;
    private final GroupShard groups;
    private final TransactionalTopics transactional;
    /** By barrier, the least recently used first. */
    private final Map<Long, Mark> marks = new LinkedHashMap<>(2, 0.75f, true);

    private @Nullable Deferral deferral;

    CutMarks(Term term, TransactionShard transactions, GroupShard groups, TransactionalTopics transactional) {
        this.term = term;
        this.transactions = transactions;
        this.groups = groups;
        this.transactional = transactional;
        transactions.observeCommits(this::onCommit);
    }

    /** Returns empty, and does nothing, while another barrier is in progress. */
    public Optional<List<Owed>> mark(long barrier) {
        if (deferral != null || marks.containsKey(barrier)) {
            return Optional.empty();
        }
        if (marks.size() == MAX_MARKS) {
            marks.remove(marks.keySet().iterator().next());
        }
        marks.put(barrier, new Mark(groups.snapshotOffsets(), term.nowMillis()));
        deferral = new Deferral(barrier, term.nowMillis() + MAX_DEFERRAL_MILLIS, term.deferEffects());
        List<Owed> owed = new ArrayList<>();
        transactions.forEachOwedCommit((transaction, participant) -> {
            if (participant.topic().equals(term.partition().topic())) {
                owed.add(new Owed(participant.index(), new Owner(transaction.producerId(), transaction.number())));
            }
        });
        return Optional.of(owed);
    }

    /**
     * Completes a mark, and returns whether effects were deferred until now.
     *
     * @param owed by coordinator partition, the results of the marks of all partitions
     */
    public boolean release(long barrier, Map<Integer, Set<Owner>> owed) {
        Mark mark = marks.get(barrier);
        if (!endDeferral(barrier) || mark == null) {
            return false;
        }
        mark.commits = owed.getOrDefault(term.partition().index(), Set.of());
        return true;
    }

    /** Discards a mark, unless it is released. */
    public void cancel(long barrier) {
        if (endDeferral(barrier)) {
            marks.remove(barrier);
        }
    }

    private boolean endDeferral(long barrier) {
        Deferral current = deferral;
        if (current == null || current.barrier() != barrier) {
            return false;
        }
        deferral = null;
        current.end().run();
        return true;
    }

    /**
     * Reads a released mark. The result is valid once all decisions so far are committed.
     *
     * @param open by coordinator partition, the transactions that were open in these topics after the barrier
     */
    public Optional<Report> read(long barrier, Set<TopicId> topics, Map<Integer, List<Owner>> open) {
        Mark mark = marks.get(barrier);
        Set<Owner> commits = mark == null ? null : mark.commits;
        if (mark == null || commits == null) {
            return Optional.empty();
        }
        mark.usedMillis = term.nowMillis();
        List<Owner> excluded =
                new ArrayList<>(open.getOrDefault(term.partition().index(), List.of()));
        excluded.removeIf(transaction -> !transactions.isUndecided(transaction.producerId(), transaction.number()));
        mark.later.forEach((producerId, later) -> {
            if (later.topics().stream().anyMatch(topics::contains)) {
                excluded.add(new Owner(producerId, later.firstNumber()));
            }
        });
        return Optional.of(
                new Report(term.leaderEpoch(), mark.offsets, commits, excluded, transactional.among(topics)));
    }

    private void onCommit(TransactionRef transaction, Set<PartitionId> participants) {
        for (Mark mark : marks.values()) {
            LaterCommits later = mark.later.computeIfAbsent(
                    transaction.producerId(), id -> new LaterCommits(transaction.number(), new HashSet<>(2)));
            participants.forEach(participant -> later.topics().add(participant.topic()));
        }
        marks.values().removeIf(mark -> mark.later.size() > MAX_LATER_PRODUCERS);
    }

    @Override
    public boolean owns(byte[] key) {
        return false;
    }

    @Override
    public void restore(byte[] key, byte[] value) {
        throw new IllegalStateException("cuts have no rows");
    }

    /** Also ends a deferral whose release and cancellation were refused by a full mailbox. */
    @Override
    public void onTick() {
        long now = term.nowMillis();
        if (deferral != null && now >= deferral.deadlineMillis()) {
            cancel(deferral.barrier());
        }
        marks.values().removeIf(mark -> now - mark.usedMillis > MAX_IDLE_MILLIS);
    }

    @Override
    public boolean needsNextTick() {
        return deferral != null;
    }
}
