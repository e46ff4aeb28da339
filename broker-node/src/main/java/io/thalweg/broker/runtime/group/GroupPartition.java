package io.thalweg.broker.runtime.group;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.GroupDecision;
import io.thalweg.broker.group.GroupDescription;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupRejection;
import io.thalweg.broker.group.GroupShard;
import io.thalweg.broker.group.MemberConnection;
import io.thalweg.broker.group.ReadRights;
import io.thalweg.broker.group.classic.ClassicAnswer;
import io.thalweg.broker.group.classic.ClassicDecision;
import io.thalweg.broker.group.classic.ClassicShard;
import io.thalweg.broker.group.classic.Ticket;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.Appended;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.runtime.access.AppendListener;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.runtime.group.memory.StateKind;
import io.thalweg.broker.runtime.group.memory.StatePool;
import io.thalweg.broker.runtime.link.CommittedApplier;
import io.thalweg.broker.runtime.link.PartitionMailbox;
import io.thalweg.broker.runtime.link.TableWriter;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One coordinator partition, on its loop. Three states:
 *
 * <ul>
 *   <li><em>following</em>: only applies committed rows;
 *   <li><em>serving</em>: leads, and answers from a shard that was restored from the committed rows;
 *   <li><em>resolving</em>: leads, but does not know whether a failed append will still be committed. It appends a
 *       marker row. When that is committed, the outcome of everything before it is known.
 * </ul>
 *
 * Legal changes: following to serving, serving to resolving, resolving to serving, any to following.
 */
final class GroupPartition implements CommittedApplier {
    private static final Logger LOG = LoggerFactory.getLogger(GroupPartition.class);
    private static final int MAX_PENDING = 10_000;
    private static final int MAX_WAITING_LISTS = 256;
    static final Refusal LEASE_EXPIRED = new Refusal.ByReplica(new Rejection.LeaseExpired());

    private final PartitionId partition;
    private final PartitionAccess partitions;
    private final CommittedRows rows;
    private final RowAppender appender;
    private final TableSnapshots snapshots;
    private final ResolutionMarkers markers;
    private final LongSupplier clockMillis;
    private final PartitionMailbox mailbox;
    private final ReadRights rights;
    private final Runnable removed;
    private final PendingDecisions pending = new PendingDecisions();
    private final MemberLog members = new MemberLog(LOG::info);
    private final MemberStreams streams = new MemberStreams();
    private final PartitionTransactions transactions;
    private final PartitionShares shares;
    private final WaitingRequests waiting = new WaitingRequests();
    /** The newest change of the topics that the loop has not applied. */
    private final AtomicReference<@Nullable Runnable> catalogUpdate = new AtomicReference<>();

    private List<TopicShape> catalog = List.of();
    private Set<TopicId> deleted = Set.of();
    private @Nullable ClassicShard shard;
    private boolean leading;
    private long leaderEpoch;
    private int waitingLists;

    /**
     * @param maySnapshot whether all brokers know that the log is trimmed behind snapshots of the table
     * @param removed runs when the partition is no longer hosted here
     */
    GroupPartition(
            PartitionId partition,
            CommittedRows rows,
            PartitionMailbox mailbox,
            PartitionAccess partitions,
            LongSupplier clockMillis,
            ReadRights rights,
            BooleanSupplier maySnapshot,
            TransactionContext context,
            Runnable removed) {
        this.partition = partition;
        this.partitions = partitions;
        this.rows = rows;
        this.appender = new RowAppender(partitions, partition);
        this.snapshots = new TableSnapshots(
                partition, partitions, rows, appender, clockMillis, maySnapshot, this::onChunkRefused);
        this.markers = new ResolutionMarkers(partition.index(), appender);
        this.clockMillis = clockMillis;
        this.mailbox = mailbox;
        this.rights = rights;
        this.removed = removed;
        this.transactions = new PartitionTransactions(this, partitions, context);
        this.shares = new PartitionShares(this, () -> context.recoveryEpoch(partition));
    }

