package io.thalweg.client.internal.runtime.consume;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.GroupSettings;
import io.thalweg.client.api.consumer.OffsetReset;
import io.thalweg.client.api.consumer.RebalanceListener;
import io.thalweg.client.internal.runtime.cluster.Answers;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import io.thalweg.client.internal.runtime.cluster.Deadline;
import io.thalweg.client.internal.runtime.group.AwaitedTopics;
import io.thalweg.client.internal.runtime.group.GroupChange;
import io.thalweg.client.internal.runtime.group.GroupMembership;
import io.thalweg.client.internal.runtime.group.GroupOffsets;
import io.thalweg.client.internal.runtime.group.MissingPartition;
import io.thalweg.client.internal.runtime.observe.Meter;
import io.thalweg.client.internal.runtime.port.JoinRequest;
import io.thalweg.client.internal.runtime.port.MemberIdentity;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a polling thread has to do with its group: take over assignments, commit automatically, leave. Used by the
 * polling thread only.
 */
final class GroupCoordination {
    private static final Logger LOG = LoggerFactory.getLogger(GroupCoordination.class);
    private static final long LAST_COMMIT_MILLIS = 5_000;
    private static final long LEAVE_MILLIS = 6_000;
    private static final long LOOK_NANOS = MissingPartition.GRACE_MILLIS * 1_000_000;

    private final ClientCore core;
    private final GroupSettings settings;
    private final @Nullable OffsetReset reset;
    private final Runnable wakePoller;
    private final PollLiveness liveness;
    private final PollWatchdog watchdog;
    private final GroupOffsets offsets;
    private final Meter rebalances;
    private final Meter lostPartitions;
    private @Nullable Deadline closeBy;
    private @Nullable RecordReader<?, ?> reader;
    private volatile @Nullable GroupMembership membership;
    private RebalanceListener listener = new RebalanceListener() {};
    private AwaitedTopics awaited = new AwaitedTopics(Set.of());
    private @Nullable ThalwegException refusal;
    /** The end of the membership, until the consumer joins again. */
    private @Nullable GroupChange end;

    private BooleanSupplier mayRejoin = () -> true;
    private boolean leaving;
    private boolean commits;
    private long nextCommitNanos;
    private long nextLookNanos;

    GroupCoordination(
            ClientCore core,
            GroupSettings settings,
            @Nullable OffsetReset reset,
            PollLiveness liveness,
            Runnable wakePoller) {
        this.liveness = liveness;
        this.core = core;
        this.settings = settings;
        this.reset = reset;
        this.commits = settings.autoCommit();
        this.wakePoller = wakePoller;
        this.rebalances = core.meters()
                .counter(
                        "thalweg.consumer.rebalances",
                        "Assignments that added or revoked partitions",
                        "group",
                        settings.group());
        this.lostPartitions = core.meters()
                .counter(
                        "thalweg.consumer.lost.partitions",
                        "Partitions lost with the membership",
                        "group",
                        settings.group());
        this.offsets = new GroupOffsets(core, settings.group(), this::identity);
        this.watchdog = new PollWatchdog(core, settings.group(), liveness, () -> membership);
        this.nextCommitNanos = core.clocks().nowNanos() + Clocks.nanosOf(settings.autoCommitInterval());
    }

    void attach(RecordReader<?, ?> to) {
        reader = to;
    }

    void rejoinOnlyIf(BooleanSupplier condition) {
        mayRejoin = condition;
    }

    void promiseCommits() {
        commits = true;
    }

    PollWatchdog watchdog() {
        return watchdog;
    }

    GroupOffsets offsets() {
        return offsets;
    }

    /** Any thread may ask. */
    boolean isSurelyMember() {
        GroupMembership member = membership;
        return member != null && member.isSure();
    }

    /** Whether the group has rejected the member, so that it must subscribe again. */
    boolean isRefused() {
        return refusal != null;
    }

    boolean commitsAutomatically() {
        return settings.autoCommit();
    }

    /** Returns who commits, or null while the consumer is out of its group. Any thread may ask. */
    @Nullable
    MemberIdentity identity() {
        GroupMembership member = membership;
        return member == null ? MemberIdentity.OUTSIDE : member.identity();
    }

