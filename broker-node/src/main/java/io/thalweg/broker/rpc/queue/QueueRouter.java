package io.thalweg.broker.rpc.queue;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.RequestListener;
import io.thalweg.broker.rpc.exchange.PeerCalls;
import io.thalweg.broker.rpc.queue.leader.PartitionLeaders;
import io.thalweg.broker.rpc.queue.leader.QueueFailures;
import io.thalweg.broker.rpc.queue.leader.Retries;
import io.thalweg.broker.runtime.share.ShareGroups;
import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.ErrorReason;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;

/**
 * Finds records for the {@code Receive} calls of this broker, on whichever brokers lead their partitions. One thread
 * runs all {@link ReceiveCall}s, and owns the {@link TopicCursor}s that they share. Public methods are thread-safe, and
 * never block.
 */
public final class QueueRouter {
    /** A call counts once for each of its topics. */
    static final int MAX_CALLS = 20_000;

    /** Over all groups. Each may have a watch pending, and a peer stream must keep room for other requests. */
    static final int MAX_PARTITIONS = PeerCalls.MAX_CALLS / 5 * 4;

    private static final long CURSOR_IDLE_SECONDS = 30;
    private static final long CLEANUP_INTERVAL_SECONDS = 5;

    /**
     * What the router works with.
     *
     * @param thread a single thread
     * @param listener counts the records that workers receive
     */
    public record Parts(
            ImageView view,
            PartitionLeaders leaders,
            ShareGroups groups,
            RequestListener listener,
            ScheduledExecutorService thread,
            LongSupplier nanos) {}

    private record CursorKey(GroupId group, TopicId topic) implements Comparable<CursorKey> {
        private static final Comparator<CursorKey> ORDER =
                Comparator.comparing(CursorKey::group).thenComparing(CursorKey::topic);

        @Override
        public int compareTo(CursorKey other) {
            return ORDER.compare(this, other);
        }
    }

    private final Parts parts;
    private final Retries retries;
    private final ReceiveMemory memory;
    private final Semaphore admissions = new Semaphore(MAX_CALLS);
    private final AtomicBoolean refreshPending = new AtomicBoolean();
    private final Map<GroupId, CompletableFuture<ShareGroups.Creation>> creations = new HashMap<>();
    private final Map<CursorKey, TopicCursor> cursors = new HashMap<>();
    private final Set<ReceiveCall> calls = new HashSet<>();

    private long turn;
    private boolean stopping;

    /** @param memoryBytes the bound on records that are on their way to workers */
    public QueueRouter(Parts parts, long memoryBytes) {
        this.parts = parts;
        this.retries = new Retries(parts.thread(), parts.nanos());
        this.memory = new ReceiveMemory(memoryBytes);
    }

    /** Starts following the metadata, and forgetting groups that have stopped calling. */
    public void start() {
        parts.view().subscribe((image, changes) -> {
            if (!refreshPending.getAndSet(true)) {
                parts.thread().execute(this::refresh);
            }
        });
        parts.thread()
                .scheduleWithFixedDelay(
                        this::dropIdleCursors, CLEANUP_INTERVAL_SECONDS, CLEANUP_INTERVAL_SECONDS, TimeUnit.SECONDS);
    }

    /** Makes all calls respond with the records that they have, so that their workers turn to other brokers. */
    public void stop() {
        parts.thread().execute(() -> {
            stopping = true;
            List.copyOf(calls).forEach(ReceiveCall::step);
        });
    }

    public long heldBytes() {
        return memory.heldBytes();
    }

    /** @param topics distinct, and not empty */
    void receive(GroupId group, List<Topic> topics, Demand demand, Worker worker) throws RejectedException {
        if (!admissions.tryAcquire(topics.size())) {
            throw overloaded(MAX_CALLS + " pending Receive calls, counted once for each topic");
        }
        ReceiveCall call = new ReceiveCall(this, group, topics, demand, worker);
        parts.thread().execute(() -> {
            calls.add(call);
            call.start();
        });
    }

    private static RejectedException overloaded(String limit) {
        return new RejectedException(Failure.of(
                ErrorReason.ERROR_REASON_OVERLOADED,
                "This broker has reached its limit of " + limit + "; call again later, or call another broker."));
    }

    private void refresh() {
        refreshPending.set(false);
        ClusterImage image = parts.view().image();
        cursors.values().forEach(cursor -> cursor.refresh(image));
        cursors.values().removeIf(TopicCursor::isClosed);
    }

    private void dropIdleCursors() {
        long since = parts.nanos().getAsLong() - TimeUnit.SECONDS.toNanos(CURSOR_IDLE_SECONDS);
        cursors.values().stream().filter(cursor -> cursor.isUnusedSince(since)).forEach(TopicCursor::close);
        cursors.values().removeIf(TopicCursor::isClosed);
    }

    // The following methods are for calls, on the router's thread.

    Parts parts() {
        return parts;
    }

    ReceiveMemory memory() {
        return memory;
    }

    boolean isStopping() {
        return stopping;
    }

    long nextTurn() {
        return ++turn;
    }

    /** Whether an earlier call has found or created the group. A leader reports it if it was deleted since. */
    boolean knows(GroupId group, List<Topic> topics) {
        return cursors.containsKey(new CursorKey(group, topics.get(0).id()));
    }

    /** Fails unless the group exists. */
    CompletableFuture<?> find(GroupId group, long patienceNanos) {
        return retries.run(
                patienceNanos,
                QueueFailures::isTransient,
                left -> parts.groups().describe(group));
    }

    /** Creates the group unless it exists. Concurrent calls share each attempt. */
    CompletableFuture<ShareGroups.Creation> create(GroupId group, long patienceNanos) {
        return retries.run(patienceNanos, QueueFailures::isTransient, left -> {
            CompletableFuture<ShareGroups.Creation> attempt = creations.get(group);
            if (attempt == null || attempt.isDone()) {
                CompletableFuture<ShareGroups.Creation> started =
                        parts.groups().create(group, ShareSettingCatalogue.nativeSettings(Map.of()));
                creations.put(group, started);
                started.whenCompleteAsync((created, problem) -> creations.remove(group, started), parts.thread());
                return started;
            }
            return attempt;
        });
    }

    /** Returns the cursors of the topics. The caller detaches from each. */
    List<TopicCursor> attach(GroupId group, List<Topic> topics) throws RejectedException {
        requireRoom(group, topics);
        List<TopicCursor> attached = new ArrayList<>(topics.size());
        for (Topic topic : topics) {
            TopicCursor cursor = cursors.computeIfAbsent(new CursorKey(group, topic.id()), key -> {
                TopicCursor created = new TopicCursor(group, topic, parts.leaders(), parts.thread());
                created.refresh(parts.view().image());
                return created;
            });
            cursor.attach();
            attached.add(cursor);
        }
        return attached;
    }

    private void requireRoom(GroupId group, List<Topic> topics) throws RejectedException {
        long added = 0;
        for (Topic topic : topics) {
            if (!cursors.containsKey(new CursorKey(group, topic.id()))) {
                added += topic.partitions().size();
            }
        }
        if (added > 0
                && added
                                + cursors.values().stream()
                                        .mapToLong(TopicCursor::partitions)
                                        .sum()
                        > MAX_PARTITIONS) {
            throw overloaded(MAX_PARTITIONS + " partitions that workers read, counted once for each group");
        }
    }

    void onFinished(ReceiveCall call) {
        if (calls.remove(call)) {
            admissions.release(call.topics());
        }
    }
}
