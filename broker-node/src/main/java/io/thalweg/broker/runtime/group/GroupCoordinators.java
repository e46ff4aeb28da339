package io.thalweg.broker.runtime.group;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupDescription;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupRejection;
import io.thalweg.broker.group.GroupShard;
import io.thalweg.broker.group.JoinRequest;
import io.thalweg.broker.group.MemberConnection;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.ReadRights;
import io.thalweg.broker.group.classic.ClassicShard;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.runtime.group.memory.CoordinatorMemory;
import io.thalweg.broker.runtime.link.CommittedApplier;
import io.thalweg.broker.runtime.link.PartitionMailbox;
import io.thalweg.broker.runtime.link.TableReader;
import io.thalweg.broker.security.authorization.NewestPolicy;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageChanges;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.access.Operation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator partitions hosted here, and the way from a group's name to its partition's loop. Thread-safe; holds
 * no group state of its own.
 */
public final class GroupCoordinators implements GroupAccess {
    /** Name of the internal topic whose partitions coordinate groups. */
    public static final String TOPIC = "__coordinator";

    private final Map<PartitionId, GroupPartition> hosted = new ConcurrentHashMap<>();
    private final DeletedTopics deleted = new DeletedTopics();
    private final AtomicLong connections = new AtomicLong();
    private final Supplier<ClusterImage> image;
    private final LongSupplier clockMillis;
    private final ReadRights rights;
    private final ClassicAccess classic;
    private final HeartbeatAccess heartbeats;
    private final TransactionContext context;
    private final TransactionAccess transactions;
    private final ShareCoordinators shares;
    private final CoordinatorMemory memory;
    private volatile @Nullable PartitionAccess replicas;

    /** Coordinators without memory limits. */
    public GroupCoordinators(Supplier<ClusterImage> image, LongSupplier clockMillis) {
        this(image, clockMillis, Long.MAX_VALUE);
    }

    /**
     * @param image the newest image of this broker
     * @param clockMillis milliseconds of a steady clock, for sessions
     * @param heapBytes the size of the heap, from which the memory limits follow
     */
    public GroupCoordinators(Supplier<ClusterImage> image, LongSupplier clockMillis, long heapBytes) {
        this.memory = new CoordinatorMemory(
                heapBytes, hosted::size, () -> image.get().counters().featureLevel() >= FeatureLevel.CLIENT_LIMITS);
        this.image = image;
        this.clockMillis = clockMillis;
        NewestPolicy policy = new NewestPolicy(image);
        this.rights = (user, topic) -> policy.get().permits(user, Right.topic(Operation.READ, topic));
        this.classic = new ClassicRequests(this::run, this::runCommit, image);
        this.heartbeats = new HeartbeatRequests(this::run, this::runCommit, image);
        this.shares = new ShareRequests((shard, task, refused) -> runAt(count -> shard, task, refused));
        this.context = new TransactionContext(id -> {
            Partition partition = image.get().partition(id);
            return partition == null ? 0 : partition.recoveryEpoch();
        });
        this.transactions = new TransactionRequests(
                this::runAt,
                hosted.values(),
                context,
                () -> image.get().counters().featureLevel());
    }

    public CoordinatorMemory memory() {
        return memory;
    }

    /** Enables transactions; called before the first partition is hosted. */
    public void connect(TransactionPorts ports) {
        context.connect(ports);
    }

    /** Makes the applier of a coordinator partition that appears here; on its loop. */
    public CommittedApplier host(
            PartitionId partition, TableReader tables, PartitionMailbox mailbox, PartitionAccess partitions) {
        replicas = partitions;
        var created = new GroupPartition(
                partition,
                new CommittedRows(tables, memory),
                mailbox,
                partitions,
                clockMillis,
                rights,
                this::maySnapshot,
                context,
                () -> hosted.remove(partition));
        hosted.put(partition, created);
        // Read only now: a newer image either is seen here or finds the partition among the hosted.
        ClusterImage now = image.get();
        created.catalog(catalog(now), deleted.with(now));
        return created;
    }

    /**
     * Older brokers replicate a trimmed log correctly, except after a forced recovery. A downgrade therefore remains
     * possible, and the level need not be finalised.
     */
    private boolean maySnapshot() {
        return image.get().brokers().stream()
                .allMatch(broker -> broker.registration().featureLevel() >= FeatureLevel.COORDINATOR_SNAPSHOTS);
    }