    void join(Set<String> topics, String pattern, RebalanceListener to) {
        listener = to;
        refusal = null;
        end = null;
        awaited = new AwaitedTopics(topics);
        nextLookNanos = core.clocks().nowNanos() + LOOK_NANOS;
        topics.forEach(topic -> core.watch().watch(topic, core.knownIndex()));
        GroupMembership fresh = new GroupMembership(
                core,
                new JoinRequest(settings, "", topics, pattern, reset == OffsetReset.LATEST, commits),
                wakePoller,
                watchdog::heartbeat);
        liveness.subscribed(core.clocks().nowNanos());
        membership = fresh;
        watchdog.start();
        fresh.start();
    }

    /** Takes over what the coordinator has decided, and commits if it is time. */
    void beforeRead() {
        GroupMembership member = membership;
        RecordReader<?, ?> records = reader;
        if (records == null) {
            return;
        }
        if (member == null || !member.isEndPending()) {
            commitIfDue(records);
        }
        if (member != null) {
            rejoin(member);
        }
        GroupChange change = member == null ? null : member.takeChange();
        while (change != null && member != null) {
            apply(change, member, records);
            change = isCurrent(member) ? member.takeChange() : null;
        }
        if (refusal != null) {
            throw ThalwegException.of(
                    refusal.reason(), String.valueOf(refusal.getMessage()), refusal.details(), refusal);
        }
        lookForTopics();
    }

    /**
     * False once a listener has left the group, or joined it anew: then what was decided for that member counts no
     * more.
     */
    private boolean isCurrent(GroupMembership member) {
        return membership == member && !leaving;
    }

    private void lookForTopics() {
        long now = core.clocks().nowNanos();
        if (now - nextLookNanos >= 0) {
            nextLookNanos = now + LOOK_NANOS;
            for (String topic : awaited.newlyMissing(core.watch().view())) {
                LOG.warn("group {} waits for topic {}, which does not exist", settings.group(), topic);
            }
            ThalwegException forbidden = awaited.newlyForbidden(core.watch().view());
            if (forbidden != null) {
                throw forbidden;
            }
        }
    }

    private void apply(GroupChange change, GroupMembership member, RecordReader<?, ?> records) {
        switch (change) {
            case GroupChange.Assigned assigned -> takeOver(assigned, member, records);
            case GroupChange.Refused refused -> {
                refusal = refused.cause();
                lose(records);
            }
            case GroupChange.Lost _, GroupChange.Abandoned _ -> {
                end = change;
                try {
                    lose(records);
                } finally {
                    rejoin(member);
                }
            }
        }
    }

    private void rejoin(GroupMembership member) {
        GroupChange ended = end;
        if (ended == null || !isCurrent(member) || !mayRejoin.getAsBoolean()) {
            return;
        }
        end = null;
        liveness.polled(core.clocks().nowNanos()); // The time in onLost does not count against the new member.
        if (ended instanceof GroupChange.Abandoned) {
            membership = member.successor();
        } else {
            member.rejoin();
        }
    }

    private void lose(RecordReader<?, ?> records) {
        Set<TopicPartition> lost = records.assignment();
        records.remove(lost);
        lostPartitions.add(lost.size());
        if (!lost.isEmpty()) {
            listener.onLost(lost);
        }
    }

    /**
     * First what is gone is finished and committed, then the coordinator is told, and only then the new ones begin. A
     * listener that fails, as when its commit is refused, holds none of this up: other members wait for it.
     */
    private void takeOver(GroupChange.Assigned assigned, GroupMembership member, RecordReader<?, ?> records) {
        Set<TopicPartition> revoked = new TreeSet<>(records.assignment());
        revoked.removeAll(assigned.owned());
        Set<TopicPartition> added = new TreeSet<>(assigned.owned());
        added.removeAll(records.assignment());
        if (!added.isEmpty() || !revoked.isEmpty()) {
            rebalances.add(1);
        }
        try {
            if (!revoked.isEmpty()) {
                giveUp(revoked, member, records);
            }
        } finally {
            if (isCurrent(member)) {
                member.confirm(assigned);
                records.own(assigned.owned());
                if (!added.isEmpty()) {
                    listener.onAssigned(added);
                }
            }
        }
    }

    private void giveUp(Set<TopicPartition> revoked, GroupMembership member, RecordReader<?, ?> records) {
        try {
            listener.onRevoked(revoked);
        } finally {
            if (isCurrent(member)) {
                if (settings.autoCommit()) {
                    commitAndWait(records);
                }
                records.remove(revoked);
            }
        }
    }

