package io.thalweg.broker.runtime.group;

import io.thalweg.broker.coordinator.Decision;
import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupDecision;
import io.thalweg.broker.group.GroupDescription;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupRejection;
import io.thalweg.broker.group.GroupShard;
import io.thalweg.broker.group.HeldGroups;
import io.thalweg.broker.group.JoinRequest;
import io.thalweg.broker.group.MemberConnection;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.MemberReport;
import io.thalweg.broker.group.ReadRights;
import io.thalweg.broker.group.classic.ClassicShard;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.coordinator.CoordinatorPartition;
import io.thalweg.broker.runtime.coordinator.DiskUse;
import io.thalweg.broker.runtime.coordinator.HostedCoordinators;
import io.thalweg.broker.runtime.coordinator.OpenRequest;
import io.thalweg.broker.runtime.group.memory.CoordinatorMemory;
import io.thalweg.broker.runtime.group.undo.PositionUndo;
import io.thalweg.broker.runtime.group.undo.SavePolicy;
import io.thalweg.broker.runtime.group.undo.SavedEntry.Change;
import io.thalweg.broker.runtime.group.undo.SavedOffsets;
import io.thalweg.broker.runtime.link.CommittedApplier;
import io.thalweg.broker.runtime.link.PartitionMailbox;
import io.thalweg.broker.runtime.link.TableReader;
import io.thalweg.broker.security.authorization.NewestPolicy;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.broker.share.ShareGroupDescription;
import io.thalweg.broker.share.coordinator.ShardLimits;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageChanges;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.UserAttempt;
import io.thalweg.metadata.model.access.Operation;
import java.time.Duration;
import java.util.ArrayList;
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
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Plugs groups, transactions and queues into the coordinator partitions of this broker. Thread-safe. */
public final class GroupCoordinators implements GroupAccess {
    /** Name of the internal topic whose partitions coordinate groups. */
    public static final String TOPIC = CoordinatorPartition.TOPIC;

    private static final GroupListener<Boolean> IGNORED = GroupListener.of(done -> {}, refusal -> {});