    /** Tells all coordinators here of topics that appeared, grew or were deleted, and of changed rights. */
    public void onImage(ClusterImage next, ImageChanges changes) {
        if (!changes.everything()
                && !changes.access()
                && changes.created().isEmpty()
                && changes.altered().isEmpty()
                && changes.deleted().isEmpty()) {
            return;
        }
        List<TopicShape> topics = catalog(next);
        deleted.onImage(next, changes);
        Set<TopicId> gone = deleted.with(next);
        hosted.values().forEach(partition -> partition.postCatalog(topics, gone));
    }

    private static List<TopicShape> catalog(ClusterImage image) {
        return image.topics().stream()
                .filter(topic -> !topic.internal())
                .map(topic -> new TopicShape(
                        topic.id(), topic.name(), topic.partitions().size()))
                .toList();
    }

    @Override
    public MemberConnection newConnection() {
        return new MemberConnection(connections.incrementAndGet());
    }

    @Override
    public void join(JoinRequest request, MemberConnection connection, MemberStream stream) {
        Predicate<ClassicShard> addsMember = serving -> request.memberId().isEmpty()
                && !serving.shard().hasMember(request.group(), request.newMemberId(), request.staticId());
        run(
                request.group(),
                partition -> new GroupAdmission(partition, request.group(), stream, stream::ended)
                        .join(
                                addsMember,
                                () -> partition.join(
                                        shard -> shard.onJoin(request, connection, partition.now()),
                                        connection,
                                        stream)),
                stream::ended);
    }

    @Override
    public void heartbeat(GroupId group, MemberId member, MemberConnection connection) {
        tell(group, (partition, shard) -> shard.onHeartbeat(group, member, connection, partition.now()));
    }

    @Override
    public void disconnected(GroupId group, MemberId member, MemberConnection connection) {
        tell(group, (partition, shard) -> {
            shard.onDisconnected(group, member, connection, partition.now());
            partition.forget(connection);
        });
    }

    @Override
    public void confirmed(GroupId group, MemberId member, long memberEpoch, MemberStream stream) {
        run(
                group,
                partition -> partition.change(shard -> shard.onConfirmed(group, member, memberEpoch), IGNORED),
                stream::ended);
    }

    @Override
    public void leave(GroupId group, MemberId member, MemberConnection connection, GroupListener<Boolean> listener) {
        run(
                group,
                partition -> {
                    partition.forget(connection);
                    partition.change(shard -> shard.onLeave(group, member, connection), listener);
                },
                listener::refused);
    }

    @Override
    public void commit(
            GroupId group,
            @Nullable MemberId member,
            long memberEpoch,
            Map<PartitionId, CommittedOffset> offsets,
            GroupListener<Boolean> listener) {
        runCommit(
                group,
                partition -> new GroupAdmission(partition, group, listener)
                        .commit(
                                member != null,
                                offsets,
                                () -> partition.change(
                                        shard -> shard.onCommit(group, member, memberEpoch, offsets), listener)),
                listener::refused);
    }

    @Override
    public void offsets(
            GroupId group,
            Set<PartitionId> partitions,
            GroupListener<SortedMap<PartitionId, CommittedOffset>> listener) {
        run(group, partition -> partition.ask(shard -> shard.offsets(group, partitions), listener), listener::refused);
    }

    @Override
    public void describe(GroupId group, GroupListener<GroupDescription> listener) {
        run(
                group,
                partition -> partition.ask(shard -> new Found(shard.describe(group)), new GroupListener<Found>() {
                    @Override
                    public void done(Found answer) {
                        GroupDescription description = answer.description();
                        if (description != null) {
                            listener.done(description);
                        } else {
                            refused(new GroupRefusal.ByGroup(GroupRejection.notFound(group)));
                        }
                    }

                    @Override
                    public void refused(GroupRefusal refusal) {
                        listener.refused(refusal);
                    }
                }),
                listener::refused);
    }

    private record Found(@Nullable GroupDescription description) {}

    @Override
    public void reset(GroupId group, Map<PartitionId, CommittedOffset> offsets, GroupListener<Boolean> listener) {
        runCommit(
                group,
                partition -> new GroupAdmission(partition, group, listener)
                        .reset(offsets, () -> partition.change(shard -> shard.onReset(group, offsets), listener)),
                listener::refused);
    }

    @Override
    public void delete(GroupId group, GroupListener<Boolean> listener) {
        run(group, partition -> partition.change(shard -> shard.onDelete(group), listener), listener::refused);
    }