    private void commitIfDue(RecordReader<?, ?> records) {
        if (!settings.autoCommit() || core.clocks().nowNanos() - nextCommitNanos < 0) {
            return;
        }
        nextCommitNanos = core.clocks().nowNanos() + Clocks.nanosOf(settings.autoCommitInterval());
        Map<TopicPartition, CommittedOffset> moved = records.uncommitted();
        if (!moved.isEmpty()) {
            records.committed(moved);
            offsets.commit(moved, records.topicIds()).whenComplete((done, failure) -> {
                if (failure != null) {
                    records.commitFailed(moved);
                    LOG.warn("automatic commit of group {} failed: {}", settings.group(), Answers.explain(failure));
                }
            });
        }
    }

    private void commitAndWait(RecordReader<?, ?> records) {
        Map<TopicPartition, CommittedOffset> moved = records.uncommitted();
        try {
            Answers.within(core.clocks(), bounded(LAST_COMMIT_MILLIS), offsets.commit(moved, records.topicIds()));
            records.committed(moved);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
                    "the last commit of group {} failed; its records will be delivered again: {}",
                    settings.group(),
                    Answers.explain(e));
        }
    }

    /** How long a poll may wait at most, because of the automatic commit. */
    long boundWait(long nanos) {
        if (!settings.autoCommit()) {
            return nanos;
        }
        return Math.max(1, Math.min(nanos, nextCommitNanos - core.clocks().nowNanos()));
    }

    private long bounded(long millis) {
        return closeBy == null ? millis : Math.min(millis, closeBy.leftMillis());
    }

    /** As {@link #leave()}, but no wait goes beyond the deadline. */
    void close(Deadline deadline) {
        closeBy = deadline;
        leave();
    }

    /** Leaves behind the commits that are on their way, without the listener. Any thread may call it. */
    CompletableFuture<Void> disconnect() {
        watchdog.close();
        return offsets.commitsDone().thenCompose(done -> {
            GroupMembership member = membership;
            return member == null ? CompletableFuture.allOf() : member.leave();
        });
    }

    /** A commit that reached the coordinator behind the farewell would be refused. */
    private void awaitCommits() {
        Deadline deadline =
                closeBy != null ? closeBy : Deadline.after(core.clocks(), Duration.ofMillis(LAST_COMMIT_MILLIS));
        if (!deadline.await(offsets.commitsDone())) {
            LOG.warn("a commit of group {} has no response yet; its records may be delivered again", settings.group());
        }
    }

    /**
     * Finishes and leaves, if it is a member. The application may leave because processing has failed, so what the last
     * poll returned is not committed, neither here nor by a listener that commits.
     */
    void leave() {
        GroupMembership member = membership;
        RecordReader<?, ?> records = reader;
        if (records == null || leaving) {
            return; // a listener that leaves within the farewell adds nothing to it
        }
        leaving = true;
        try {
            leave(member, records);
        } finally {
            leaving = false;
        }
    }

    private void leave(@Nullable GroupMembership member, RecordReader<?, ?> records) {
        if (settings.autoCommit()) {
            commitAndWait(records);
        }
        if (member == null) {
            if (closeBy != null) {
                awaitCommits();
            }
            return;
        }
        records.forgetUnprocessed();
        Set<TopicPartition> owned = records.assignment();
        if (!owned.isEmpty()) {
            try {
                listener.onRevoked(owned);
            } catch (Exception e) {
                throw ThalwegException.of(ErrorReason.INTERNAL, "the rebalance listener failed", Map.of(), e);
            } finally {
                records.remove(owned);
                leave(member);
            }
        } else {
            leave(member);
        }
    }

    /**
     * Waits, so that whoever looks at the group after a close finds the member gone, and so that the client's end does
     * not cut the farewell off.
     */
    private void leave(GroupMembership member) {
        awaitCommits();
        if (membership == member) { // else the listener has joined again
            membership = null;
            refusal = null;
            awaited = new AwaitedTopics(Set.of());
        }
        try {
            Answers.within(core.clocks(), bounded(LEAVE_MILLIS), member.leave());
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
                    "cannot leave group {}; the member's session expires in {} s: {}",
                    settings.group(),
                    settings.sessionTimeout().toSeconds(),
                    Answers.explain(e));
        }
    }
}
