package io.thalweg.broker.runtime.coordinator;

import io.thalweg.broker.coordinator.Decision;
import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.Appended;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.replication.view.LeaseState;
import io.thalweg.broker.runtime.access.AppendListener;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.runtime.link.CommittedApplier;
import io.thalweg.broker.runtime.link.DiskSpace;
import io.thalweg.broker.runtime.link.PartitionMailbox;
import io.thalweg.broker.runtime.link.TableReader;
import io.thalweg.broker.runtime.link.TableWriter;
import io.thalweg.metadata.model.LeaderEpoch;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One replica of a coordinator partition. It applies the committed rows and, while it leads, runs the shards of all
 * features under one set of rules:
 *
 * <ul>
 *   <li>Nothing follows from a decision until its rows and all earlier rows are committed.
 *   <li>A response without rows also needs the lease; see {@link OpenRequest#respond}.
 *   <li>On a nearly full disk, requests are admitted by their {@link DiskUse}.
 *   <li>If an append fails or a running shard throws an exception, the term ends: its open requests fail, and all
 *       shards are restored from the committed rows. Rows that cannot be restored stop the replica.
 * </ul>
 *
 * <p>Used on the partition's loop, except where a method says otherwise.
 *
 * @param <S> the shards of a term
 */
public final class CoordinatorPartition<S extends Iterable<Shard>> implements CommittedApplier {
    /** The name of the internal topic. */
    public static final String TOPIC = "__coordinator";

    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorPartition.class);
    private static final int MAX_PENDING = 10_000;

    private static final Refusal OVERLOADED = new Refusal.ByReplica(new Rejection.Overloaded());
    private static final Refusal LEASE_EXPIRED = new Refusal.ByReplica(new Rejection.LeaseExpired());

    private enum State {
        /** Only applies committed rows. */
        FOLLOWING,
        /** Leads, and has a term. */
        SERVING,
        /** Leads, but appends of the last term may still be committed. Serves again when a marker is committed. */
        RESOLVING
    }

    private record Topics(List<TopicShape> present, Set<TopicId> deleted) {}

    private final PartitionId id;
    private final PartitionMailbox mailbox;
    private final PartitionAccess partitions;
    private final CoordinatorContext<S> context;
    private final CommittedRows rows;
    private final RowAppender appender;
    private final TableSnapshots snapshots;
    private final ResolutionMarkers markers;
    private final MemberLog notes = new MemberLog(LOG::info);
    private final ShardFailureLog failures;
    /** The newest change of the topics that the loop has not applied. */
    private final AtomicReference<@Nullable Topics> changedTopics = new AtomicReference<>();

    private Topics topics = new Topics(List.of(), Set.of());
    private volatile @Nullable ServingTerm term;
    private State state = State.FOLLOWING;
    private long leaderEpoch;

    public CoordinatorPartition(
            PartitionId id,
            TableReader tables,
            PartitionMailbox mailbox,
            PartitionAccess partitions,
            CoordinatorContext<S> context) {
        this.id = id;
        this.mailbox = mailbox;
        this.partitions = partitions;
        this.context = context;
        this.rows = new CommittedRows(tables, context.observer());
        this.appender = new RowAppender(partitions, id);
        this.snapshots =
                new TableSnapshots(id, partitions, rows, appender, context.clockMillis(), this::onChunkRefused);
        this.markers = new ResolutionMarkers(id.index(), appender);
        this.failures = new ShardFailureLog(LOG, notes, TOPIC + "-" + id.index());
    }

    /** The shards, or null if the partition does not serve. Other threads may use only their thread-safe methods. */
    public @Nullable S shards() {
        ServingTerm serving = term;
        return serving == null ? null : serving.shards;
    }

    /** From any thread. If the mailbox is full, the shards see the change before the next request or tick. */
    public void onTopics(List<TopicShape> present, Set<TopicId> deleted) {
        changedTopics.set(new Topics(present, deleted));
        mailbox.offer(this::offerTopics);
    }

    /** Sets the topics of a new replica, without hiding a concurrent {@link #onTopics}. */
    void initTopics(List<TopicShape> present, Set<TopicId> deleted) {
        topics = new Topics(present, deleted);
    }

    /** From any thread. Runs the handler on the loop if the request is admitted. */
    public void request(DiskUse use, Consumer<CoordinatorFailure> failed, BiConsumer<S, OpenRequest> handler) {
        if (!mailbox.offer(() -> admit(use, failed, handler))) {
            failed.accept(notStored(isLeading() ? OVERLOADED : null));
        }
    }

    private void admit(DiskUse use, Consumer<CoordinatorFailure> failed, BiConsumer<S, OpenRequest> handler) {
        DiskSpace disk = partitions.disk();
        boolean writes = use != DiskUse.READ_ONLY;
        if (writes && disk.nearlyFull()) {
            partitions.handOffFromFullDisk(id);
        }
        if (state != State.FOLLOWING && lacksSpaceFor(use, disk)) {
            failed.accept(notStored(new Refusal.DiskFull(disk.freeBytes())));
            return;
        }
        if (writes || canAppend()) {
            applyTopics();
        }
        ServingTerm serving = term;
        if (serving == null) {
            failed.accept(notStored(null));
        } else if (Math.max(serving.pending.size(), serving.requests.size()) >= MAX_PENDING) {
            failed.accept(notStored(OVERLOADED));
        } else {
            ServingTerm.Request request = serving.open(failed);
            serving.run(request, () -> handler.accept(serving.shards, request));
        }
    }

    private boolean lacksSpaceFor(DiskUse use, DiskSpace disk) {
        ServingTerm serving = term;
        if (serving == null) {
            return !canAppend() || use.isRefusedBy(disk);
        }
        return use.isRefusedBy(disk)
                || (use == DiskUse.CHECKED_BY_SHARD && disk.nearlyFull() && !serving.any(Shard::needsReserve));
    }

    /** Whether the disk has a reserve left. Without one, timeouts and changes of topics wait, as they write rows. */
    private boolean canAppend() {
        return !partitions.disk().tooFullToFollow();
    }

    @Override
    public void apply(RecordBatch batch, TableWriter writer) {
        if (markers.isAwaited(rows.apply(batch, writer)) && state == State.RESOLVING) {
            serve();
        }
    }

    @Override
    public void onLeading(long epoch) {
        leaderEpoch = epoch;
        serve();
    }

    @Override
    public void onLeadingEnded() {
        markers.onLeadingEnded();
        rows.endSnapshot();
        endTerm(State.FOLLOWING, inDoubt(null));
    }

    @Override
    public void onReset() {
        rows.clear();
    }

    @Override
    public void onRemoved() {
        onLeadingEnded();
        rows.clear();
        context.removed().accept(id);
    }

    @Override
    public void onTick(long nowMillis) {
        offerTopics();
        notes.onTick(now());
        if (state != State.FOLLOWING) {
            snapshots.check();
        }
        ServingTerm serving = term;
        if (serving != null) {
            snapshots.appendChunk();
            serving.pending.reviewHeld(this::lease, now());
            serving.drainInbox();
            serving.forEach(this::tick);
        } else if (state == State.RESOLVING) {
            markers.append(leaderEpoch, now());
        }
    }

    private void tick(Shard shard) {
        if (canAppend() || shard.needsReserve() || shard.needsNextTick()) {
            shard.onTick();
        }
    }

    @Override
    public boolean needsNextTick() {
        ServingTerm serving = term;
        return serving == null
                ? state == State.RESOLVING
                : snapshots.isActive() || serving.pending.hasHeld() || serving.any(Shard::needsNextTick);
    }

    private void serve() {
        var serving = new ServingTerm();
        rows.forEach((key, value) -> serving.ownerOf(key).restore(key, value));
        term = serving;
        state = State.SERVING;
        markers.awaitNone();
        // The next decision may fail and end the term again, so the snapshot goes first.
        snapshots.appendChunk();
        serving.forEach(Shard::start);
        changedTopics.compareAndSet(null, topics);
        offerTopics();
    }

    private void offerTopics() {
        if (canAppend()) {
            applyTopics();
        }
    }

    private void applyTopics() {
        ServingTerm serving = term;
        Topics newest = serving == null ? null : changedTopics.getAndSet(null);
        if (serving != null && newest != null) {
            topics = newest;
            serving.forEach(shard -> shard.onTopics(newest.present(), newest.deleted()));
        }
    }

    /** Decisions around a refused chunk no longer follow each other without a gap. Without any, nothing is in doubt. */
    private void onChunkRefused(Refusal refusal) {
        ServingTerm serving = term;
        if (serving != null && serving.pending.size() > 0) {
            endTerm(State.RESOLVING, inDoubt(refusal));
        }
    }

    private void endTerm(State next, CoordinatorFailure failure) {
        ServingTerm ending = term;
        term = null;
        state = next;
        markers.awaitNone();
        appender.drop();
        snapshots.onAppendsDropped();
        if (ending != null) {
            ending.pending.dropAll();
            List.copyOf(ending.requests).forEach(request -> request.fail(failure));
            ending.shards.forEach(Shard::stop);
        }
    }

    private CoordinatorFailure notStored(@Nullable Refusal cause) {
        return new CoordinatorFailure(id, cause, null);
    }

    private CoordinatorFailure inDoubt(@Nullable Refusal cause) {
        return new CoordinatorFailure(id, cause, new LeaderEpoch(leaderEpoch));
    }

    private boolean isLeading() {
        return partitions.positions(id) instanceof Outcome.Found<PartitionPositions> hosted
                && hosted.value().leading();
    }

    private LeaseState lease() {
        return isLeading() ? partitions.lease() : LeaseState.NONE;
    }

    private long now() {
        return context.clockMillis().getAsLong();
    }

    /** Everything that is discarded when a term ends. */
    private final class ServingTerm implements Term {
        private final PendingDecisions pending = new PendingDecisions();
        private final Set<Request> requests = new LinkedHashSet<>();
        /** Responses from other threads; bounded by the calls that the shards have in flight. */
        private final Queue<Runnable> inbox = new ConcurrentLinkedQueue<>();

        private final S shards = context.shards().apply(this);

        @Override
        public PartitionId partition() {
            return id;
        }

        @Override
        public long leaderEpoch() {
            return leaderEpoch;
        }

        @Override
        public long nowMillis() {
            return now();
        }

        @Override
        public void submit(Decision decision) {
            if (!isCurrent()) {
                return;
            }
            if (decision.rows().isEmpty() && pending.size() == 0) {
                run(null, decision.effects());
                return;
            }
            PendingDecisions.Entry entry = pending.add(() -> run(null, decision.effects()));
            if (decision.rows().isEmpty()) {
                pending.committed(entry);
                return;
            }
            appender.append(decision.rows(), now(), true, new AppendListener() {
                @Override
                public void appended(Appended outcome) {
                    pending.rowsCommitted(entry);
                }

                @Override
                public void refused(Refusal refusal) {
                    if (isCurrent()) {
                        // Only work in progress has open requests whose first rows are already committed.
                        boolean definite = refusal instanceof Refusal.DiskFull
                                && pending.isOldest(entry)
                                && !any(Shard::needsReserve);
                        endTerm(State.RESOLVING, definite ? notStored(refusal) : inDoubt(refusal));
                    }
                }
            });
        }

        @Override
        public Runnable deferEffects() {
            return pending.defer();
        }

        @Override
        public Request open(Consumer<CoordinatorFailure> failed) {
            var request = new Request(failed);
            requests.add(request);
            if (!isCurrent()) {
                request.fail(notStored(null));
            }
            return request;
        }

        /** If the mailbox is full, the next tick runs the step. */
        @Override
        public void post(Runnable step) {
            inbox.add(step);
            mailbox.offer(this::drainInbox);
        }

        @Override
        public void afterPending(Runnable cleanup) {
            pending.afterAll(cleanup);
        }

        @Override
        public boolean isDraining() {
            return partitions.disk().nearlyFull();
        }

        @Override
        public void note(String line) {
            notes.write(line, now());
        }

        /** Runs code of the shards. After an exception, their state may be half changed. */
        private void run(@Nullable Request request, Runnable step) {
            try {
                if (isCurrent()) {
                    step.run();
                }
            } catch (RuntimeException e) {
                failures.write(e, now());
                if (request != null) {
                    request.fail(inDoubt(
                            new Refusal.ByReplica(new Rejection.Faulted("a group request failed: " + e, true))));
                }
                if (isCurrent()) {
                    endTerm(State.RESOLVING, inDoubt(null));
                }
            }
        }

        private boolean isCurrent() {
            return equals(term);
        }

        private void drainInbox() {
            for (Runnable step = inbox.poll(); step != null; step = inbox.poll()) {
                run(null, step);
            }
        }

        private void forEach(Consumer<Shard> event) {
            shards.forEach(shard -> run(null, () -> event.accept(shard)));
        }

        private boolean any(Predicate<Shard> condition) {
            return Shard.first(shards, condition) != null;
        }

        private Shard ownerOf(byte[] key) {
            return Objects.requireNonNull(Shard.first(shards, shard -> shard.owns(key)), "no shard owns a stored row");
        }

        private final class Request implements OpenRequest {
            private final Consumer<CoordinatorFailure> failed;

            Request(Consumer<CoordinatorFailure> failed) {
                this.failed = failed;
            }

            @Override
            public void respond(Decision decision, Runnable response) {
                Runnable effects = () -> {
                    decision.effects().run();
                    if (close()) {
                        response.run();
                    }
                };
                if (!decision.rows().isEmpty() || lease() == LeaseState.HELD) {
                    submit(new Decision(decision.rows(), effects));
                } else {
                    hold(effects);
                }
            }

            @Override
            public void withLease(Runnable step) {
                if (lease() == LeaseState.HELD) {
                    step.run();
                } else {
                    hold(step);
                }
            }

            private void hold(Runnable step) {
                Runnable reject = () -> fail(notStored(LEASE_EXPIRED));
                if (lease() == LeaseState.NONE) {
                    reject.run();
                } else {
                    pending.hold(() -> run(this, step), reject, now());
                }
            }

            @Override
            public boolean close() {
                return requests.remove(this);
            }

            @Override
            public boolean isOpen() {
                return requests.contains(this);
            }

            void fail(CoordinatorFailure failure) {
                if (close()) {
                    failed.accept(failure);
                }
            }
        }
    }
}
