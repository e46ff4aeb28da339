package io.thalweg.client.testing;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.ConsumerRecords;
import io.thalweg.client.api.consumer.ConsumerSettings;
import io.thalweg.client.api.consumer.GroupSettings;
import io.thalweg.client.api.consumer.Isolation;
import io.thalweg.client.api.consumer.RebalanceListener;
import io.thalweg.client.internal.runtime.cluster.ClientSettings;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import io.thalweg.client.internal.runtime.cluster.SingleThreadGuard;
import io.thalweg.client.internal.runtime.consume.PollInterrupts;
import io.thalweg.client.internal.runtime.consume.PollLiveness;
import io.thalweg.client.internal.runtime.consume.TransactionSource;
import io.thalweg.client.internal.runtime.group.TopicPatterns;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An in-memory consumer for tests, created by {@link FakeTopics}. Positions, commits, rebalances, poison records and
 * the single-thread restriction behave as in the real consumer. However, a poll returns the available records
 * immediately, and an empty poll takes at most a millisecond regardless of its timeout.
 */
public final class FakeConsumer<K, V> implements Consumer<K, V> {
    private static final Logger LOG = LoggerFactory.getLogger(FakeConsumer.class);
    /** Prevents a poll loop on its own thread from using a whole CPU core. */
    private static final long EMPTY_POLL_NANOS = 1_000_000;

    private final FakeTopics topics;
    private final ConsumerSettings<K, V> settings;
    private final Isolation isolation;
    private final PollLiveness liveness;
    private final PollInterrupts interrupts = new PollInterrupts();
    private final SingleThreadGuard threadGuard = new SingleThreadGuard();
    private final Map<TopicPartition, FakeCursor<K, V>> cursors = new ConcurrentSkipListMap<>();
    private final Queue<ErrorReason> pollFaults = new ConcurrentLinkedQueue<>();
    private final Queue<ErrorReason> commitFaults = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> drainedTasks = new ConcurrentLinkedQueue<>();
    private volatile @Nullable Subscription subscription;
    private @Nullable Thread poller;
    private Instant lastAutoCommit;
    private long polls;
    private boolean leaving;
    private volatile boolean closed;

    private record Subscription(Predicate<String> topics, RebalanceListener listener) {}

    FakeConsumer(FakeTopics topics, ConsumerSettings<K, V> settings) {
        this.liveness = new PollLiveness(settings.group());
        this.isolation = settings.isolation();
        this.topics = topics;
        this.settings = settings;
        this.lastAutoCommit = topics.clock().instant();
    }

    /** Makes the next poll fail with this reason. Each call adds one failure. */
    public void failNextPoll(ErrorReason reason) {
        pollFaults.add(reason);
    }

    /** Makes the next commit fail with this reason and have no effect. Each call adds one failure. */
    public void failNextCommit(ErrorReason reason) {
        commitFaults.add(reason);
    }

    /**
     * Simulates a session timeout: commits are rejected, and the next poll calls {@code onLost} and rejoins the group.
     */
    public void loseMembership() {
        group("loseMembership").leave(this);
    }

    /** Runs the task in the next poll that finds no records. Use it to stop the loop under test or to add records. */
    public void whenDrained(Runnable task) {
        drainedTasks.add(task);
    }

    public boolean isClosed() {
        return closed;
    }

    @Override
    public void assign(Collection<TopicPartition> partitions) {
        run(() -> {
            leave();
            cursors.keySet().retainAll(partitions);
            add(partitions);
        });
    }

    private void add(Collection<TopicPartition> partitions) {
        partitions.forEach(
                partition -> cursors.putIfAbsent(partition, new FakeCursor<>(topics, partition, settings, isolation)));
    }

    @Override
    public void subscribe(Collection<String> names, RebalanceListener listener) {
        if (names.isEmpty()) {
            throw new IllegalArgumentException("subscribe needs at least one topic; call unsubscribe() for none");
        }
        join(new Subscription(Set.copyOf(names)::contains, listener));
    }

    @Override
    public void subscribe(Pattern names, RebalanceListener listener) {
        TopicPatterns.toRe2(names); // refuses what a broker would read in another way
        join(new Subscription(names.asMatchPredicate(), listener));
    }

    private void join(Subscription next) {
        Objects.requireNonNull(next.listener(), "the listener must not be null; leave it out for none");
        run(() -> {
            FakeGroup group = group("subscribe");
            unsubscribe();
            subscription = next;
            liveness.subscribed(nowNanos());
            group.join(this, next.topics());
        });
    }

    @Override
    public void unsubscribe() {
        assign(List.of());
    }

    private void leave() {
        Subscription before = subscription;
        autoCommit();
        if (before == null || leaving) {
            return;
        }
        leaving = true;
        try {
            tell(before.listener()::onRevoked, assignment());
        } finally {
            leaving = false;
            subscription = null;
            cursors.clear();
            group("unsubscribe").leave(this);
        }
    }