    PartitionId id() {
        return partition;
    }

    PartitionTransactions transactions() {
        return transactions;
    }

    PartitionShares shares() {
        return shares;
    }

    PartitionMailbox mailbox() {
        return mailbox;
    }

    @Nullable
    ClassicShard serving() {
        return shard;
    }

    StatePool budget(StateKind kind) {
        return rows.memory().pool(kind);
    }

    void afterPending(Runnable cleanup) {
        pending.afterAll(cleanup);
    }

    boolean isLeading() {
        return leading;
    }

    long now() {
        return clockMillis.getAsLong();
    }

    // ---- driven by the partition

    @Override
    public void apply(RecordBatch batch, TableWriter writer) {
        ByteBuffer marker = rows.apply(batch, writer);
        if (markers.isAwaited(marker) && leading && shard == null) {
            serve();
        }
    }

    @Override
    public void onLeading(long epoch) {
        leading = true;
        leaderEpoch = epoch;
        serve();
    }

    @Override
    public void onLeadingEnded() {
        leading = false;
        markers.onLeadingEnded();
        rows.endSnapshot();
        stopServing(new GroupRefusal.NotCoordinator(partition));
    }

    @Override
    public void onReset() {
        rows.clear();
    }

    @Override
    public void onRemoved() {
        stopServing(new GroupRefusal.NotCoordinator(partition));
        rows.clear();
        removed.run();
    }

    @Override
    public void onTick(long nowMillis) {
        updateCatalog();
        members.onTick(now());
        if (leading) {
            snapshots.check();
        }
        if (shard != null) {
            snapshots.appendChunk();
        }
        ClassicShard serving = shard;
        if (serving != null) {
            submit(serving.shard().onTick(now()), () -> {}, refusal -> {});
            // An append that is refused at once ends the shard, and with it all that it has decided since.
            for (ClassicDecision decision : serving.onTick(now())) {
                if (serving.equals(shard)) {
                    submit(decision);
                }
            }
            transactions.onTick();
            shares.onTick();
        } else if (leading) {
            markers.append(leaderEpoch, now(), snapshots.mayUseReserve() || transactions.needsReserve());
        }
    }

    /** True while a marker must be appended, a snapshot is being written, or something waits for a short time. */
    @Override
    public boolean needsNextTick() {
        return shard == null ? leading : shard.needsNextTick() || snapshots.isActive() || transactions.needsNextTick();
    }

    private void serve() {
        updateCatalog();
        var restored = new ClassicShard(rights, now());
        TransactionTerm term = transactions.restore(rows, restored);
        shares.restore(rows, restored.shard(), leaderEpoch);
        shard = restored;
        markers.awaitNone();
        // On a full disk the next decision is refused and ends the shard, so the snapshot goes first.
        snapshots.appendChunk();
        shares.start();
        submitTopics();
        term.run(term::start);
    }

    /** Discards the state in memory, to restore it from the committed rows. */
    void restart() {
        stopServing(new GroupRefusal.NotCoordinator(partition));
    }

    /** Decisions around a refused chunk no longer follow each other without a gap. Without any, nothing is in doubt. */
    private void onChunkRefused(Refusal refusal) {
        if (pending.size() > 0) {
            stopServing(new GroupRefusal.ByPartition(partition, refusal));
        }
    }

    private void stopServing(GroupRefusal refusal) {
        shard = null;
        markers.awaitNone();
        shares.endTerm();
        transactions.endTerm(leaderEpoch);
        appender.drop();
        snapshots.onAppendsDropped();
        pending.failAll(refusal);
        waiting.refuseAll(new GroupRefusal.NotCoordinator(partition));
        streams.endAll(new GroupRefusal.NotCoordinator(partition));
    }

    // ---- requests, already on the loop

    /** From any thread. If the mailbox is full, the next request or tick applies the change. */
    void postCatalog(List<TopicShape> topics, Set<TopicId> gone) {
        catalogUpdate.set(() -> catalog(topics, gone));
        mailbox.offer(this::updateCatalog);
    }