    @Override
    public void deleteOffsets(GroupId group, Set<PartitionId> partitions, GroupListener<Set<TopicId>> listener) {
        run(
                group,
                partition -> partition.change(
                        shard -> shard.onDeleteOffsets(group, partitions),
                        shard -> shard.subscribedAmong(group, partitions),
                        listener),
                listener::refused);
    }

    @Override
    public ClassicAccess classic() {
        return classic;
    }

    @Override
    public HeartbeatAccess heartbeats() {
        return heartbeats;
    }

    @Override
    public TransactionAccess transactions() {
        return transactions;
    }

    @Override
    public ShareCoordinators shares() {
        return shares;
    }

    @Override
    public void list(Consumer<Map<Integer, List<GroupDescription>>> listener) {
        var shards = describeShards(group -> true);
        CompletableFuture.allOf(shards.values().toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> {
                    Map<Integer, List<GroupDescription>> served = new HashMap<>();
                    shards.forEach((index, shard) -> shard.join().ifPresent(groups -> served.put(index, groups)));
                    listener.accept(served);
                });
    }

    @Override
    public Map<Integer, CompletableFuture<Optional<List<GroupDescription>>>> describeShards(
            Predicate<GroupId> wanted, int limit) {
        Map<Integer, CompletableFuture<Optional<List<GroupDescription>>>> shards = new HashMap<>();
        hosted.forEach((id, partition) -> shards.put(id.index(), describeShard(partition, wanted, limit)));
        return shards;
    }

    private static CompletableFuture<Optional<List<GroupDescription>>> describeShard(
            GroupPartition partition, Predicate<GroupId> wanted, int limit) {
        var found = new CompletableFuture<Optional<List<GroupDescription>>>();
        if (!partition.mailbox().offer(() -> partition.describeAll(wanted, limit, found::complete))) {
            found.complete(Optional.empty());
        }
        return found;
    }

    /** Runs a task for a group on its partition's loop, or says why not. */
    private void run(GroupId group, Consumer<GroupPartition> task, Consumer<GroupRefusal> refused) {
        runAt(group::coordinatorPartition, task, refused);
    }

    private void runCommit(GroupId group, Consumer<GroupPartition> task, Consumer<GroupRefusal> refused) {
        run(
                group,
                partition -> partition.transactions().unlessDraining(() -> task.accept(partition), refused),
                refused);
    }

    private void runAt(IntUnaryOperator index, Consumer<GroupPartition> task, Consumer<GroupRefusal> refused) {
        PartitionId id = partitionAt(index);
        GroupPartition partition = id == null ? null : hosted.get(id);
        if (id == null || partition == null) {
            refused.accept(new GroupRefusal.NotCoordinator(id == null ? NOWHERE : id));
            return;
        }
        boolean taken = partition.mailbox().offer(() -> {
            partition.updateCatalog();
            if (partition.overloaded()) {
                refused.accept(overloaded(id));
            } else {
                task.accept(partition);
            }
        });
        if (!taken) {
            refused.accept(leads(id) ? overloaded(id) : new GroupRefusal.NotCoordinator(id));
        }
    }

    private boolean leads(PartitionId id) {
        PartitionAccess access = replicas;
        return access != null
                && access.positions(id) instanceof Outcome.Found<PartitionPositions> found
                && found.value().leading();
    }

    /** Something that only touches sessions. */
    private interface SessionTask {
        void run(GroupPartition partition, GroupShard shard);
    }

    private void tell(GroupId group, SessionTask task) {
        run(group, partition -> partition.tell(shard -> task.run(partition, shard)), refusal -> {});
    }

    private static GroupRefusal overloaded(PartitionId partition) {
        return new GroupRefusal.ByPartition(partition, new Refusal.ByReplica(new Rejection.Overloaded()));
    }

    private @Nullable PartitionId partitionAt(IntUnaryOperator index) {
        Topic topic = image.get().topic(TOPIC);
        if (topic == null) {
            return null;
        }
        int found = index.applyAsInt(topic.partitions().size());
        return found < 0 ? null : new PartitionId(topic.id(), found);
    }

    private static final PartitionId NOWHERE = new PartitionId(new TopicId(new java.util.UUID(0, 0)), 0);

    private static final GroupListener<Boolean> IGNORED = new GroupListener<>() {
        @Override
        public void done(Boolean answer) {}

        @Override
        public void refused(GroupRefusal refusal) {}
    };
}