    private static void tell(java.util.function.Consumer<Set<TopicPartition>> listener, Set<TopicPartition> changed) {
        if (!changed.isEmpty()) {
            listener.accept(changed);
        }
    }

    @Override
    public Set<TopicPartition> assignment() {
        return new TreeSet<>(cursors.keySet());
    }

    @Override
    public ConsumerRecords<K, V> poll(Duration timeout) {
        return call(() -> {
            interrupts.beforePoll();
            if (subscription != null) {
                group("poll").removeStopped();
            }
            liveness.polled(nowNanos());
            poller = Thread.currentThread();
            polls++;
            cursors.values().forEach(FakeCursor::pollBegins);
            throwNext(pollFaults, "poll");
            GroupSettings group = settings.group();
            if (group != null && topics.clock().hasPassed(group.autoCommitInterval(), lastAutoCommit)) {
                autoCommit();
            }
            rebalance();
            List<ConsumerRecord<K, V>> records = read();
            if (records.isEmpty()) {
                Optional.ofNullable(drainedTasks.poll()).ifPresent(Runnable::run);
                LockSupport.parkNanos(Math.min(EMPTY_POLL_NANOS, Clocks.nanosOf(timeout)));
            }
            interrupts.afterPoll();
            return ConsumerRecords.of(records);
        });
    }

    boolean hasStoppedPolling() {
        return liveness.reasonToLeave(nowNanos()) != null;
    }

    private long nowNanos() {
        return topics.clock().millis() * 1_000_000;
    }

    private void rebalance() {
        Subscription now = subscription;
        if (now == null) {
            return;
        }
        FakeGroup group = group("poll");
        if (!group.has(this)) {
            Set<TopicPartition> lost = assignment();
            cursors.clear();
            group.join(this, now.topics());
            tell(now.listener()::onLost, lost);
        }
        Set<TopicPartition> revoked = assignment();
        revoked.removeAll(group.share(this));
        if (!revoked.isEmpty()) {
            try {
                now.listener().onRevoked(revoked);
            } finally {
                autoCommit();
                cursors.keySet().removeAll(revoked);
                group.release(this, revoked);
            }
        }
        if (now.equals(subscription)) { // else the listener has left, or joined anew
            Set<TopicPartition> added = group.claim(this);
            add(added);
            tell(now.listener()::onAssigned, added);
        }
    }

    /** A failure waits until the records before it are returned. */
    private List<ConsumerRecord<K, V>> read() {
        List<ConsumerRecord<K, V>> records = new ArrayList<>();
        try {
            cursors.values().stream().filter(cursor -> !cursor.isPaused()).forEach(cursor -> cursor.readInto(records));
        } catch (ThalwegException e) {
            if (records.isEmpty()) {
                throw e;
            }
        }
        return records;
    }

    /** Does nothing, because polls never block. */
    @Override
    public void wakeup() {}

    @Override
    public void seek(TopicPartition partition, Position position) {
        run(() -> cursor(partition).seek(position));
    }

    @Override
    public long position(TopicPartition partition) {
        return call(() -> cursor(partition).locate());
    }

    @Override
    public void pause(Collection<TopicPartition> partitions) {
        run(() -> partitions.forEach(partition -> cursor(partition).pause(true)));
    }

    @Override
    public void resume(Collection<TopicPartition> partitions) {
        run(() -> partitions.forEach(partition -> cursor(partition).pause(false)));
    }