    void updateCatalog() {
        Runnable update = catalogUpdate.getAndSet(null);
        if (update != null) {
            update.run();
        }
    }

    void catalog(List<TopicShape> topics, Set<TopicId> gone) {
        catalog = topics;
        deleted = gone;
        submitTopics();
    }

    private void submitTopics() {
        ClassicShard serving = shard;
        if (serving != null) {
            if (!deleted.isEmpty()) {
                submit(serving.shard().onTopicsDeleted(deleted), () -> {}, refusal -> {});
            }
            if (serving.equals(shard)) {
                submit(serving.shard().onCatalog(catalog, budget(StateKind.GROUPS)), () -> {}, refusal -> {});
            }
            shares.onTopics(catalog, deleted);
        }
    }

    void join(Function<GroupShard, GroupDecision> call, MemberConnection connection, MemberStream stream) {
        ClassicShard serving = shard;
        if (serving == null) {
            stream.ended(new GroupRefusal.NotCoordinator(partition));
            return;
        }
        streams.add(connection, stream);
        attempt(
                serving.shard(),
                call,
                decision -> answer(decision, () -> {}, refusal -> streams.end(connection, refusal)),
                refusal -> streams.end(connection, refusal));
    }

    /** Runs something that only renews or ends sessions; nothing when this partition is not serving. */
    void tell(Consumer<GroupShard> call) {
        ClassicShard serving = shard;
        if (serving != null) {
            Function<GroupShard, Boolean> told = heard -> {
                call.accept(heard);
                return true;
            };
            attempt(serving.shard(), told, done -> {}, refusal -> {});
        }
    }

    /**
     * Asks the shard on behalf of one request. If that throws, the request fails, and the shard, in which something may
     * be half done, is restored from the committed rows; other partitions and groups go on.
     */
    private <S, T> void attempt(S serving, Function<S, T> call, Consumer<T> next, Consumer<GroupRefusal> failed) {
        T answer;
        try {
            answer = call.apply(serving);
        } catch (RuntimeException e) {
            LOG.error("a group request failed in {}; restarting its coordinator", partition, e);
            var fault = new Refusal.ByReplica(new Rejection.Faulted("a group request failed: " + e, true));
            failed.accept(new GroupRefusal.ByPartition(partition, fault));
            restart();
            return;
        }
        next.accept(answer);
    }

    void forget(MemberConnection connection) {
        streams.forget(connection);
    }

    /** Runs a change; the listener hears {@code true} when it is committed. */
    void change(Function<GroupShard, GroupDecision> call, GroupListener<Boolean> listener) {
        change(call, after -> true, listener);
    }

    /** Runs a change and asks a question right after it; the listener hears the answer when the change is committed. */
    <T> void change(
            Function<GroupShard, GroupDecision> call, Function<GroupShard, T> question, GroupListener<T> listener) {
        ClassicShard serving = shard;
        if (serving == null) {
            listener.refused(new GroupRefusal.NotCoordinator(partition));
            return;
        }
        attempt(
                serving.shard(),
                asked -> new Changed<>(call.apply(asked), question.apply(asked)),
                changed -> answer(changed.decision(), () -> listener.done(changed.answer()), listener::refused),
                listener::refused);
    }

    private record Changed<T>(GroupDecision decision, T answer) {}

    /** Runs a request of a classic member, which this or a later decision answers. */
    void classic(ClassicRequests.Call call, GroupListener<ClassicAnswer> listener) {
        ClassicShard serving = shard;
        if (serving == null) {
            listener.refused(new GroupRefusal.NotCoordinator(partition));
            return;
        }
        Ticket ticket = waiting.add(listener);
        attempt(serving, asked -> call.on(asked, ticket, now()), this::submit, fault -> waiting.refuse(ticket, fault));
    }