    final HostedCoordinators<Drivers> hosted;
    private final CoordinatorRoute route;
    private final AtomicLong connections = new AtomicLong();
    private final ClassicRequests classic;
    private final HeartbeatRequests heartbeats;
    private final TransactionContext context;
    private final TransactionAccess transactions;
    private final ShareCoordinators shares;
    private final CoordinatorMemory memory;
    private final OffsetRetention retention;
    private final FenceFetches fetches;
    private final HandOvers handOvers;
    private volatile SavePolicy savePolicy = SavePolicy.NONE;
    private volatile FenceLeaders fenceLeaders = FenceLeaders.NONE;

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
        this(image, clockMillis, heapBytes, ShardLimits.DEFAULT);
    }

    /** For simulations, which lower the limits. */
    public GroupCoordinators(
            Supplier<ClusterImage> image, LongSupplier clockMillis, long heapBytes, ShardLimits limits) {
        this.memory = new CoordinatorMemory(heapBytes, this::hostedCount);
        NewestPolicy policy = new NewestPolicy(image);
        ReadRights rights =
                (user, roles, topic) -> policy.get().permits(user, roles, Right.topic(Operation.READ, topic));
        this.context = new TransactionContext(
                id -> {
                    Partition partition = image.get().partition(id);
                    return partition == null ? 0 : partition.recoveryEpoch();
                },
                () -> image.get().counters().featureLevel() >= FeatureLevel.TRANSACTIONAL_TOPICS);
        this.fetches = new FenceFetches(clockMillis);
        this.handOvers = new HandOvers(clockMillis);
        this.retention = new OffsetRetention(image);
        this.hosted = new HostedCoordinators<>(
                image,
                term -> new Drivers(
                        term,
                        rights,
                        memory,
                        context,
                        limits,
                        retention,
                        () -> savePolicy,
                        questions -> fenceLeaders.ask(questions)),
                memory::onRow,
                clockMillis);
        this.route = hosted::request;
        this.classic = new ClassicRequests(route);
        this.heartbeats = new HeartbeatRequests(route);
        this.shares = new ShareRequests(route);
        this.transactions = new TransactionRequests(route, hosted.partitions(), context);
    }

    private int hostedCount() {
        return hosted.partitions().size();
    }

    public CoordinatorMemory memory() {
        return memory;
    }

    /** Enables transactions; called before the first partition is hosted. */
    public void connect(TransactionPorts ports) {
        context.connect(ports);
    }

    /** Sets whom groups ask whether a fence has records left below it. */
    public void askAboutFences(FenceLeaders leaders) {
        fenceLeaders = leaders;
    }

    /** Sets how long an unused consumer group is kept; null, the default, for no limit. */
    public void retainOffsets(@Nullable Duration duration) {
        retention.set(duration);
    }

    /** Sets how long an unused group or queue holds records. By default, there is no limit. */
    public void holdRecords(Duration duration) {
        retention.setHold(duration);
    }

    /** Sets which resets and deletions can be undone. By default, none can. */
    public void saveBy(SavePolicy policy) {
        savePolicy = policy;
    }

    /** Makes the applier of a coordinator partition that appears here; on its loop. */
    public CommittedApplier host(
            PartitionId partition, TableReader tables, PartitionMailbox mailbox, PartitionAccess partitions) {
        return hosted.host(partition, tables, mailbox, partitions);
    }

    public void onImage(ClusterImage next, ImageChanges changes) {
        hosted.onImage(next, changes);
    }

    @Override
    public FenceFetches fetches() {
        return fetches;
    }

    @Override
    public HandOvers handOvers() {
        return handOvers;
    }

    @Override
    public FenceLeaders leaders() {
        return fenceLeaders;
    }

    @Override
    public void ownership(GroupId group, GroupListener<Ownership> listener) {
        route.toGroup(group, DiskUse.READ_ONLY, listener, (driver, reply) -> {
            GroupDescription described = driver.shard().describe(group);
            Map<PartitionId, String> owners = described == null ? Map.of() : described.owners();
            reply.respond(Decision.NONE, new Ownership(owners, driver.shard().offsets(group, Set.of())));
        });
    }

    @Override
    public void storeStarts(GroupId group, Map<PartitionId, CommittedOffset> starts, GroupListener<Boolean> listener) {
        route.toGroup(
                group,
                DiskUse.ofCommit(true),
                listener,
                (driver, reply) -> driver.respond(reply, new HeldGroups(driver.shard()).onStarts(group, starts), true));
    }

    @Override
    public MemberConnection newConnection() {
        return new MemberConnection(connections.incrementAndGet());
    }

    @Override
    public void join(JoinRequest request, MemberConnection connection, MemberStream stream) {
        Predicate<ClassicShard> addsMember = serving -> request.memberId().isEmpty()
                && !serving.shard().hasMember(request.group(), request.newMemberId(), request.staticId());
        GroupListener<Boolean> listener =
                GroupListener.<Boolean>of(done -> {}, stream::ended).attributed(stream::admitted, stream::rejected);
        route.toGroup(
                request.group(),
                DiskUse.ofMembership(request.memberId().isEmpty()),
                listener,
                (driver, reply) -> driver.admission(request.group(), reply)
                        .join(addsMember, () -> driver.join(reply, request, connection, stream)));
    }

    @Override
    public void heartbeat(GroupId group, MemberId member, MemberConnection connection, MemberReport report) {
        tell(group, driver -> driver.shard().onHeartbeat(group, member, connection, report, driver.now()));
    }

    @Override
    public void disconnected(GroupId group, MemberId member, MemberConnection connection) {
        tell(group, driver -> {
            driver.shard().onDisconnected(group, member, connection, driver.now());
            driver.forget(connection);
        });
    }

    @Override
    public void confirmed(GroupId group, MemberId member, long memberEpoch, MemberStream stream) {
        GroupListener<Boolean> listener = GroupListener.of(done -> {}, stream::ended);
        route.toGroup(
                group,
                DiskUse.USES_RESERVE,
                listener,
                (driver, reply) -> driver.respondOnStream(
                        reply, driver.shard().onConfirmed(group, member, memberEpoch), refusal -> {}));
    }

    @Override
    public void leave(GroupId group, MemberId member, MemberConnection connection, GroupListener<Boolean> listener) {
        route.toGroup(group, DiskUse.USES_RESERVE, listener, (driver, reply) -> {
            driver.forget(connection);
            driver.respond(reply, driver.shard().onLeave(group, member, connection), true);
        });
    }

    @Override
    public void commit(
            GroupId group,
            @Nullable MemberId member,
            long memberEpoch,
            long sequence,
            Map<PartitionId, CommittedOffset> offsets,
            GroupListener<Boolean> listener) {
        route.toGroup(group, DiskUse.ofCommit(member != null), listener, (driver, reply) -> {
            Runnable commit = () -> driver.respond(
                    reply,
                    driver.shard().admitCommit(group, member, sequence)
                            ? driver.shard().onCommit(group, member, memberEpoch, offsets)
                            : GroupDecision.refused(GroupRejection.overtakenCommit()),
                    true);
            driver.admission(group, reply).commit(member != null, offsets, commit);
        });
    }

    @Override
    public void offsets(
            GroupId group,
            Set<PartitionId> partitions,
            GroupListener<SortedMap<PartitionId, CommittedOffset>> listener) {
        route.toGroup(
                group,
                DiskUse.READ_ONLY,
                listener,
                (driver, reply) -> reply.respond(Decision.NONE, driver.shard().offsets(group, partitions)));
    }

    @Override
    public void describe(GroupId group, GroupListener<GroupDescription> listener) {
        route.toGroup(group, DiskUse.READ_ONLY, listener, (driver, reply) -> {
            GroupDescription description = driver.shard().describe(group);
            if (description == null) {
                reply.reject(Decision.NONE, new GroupRefusal.ByGroup(GroupRejection.notFound(group)));
            } else {
                reply.respond(Decision.NONE, description);
            }
        });
    }

    @Override
    public void reset(
            GroupId group,
            Map<PartitionId, CommittedOffset> offsets,
            @Nullable UserAttempt attempt,
            GroupListener<Boolean> listener) {
        GroupChange.request(route, group, DiskUse.NEEDS_SPACE, attempt, listener, change -> change.reset(offsets));
    }

    @Override
    public void delete(GroupId group, @Nullable UserAttempt attempt, GroupListener<Boolean> listener) {
        GroupChange.request(route, group, DiskUse.SHARES_RESERVE, attempt, listener, GroupChange::delete);
    }

    @Override
    public void removeMember(
            GroupId group, MemberId member, @Nullable UserAttempt attempt, GroupListener<Boolean> listener) {
        GroupChange.request(
                route, group, DiskUse.SHARES_RESERVE, attempt, listener, change -> change.removeMember(member));
    }

    @Override
    public void deleteOffsets(GroupId group, Set<PartitionId> partitions, GroupListener<Set<TopicId>> listener) {
        route.toDrivers(group, DiskUse.SHARES_RESERVE, listener, (drivers, reply) -> {
            GroupShard shard = drivers.groups.shard();
            PositionUndo.Before before = drivers.undo.before(group, false, partitions);
            GroupDecision made = shard.onDeleteOffsets(group, partitions);
            GroupDecision decision = GroupChange.saved(made, before, Change.RESET, listener.author());
            drivers.groups.respond(reply, decision, shard.subscribedAmong(group, partitions));
        });
    }

    @Override
    public ClassicRequests classic() {
        return classic;
    }

    @Override
    public HeartbeatRequests heartbeats() {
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
        hosted.partitions().forEach((id, partition) -> {
            var found = new CompletableFuture<Optional<List<GroupDescription>>>();
            shards.put(id.index(), found);
            partition.request(
                    DiskUse.READ_ONLY,
                    failure -> found.complete(Optional.empty()),
                    (drivers, request) -> request.withLease(
                            () -> drivers.groups.describeAll(request, wanted, limit, found::complete)));
        });
        return shards;
    }

    @Override
    public Map<Integer, CompletableFuture<Optional<ShardReaders>>> readers() {
        Map<Integer, CompletableFuture<Optional<ShardReaders>>> shards = new HashMap<>();
        hosted.partitions().forEach((id, partition) -> {
            var found = new CompletableFuture<Optional<ShardReaders>>();
            shards.put(id.index(), found);
            partition.request(
                    DiskUse.READ_ONLY,
                    failure -> found.complete(Optional.empty()),
                    (drivers, request) -> request.withLease(() -> readers(drivers, request, found)));
        });
        return shards;
    }

    private void readers(Drivers drivers, OpenRequest request, CompletableFuture<Optional<ShardReaders>> found) {
        List<ShareGroupDescription> queues = drivers.shares.shard().list();
        Set<GroupId> idle =
                retention.isStandby() ? Set.of() : drivers.shares.shard().idleFor(retention.holdMillis());
        // In the same turn as the positions, so that a position that moves is in one of the two.
        List<SavedOffsets> saved = drivers.undo.savedOffsets();
        drivers.groups.describeAll(
                request,
                drivers.expiry::holdsRecords,
                Integer.MAX_VALUE,
                groups -> found.complete(groups.map(inUse -> new ShardReaders(inUse, queues, idle, saved))));
    }

    /**
     * Runs a step of a cut in each partition that serves here, and returns the results by partition. A partition that
     * fails has no result. The future is completed on a thread that must not be blocked.
     *
     * @param confirmed whether a result needs the lease, and waits until the earlier decisions are committed
     */
    public <T> CompletableFuture<Map<Integer, T>> onMarks(boolean confirmed, Function<CutMarks, Optional<T>> step) {
        Map<Integer, T> results = new ConcurrentHashMap<>();
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        hosted.partitions().forEach((id, partition) -> {
            if (partition.shards() == null) {
                return;
            }
            var call = new CompletableFuture<Optional<T>>();
            calls.add(call.thenAccept(result -> result.ifPresent(value -> results.put(id.index(), value))));
            partition.request(DiskUse.READ_ONLY, failure -> call.complete(Optional.empty()), (drivers, request) -> {
                Optional<T> result = step.apply(drivers.cuts);
                if (confirmed) {
                    request.respond(Decision.NONE, () -> call.complete(result));
                } else if (request.close()) {
                    call.complete(result);
                }
            });
        });
        return CompletableFuture.allOf(calls.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> results);
    }

    /** Runs a step that only renews or ends a session, and has no response. */
    private void tell(GroupId group, Consumer<GroupDriver> step) {
        route.toGroup(group, DiskUse.READ_ONLY, IGNORED, (driver, reply) -> {
            reply.request().close();
            step.accept(driver);
        });
    }
}
