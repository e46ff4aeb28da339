package io.thalweg.client.internal.runtime.consume;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.RecordDeserializationException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerRecords;
import io.thalweg.client.api.consumer.ConsumerSettings;
import io.thalweg.client.api.consumer.GroupSettings;
import io.thalweg.client.api.consumer.RebalanceListener;
import io.thalweg.client.internal.batching.Interrupts;
import io.thalweg.client.internal.runtime.cluster.Answers;
import io.thalweg.client.internal.runtime.cluster.CallbackQueue;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import io.thalweg.client.internal.runtime.cluster.Deadline;
import io.thalweg.client.internal.runtime.cluster.SingleThreadGuard;
import io.thalweg.client.internal.runtime.group.GroupOffsets;
import io.thalweg.client.internal.runtime.group.TopicPatterns;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The consumer. Only one thread at a time may call it. Any thread may call {@link #wakeup()}, {@link #assignment()},
 * {@link #paused()}, {@link #committed}, {@link #lagByPartition()} and the commits that are given offsets: these use no
 * state of the polling thread. A thread that closes waits for its turn.
 */
public final class PollConsumer<K, V> implements Consumer<K, V> {
    private static final Logger LOG = LoggerFactory.getLogger(PollConsumer.class);
    private static final long LOOK_NANOS = 500_000_000;

    private final ClientCore core;
    private final CallbackQueue commitCallbacks;
    private final FetchBuffer buffer = new FetchBuffer();
    private final RecordReader<K, V> reader;
    private final @Nullable GroupCoordination group;
    private final AtomicBoolean wakeup = new AtomicBoolean();
    private final FetchSession session;
    private final ConsumerLag lag;
    private final PollLiveness liveness;
    private final PollInterrupts interrupts = new PollInterrupts();
    private final ConsumerGauges gauges;
    private final SingleThreadGuard threadGuard = new SingleThreadGuard();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private @Nullable Thread poller;
    private boolean warned;
    /** Set by the thread that closes, once it has the consumer for itself. */
    private volatile @Nullable Deadline closeBy;

    private volatile boolean closed;

    public PollConsumer(ClientCore core, ConsumerSettings<K, V> settings) {
        this.core = core;
        this.commitCallbacks = core.callbacks().newQueue();
        GroupSettings membership = settings.group();
        this.liveness = new PollLiveness(membership);
        this.group = membership == null
                ? null
                : new GroupCoordination(core, membership, settings.fetch().reset(), liveness, buffer::wake);
        GroupOffsets offsets = group == null ? null : group.offsets();
        this.session = new FetchSession(core, settings.fetch(), settings.isolation(), buffer, offsets);
        this.reader = new RecordReader<>(session, buffer, settings);
        this.lag = new ConsumerLag(core, settings.fetch().reset(), settings.isolation(), offsets);
        this.gauges = new ConsumerGauges(core, session.groupName(), reader, session, lag);
        if (group != null) {
            group.attach(reader);
        }
    }

    @Override
    public void assign(Collection<TopicPartition> partitions) {
        enter();
        try {
            leaveGroup();
            reader.assign(Set.copyOf(partitions), group == null ? new StartAt.Reset() : new StartAt.Committed());
        } finally {
            exit();
        }
    }

    @Override
    public void subscribe(Collection<String> topics, RebalanceListener listener) {
        if (topics.isEmpty()) {
            throw new IllegalArgumentException("subscribe needs at least one topic; call unsubscribe() for none");
        }
        subscribe(Set.copyOf(topics), "", listener);
    }

    @Override
    public void subscribe(Pattern topics, RebalanceListener listener) {
        subscribe(Set.of(), TopicPatterns.toRe2(topics), listener);
    }

    private void subscribe(Set<String> topics, String pattern, RebalanceListener listener) {
        Objects.requireNonNull(listener, "the listener must not be null; leave it out for none");
        enter();
        try {
            GroupCoordination coordination = requireGroup("subscribe");
            leaveGroup();
            reader.own(Set.of());
            session.expect(topics);
            coordination.join(topics, pattern, listener);
        } finally {
            exit();
        }
    }

    @Override
    public void unsubscribe() {
        enter();
        try {
            leaveGroup();
            reader.assign(Set.of(), new StartAt.Reset());
        } finally {
            exit();
        }
    }

    private void leaveGroup() {
        if (group != null) {
            group.leave();
        }
    }

    public ConsumerControl control() {
        return new ConsumerControl(reader, requireGroup("a listener"));
    }

    /** Returns what a transactional producer of that client needs to commit this consumer's offsets. */
    public TransactionSource asSource(ClientCore client) {
        if (!core.equals(client) || group == null || group.commitsAutomatically()) {
            throw TransactionSource.unsuitable();
        }
        return new TransactionSource(reader, group.offsets(), this::enter, this::exit);
    }

    private GroupCoordination requireGroup(String what) {
        if (group == null) {
            throw new IllegalStateException(what + " needs a group; build the consumer with group(name)");
        }
        return group;
    }

    @Override
    public Set<TopicPartition> assignment() {
        return reader.assignment();
    }

    @Override
    public ConsumerRecords<K, V> poll(Duration timeout) {
        enter();
        try {
            interrupts.beforePoll();
            poller = Thread.currentThread();
            reader.pollBegins();
            long deadline = core.clocks().nowNanos() + Clocks.nanosOf(timeout);
            while (true) {
                liveness.polled(core.clocks().nowNanos());
                requireClient();
                if (group != null) {
                    group.beforeRead();
                }
                if (closeBy != null) {
                    return new ConsumerRecords<>(Map.of()); // its rebalance listener has closed it
                }
                threadGuard.requireNoCloser();
                ConsumerRecords<K, V> records = reader.read();
                long left = deadline - core.clocks().nowNanos();
                boolean interrupted = Thread.currentThread().isInterrupted();
                if (!records.isEmpty() || left <= 0 || wakeup.getAndSet(false) || interrupted) {
                    core.interceptors().received(records);
                    liveness.polled(core.clocks().nowNanos());
                    interrupts.afterPoll();
                    return records;
                }
                liveness.waiting();
                await(group == null ? left : group.boundWait(left));
            }
        } finally {
            exit();
        }
    }

    private void requireClient() {
        if (core.closed().isDone()) {
            throw ThalwegException.of(ErrorReason.CLOSED, "the client of this consumer is closed");
        }
        requireOpen();
        threadGuard.requireNoCloser();
        ThalwegException lockOut = core.watch().lockOut();
        if (lockOut != null) {
            throw lockOut;
        }
    }

    /** Waits for an entry, but looks now and then whether the client still lives. */
    private void await(long nanos) {
        buffer.await(Math.min(nanos, LOOK_NANOS));
    }

    @Override
    public void wakeup() {
        wakeup.set(true);
        buffer.wake();
    }

    @Override
    public void seek(TopicPartition partition, Position position) {
        enter();
        try {
            reader.seek(partition, position.dispatch(new SeekTarget(reader, partition)));
        } finally {
            exit();
        }
    }

    @Override
    public long position(TopicPartition partition) {
        enter();
        try {
            long deadline =
                    core.clocks().nowNanos() + Clocks.nanosOf(core.settings().requestTimeout());
            while (true) {
                requireClient();
                Cursor cursor = reader.cursor(partition);
                reader.locate(cursor);
                if (cursor.isKnown()) {
                    return cursor.position();
                }
                reader.throwFailure(cursor);
                long left = deadline - core.clocks().nowNanos();
                if (left <= 0) {
                    throw ThalwegException.of(
                            ErrorReason.TIMED_OUT, "timed out resolving the position in " + partition);
                }
                if (Thread.currentThread().isInterrupted()) {
                    throw Interrupts.whileWaitingFor("the position in " + partition, false);
                }
                await(left);
            }
        } finally {
            reader.located(partition);
            exit();
        }
    }

    @Override
    public void pause(Collection<TopicPartition> partitions) {
        enter();
        try {
            partitions.forEach(reader::pause);
        } finally {
            exit();
        }
    }

    @Override
    public void resume(Collection<TopicPartition> partitions) {
        enter();
        try {
            partitions.forEach(reader::resume);
        } finally {
            exit();
        }
    }

    @Override
    public Set<TopicPartition> paused() {
        return reader.paused();
    }

    @Override
    public void skip(RecordDeserializationException poison) {
        enter();
        try {
            reader.seek(poison.topicPartition(), reader.offsetRead(poison.topicPartition(), poison.nextOffset()));
        } finally {
            exit();
        }
    }

    @Override
    public void commit() {
        GroupCoordination coordination = requireGroup("commit");
        enterToCommit();
        try {
            answer(commitReturned(coordination));
        } finally {
            exit();
        }
    }

    @Override
    public CompletableFuture<Void> commitAsync() {
        GroupCoordination coordination = requireGroup("commit");
        enterToCommit();
        try {
            return commitCallbacks.handOver(commitReturned(coordination));
        } finally {
            exit();
        }
    }

    /**
     * Commits everything that the polls returned, if the thread that polled last calls this or has ended. For any other
     * caller it leaves out the records of the last poll, because they may still be in processing.
     */
    private CompletableFuture<Void> commitReturned(GroupCoordination coordination) {
        Thread polled = poller;
        boolean done = polled == null || polled == Thread.currentThread() || !polled.isAlive();
        if (done) {
            return commit(coordination, reader.positions());
        }
        if (!warned && reader.hasUnprocessed()) {
            warned = true;
            LOG.warn(
                    "commit() excludes the records of the last poll: it was called by {}, but {} polled them."
                            + " Use commit(offsets) to commit processed records",
                    Thread.currentThread(),
                    polled);
        }
        return commit(coordination, reader.processed());
    }

    private CompletableFuture<Void> commit(
            GroupCoordination coordination, Map<TopicPartition, CommittedOffset> offsets) {
        liveness.committed(offsets, core.clocks().nowNanos());
        reader.committed(offsets);
        return coordination.offsets().commit(offsets, reader.topicIds()).whenComplete((done, failure) -> {
            if (failure != null) {
                reader.commitFailed(offsets);
            }
        });
    }

    @Override
    public void commit(Map<TopicPartition, CommittedOffset> offsets) {
        GroupCoordination coordination = requireGroup("commit");
        requireOpen();
        answer(commit(coordination, offsets));
    }

    @Override
    public CompletableFuture<Void> commitAsync(Map<TopicPartition, CommittedOffset> offsets) {
        GroupCoordination coordination = requireGroup("commit");
        requireOpen();
        return commitCallbacks.handOver(commit(coordination, offsets));
    }

    @Override
    public Map<TopicPartition, CommittedOffset> committed(Collection<TopicPartition> partitions) {
        GroupCoordination coordination = requireGroup("committed");
        requireOpen();
        return answer(coordination.offsets().committed(new HashSet<>(partitions)));
    }

    @Override
    public Map<TopicPartition, Long> lagByPartition() {
        requireOpen();
        return answer(lag.of(reader.cursors()));
    }

    @Override
    public Map<TopicPartition, String> tierErrors() {
        return Map.copyOf(session.tierErrors());
    }

    @Override
    public Map<TopicPartition, UUID> topicIds() {
        return reader.topicIds();
    }

    /** During close, the calls of a rebalance listener share the deadline of the close. */
    private <T> T answer(CompletableFuture<T> answer) {
        Deadline deadline = closeBy;
        if (deadline != null && !deadline.await(answer) && !answer.isDone()) {
            throw ThalwegException.of(ErrorReason.TIMED_OUT, "no response within the close timeout");
        }
        return Answers.await(core.clocks(), answer);
    }

    @Override
    public void close() {
        close(core.settings().closeTimeout());
    }

    @Override
    public void close(Duration timeout) {
        Deadline deadline = Deadline.after(core.clocks(), timeout);
        if (!threadGuard.beginClose()) {
            if (!threadGuard.isMine()) {
                deadline.await(ended);
            }
            return;
        }
        buffer.wake();
        try {
            if (deadline.await(threadGuard.vacated())) {
                finish(deadline);
            } else {
                LOG.warn("closing a consumer that another thread is still using after {}", timeout);
            }
        } finally {
            disconnect();
            ended.complete(null);
        }
    }

    private void finish(Deadline deadline) {
        threadGuard.enter();
        try {
            closeBy = deadline;
            if (group != null) {
                group.close(deadline);
            }
        } catch (ThalwegException e) {
            LOG.warn("error while closing a consumer; closing it anyway", e);
        } finally {
            reader.close();
            exit();
        }
    }

    /** The part of closing that needs no state of the polling thread. Completes when the group is left. */
    public CompletableFuture<Void> disconnect() {
        closed = true;
        buffer.wake();
        session.close();
        gauges.close();
        return group == null ? CompletableFuture.allOf() : group.disconnect();
    }

    /** Completes when {@link #close(Duration)} is through. */
    public CompletableFuture<Void> ended() {
        return ended;
    }

    private void requireOpen() {
        if (closed) {
            throw ended.isDone()
                    ? SingleThreadGuard.closed()
                    : ThalwegException.of(ErrorReason.CLOSED, "the client of this consumer is closed");
        }
    }

    /** As {@link #enter()}, but also for a listener that commits while the consumer closes. */
    private void enterToCommit() {
        requireOpen();
        threadGuard.enter();
    }

    private void enter() {
        requireOpen();
        threadGuard.enter();
        if (closeBy != null) {
            exit();
            throw SingleThreadGuard.closed();
        }
    }

    private void exit() {
        threadGuard.exit();
    }
}