    private void submit(ClassicDecision decision) {
        if (!decision.isEmpty()) {
            answer(
                    new GroupDecision(decision.rows(), decision.effects(), decision.notes(), null),
                    () -> decision.answers().forEach(waiting::answer),
                    refusal -> decision.answers().keySet().forEach(ticket -> waiting.refuse(ticket, refusal)));
        }
    }

    /** Answers a question when everything decided before it is committed. */
    <T> void ask(Function<GroupShard, T> question, GroupListener<T> listener) {
        ClassicShard serving = shard;
        if (serving == null) {
            listener.refused(new GroupRefusal.NotCoordinator(partition));
            return;
        }
        attempt(
                serving.shard(),
                question,
                answer -> answer(GroupDecision.none(), () -> listener.done(answer), listener::refused),
                listener::refused);
    }

    /**
     * Tells the wanted groups, or nothing if this partition cannot answer. Monitors ask again and again, so only a
     * few such copies may wait for a commit.
     */
    void describeAll(Predicate<GroupId> wanted, int limit, Consumer<Optional<List<GroupDescription>>> listener) {
        if (waitingLists >= MAX_WAITING_LISTS) {
            listener.accept(Optional.empty());
            return;
        }
        waitingLists++;
        ask(serving -> serving.describeAll(wanted, limit), new GroupListener<>() {
            @Override
            public void done(List<GroupDescription> groups) {
                waitingLists--;
                listener.accept(Optional.of(groups));
            }

            @Override
            public void refused(GroupRefusal refusal) {
                waitingLists--;
                listener.accept(Optional.empty());
            }
        });
    }

    /** Submits a decision on a client's request. If no commit proves that this broker leads, its lease must. */
    private void answer(GroupDecision decision, Runnable committed, Consumer<GroupRefusal> failed) {
        if (decision.rows().isEmpty() && !leased()) {
            failed.accept(new GroupRefusal.ByPartition(partition, LEASE_EXPIRED));
        } else {
            submit(decision, committed, failed);
        }
    }

    private void submit(GroupDecision decision, Runnable committed, Consumer<GroupRefusal> failed) {
        GroupRejection rejection = decision.rejection();
        if (rejection != null) {
            failed.accept(new GroupRefusal.ByGroup(rejection));
            return;
        }
        TransactionTerm term = transactions.term();
        Runnable effects = () -> {
            decision.notes().forEach(this::note);
            decision.effects().forEach(effect -> effect.dispatch(streams));
            committed.run();
        };
        append(decision.rows(), false, effects, failed);
        if (term != null && !decision.rows().isEmpty()) {
            term.run(() -> term.onSubmitted(decision));
        }
    }

    /** Appends the rows of a decision, and runs its effects when they and all earlier ones are committed. */
    void append(List<Row> changes, boolean mayUseReserve, Runnable effects, Consumer<GroupRefusal> failed) {
        PendingDecisions.Entry entry = pending.add(effects, failed);
        if (changes.isEmpty()) {
            pending.committed(entry);
            return;
        }
        appender.append(changes, now(), mayUseReserve || transactions.needsReserve(), new AppendListener() {
            @Override
            public void appended(Appended outcome) {
                if (pending.waits(entry)) {
                    pending.committed(entry);
                }
            }

            @Override
            public void refused(Refusal refusal) {
                if (pending.waits(entry)) {
                    if (refusal instanceof Refusal.DiskFull full && pending.isOldest(entry)) {
                        transactions.onNothingStored(full);
                    }
                    stopServing(new GroupRefusal.ByPartition(partition, refusal));
                }
            }
        });
    }

    void note(String line) {
        members.write(line, now());
    }

    /**
     * Whether this broker holds its lease, so that no other broker can be the coordinator yet. Only answers without
     * rows need it: a decision with rows is answered when every holder has them.
     */
    boolean leased() {
        return partitions.positions(partition) instanceof Outcome.Found<PartitionPositions> hosted
                && hosted.value().leased();
    }

    /** Whether requests must be turned away for a while. */
    boolean overloaded() {
        return pending.size() >= MAX_PENDING || transactions.openCalls() >= MAX_PENDING;
    }
}