    @Override
    public Set<TopicPartition> paused() {
        return cursors.entrySet().stream()
                .filter(entry -> entry.getValue().isPaused())
                .map(Map.Entry::getKey)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public void commit() {
        commit(call(this::committable));
    }

    @Override
    public void commit(Map<TopicPartition, CommittedOffset> offsets) {
        FakeGroup group = group("commit");
        requireOpen();
        if (offsets.isEmpty()) {
            return;
        }
        offsets.keySet().forEach(topics::log);
        throwNext(commitFaults, "commit");
        if (subscription == null) {
            group.commitFromOutside(offsets);
        } else {
            group.commit(this, offsets);
            liveness.committed(offsets, nowNanos());
        }
        offsets.forEach((partition, offset) ->
                Optional.ofNullable(cursors.get(partition)).ifPresent(cursor -> cursor.committed(offset.offset())));
    }

    @Override
    public CompletableFuture<Void> commitAsync() {
        return commitAsync(call(this::committable));
    }

    @Override
    public CompletableFuture<Void> commitAsync(Map<TopicPartition, CommittedOffset> offsets) {
        requireOpen();
        try {
            commit(offsets);
            return CompletableFuture.allOf();
        } catch (ThalwegException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** What {@link Consumer#commit()} takes. */
    private Map<TopicPartition, CommittedOffset> committable() {
        boolean pollerIsDone = poller == null || poller == Thread.currentThread() || !poller.isAlive();
        return offsets(pollerIsDone && !leaving ? FakeCursor::returned : FakeCursor::processed);
    }

    private Map<TopicPartition, CommittedOffset> offsets(ToLongFunction<FakeCursor<K, V>> mark) {
        Map<TopicPartition, CommittedOffset> offsets = new HashMap<>();
        cursors.forEach((partition, cursor) -> {
            long offset = mark.applyAsLong(cursor);
            if (offset >= 0) {
                offsets.put(partition, CommittedOffset.of(offset));
            }
        });
        return offsets;
    }

    private void autoCommit() {
        GroupSettings group = settings.group();
        if (group != null && group.autoCommit()) {
            lastAutoCommit = topics.clock().instant();
            try {
                commit(offsets(FakeCursor::uncommitted));
            } catch (ThalwegException e) {
                LOG.warn("automatic commit of group {} failed: {}", group.group(), e.getMessage());
            }
        }
    }

    @Override
    public Map<TopicPartition, CommittedOffset> committed(Collection<TopicPartition> partitions) {
        Map<TopicPartition, CommittedOffset> offsets =
                new HashMap<>(group("committed").committed());
        requireOpen();
        partitions.forEach(topics::log);
        offsets.keySet().retainAll(partitions);
        return offsets;
    }

    @Override
    public Map<TopicPartition, Long> lagByPartition() {
        requireOpen();
        Map<TopicPartition, Long> lags = new TreeMap<>();
        cursors.forEach((partition, cursor) -> lags.put(partition, cursor.lag()));
        return Collections.unmodifiableMap(lags);
    }

    @Override
    public void close() {
        close(ClientSettings.DEFAULT_CLOSE_TIMEOUT);
    }

    @Override
    public void close(Duration timeout) {
        if (!threadGuard.beginClose()) {
            return;
        }
        try {
            threadGuard
                    .vacated()
                    .orTimeout(Clocks.nanosOf(timeout), TimeUnit.NANOSECONDS)
                    .join();
            unsubscribe();
        } catch (RuntimeException e) {
            LOG.warn("error while closing a consumer; closing it anyway", e);
        } finally {
            closed = true;
            if (subscription != null) {
                loseMembership();
            }
        }
    }

    /** Returns the consumer as one whose offsets a transaction on these topics can commit. */
    static FakeConsumer<?, ?> asSource(FakeTopics topics, Consumer<?, ?> consumer) {
        if (Objects.requireNonNull(consumer, "the consumer must not be null") instanceof FakeConsumer<?, ?> fake) {
            GroupSettings group = fake.settings.group();
            if (fake.topics.equals(topics) && group != null && !group.autoCommit()) {
                return fake;
            }
        }
        throw TransactionSource.unsuitable();
    }

    /** Returns a supplier of the positions, which fails if the consumer has polled or changed partitions meanwhile. */
    Supplier<Map<TopicPartition, CommittedOffset>> beginTransaction() {
        long pollsBefore = call(() -> polls);
        Set<TopicPartition> assigned = assignment();
        return () -> call(() -> {
            if (polls != pollsBefore || !assigned.equals(assignment())) {
                throw TransactionSource.changed();
            }
            return offsets(FakeCursor::returned);
        });
    }

    /** Checks offsets of a transaction, and returns the action that stores them. */
    Runnable prepareCommit(Map<TopicPartition, CommittedOffset> offsets) {
        FakeGroup group = group("commit");
        offsets.keySet().forEach(topics::log);
        throwNext(commitFaults, "commit");
        if (subscription != null) {
            group.requireOwner(this, offsets);
        }
        return () -> group.store(offsets);
    }

    void rewind() {
        Map<TopicPartition, CommittedOffset> committed = group("commit").committed();
        cursors.forEach((partition, cursor) -> cursor.rewind(committed.get(partition)));
    }

    private FakeCursor<K, V> cursor(TopicPartition partition) {
        FakeCursor<K, V> cursor = cursors.get(partition);
        if (cursor == null) {
            throw new IllegalStateException(partition + " is not assigned to this consumer");
        }
        return cursor;
    }

    private FakeGroup group(String what) {
        GroupSettings group = settings.group();
        if (group == null) {
            throw new IllegalStateException(what + " needs a group; build the consumer with group(name)");
        }
        return topics.group(group.group());
    }

    private static void throwNext(Queue<ErrorReason> faults, String what) {
        ErrorReason reason = faults.poll();
        if (reason != null) {
            throw ThalwegException.of(reason, "simulated " + what + " failure");
        }
    }

    private void requireOpen() {
        if (closed) {
            throw SingleThreadGuard.closed();
        }
    }

    private void run(Runnable work) {
        call(() -> {
            work.run();
            return true;
        });
    }

    private <T> T call(Supplier<T> work) {
        requireOpen();
        threadGuard.enter();
        try {
            return work.get();
        } finally {
            threadGuard.exit();
        }
    }
}
