package io.thalweg.broker.kafka.fetch;

import io.thalweg.broker.kafka.FileRecords;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.kafka.fetch.SessionPartition.TopicKey;
import io.thalweg.broker.rpc.SerialTask;
import io.thalweg.broker.rpc.fetch.ReadMemory;
import io.thalweg.broker.rpc.fetch.ResponseBudget;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.broker.security.quota.Direction;
import io.thalweg.broker.security.quota.Throttle;
import io.thalweg.codec.retry.Backoff;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.stream.Payload;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.message.FetchRequestData;
import thalweg.shaded.kafka.common.message.FetchResponseData;
import thalweg.shaded.kafka.common.protocol.Errors;

/**
 * One Fetch, which examines the active partitions of its {@link FetchSession}. It completes when enough bytes are
 * available, a partition has failed or is redirected, or the client's wait is over, and reads records only then. It
 * runs on one reader thread at a time; a signal during a run schedules another.
 */
final class PendingFetch {

    private static final int MOST_BYTES = 8 << 20;
    private static final int MOST_AWAITED_BYTES = 1 << 20;
    private static final int LONGEST_WAIT_MILLIS = 60_000;
    /** Answers get smaller as those that nobody has read yet fill the port's memory. */
    private static final int PART_OF_ROOM = 4;

    /** The interval grows, or thousands of waiting fetches would occupy the reader threads. */
    private static final Backoff ROOM_LOOK_MILLIS = new Backoff(20, 320);

    /** How far small responses may exceed the room, so that stalled consumers do not stop the others. */
    private static final long RESERVE_BYTES = 16 << 20;

    /** The topic that a request names, or the reason why the client cannot read it. */
    private record Lookup(@Nullable Topic topic, Errors error) {}

    private final KafkaParts parts;
    private final PartitionFetch.Context context;
    private final FetchRequestData request;
    private final KafkaCall call;
    private final SessionSlot slot;
    private final SessionSlot.Use use;
    private final FetchSession session;
    private final Throttle throttle;
    private final CompletableFuture<FetchResponseData> answer = new CompletableFuture<>();
    private final Map<TopicKey, Lookup> topics = new HashMap<>();
    private final Map<SessionPartition, PartitionFetch> partitions = new LinkedHashMap<>();
    private final List<Runnable> endsOfWaiting = new ArrayList<>();
    private final SerialTask task;
    private final AtomicBoolean awaitsRoom = new AtomicBoolean();
    private volatile boolean waitIsOver;

    /** A full fetch watches only if it must wait, because some clients ask for a new session in every request. */
    private boolean watches;

    private @Nullable CompletionStage<Void> awaitedLoad;
    private long roomLookMillis;

    PendingFetch(
            PartitionFetch.Context context,
            FetchRequestData request,
            KafkaCall call,
            SessionSlot slot,
            SessionSlot.Use use) {
        this.parts = context.parts();
        this.context = context;
        this.request = request;
        this.call = call;
        this.slot = slot;
        this.use = use;
        this.session = use.session();
        this.watches = use.incremental();
        this.throttle = call.caller().throttle(Direction.FETCH);
        this.waitIsOver = request.maxWaitMs() <= 0;
        this.task = SerialTask.on(parts.readers(), this::lookSafely);
    }

    CompletableFuture<FetchResponseData> start() {
        task.signal();
        return answer;
    }

    private void addActivePartitions() {
        for (SessionPartition wanted : session.active()) {
            partitions.computeIfAbsent(wanted, this::open);
        }
    }

    private PartitionFetch open(SessionPartition wanted) {
        PartitionFetch partition = new PartitionFetch(context, wanted);
        Lookup lookup = topics.computeIfAbsent(wanted.key().topic(), this::lookUp);
        Topic topic = lookup.topic();
        if (topic == null) {
            partition.fail(lookup.error());
        } else {
            partition.resolve(topic);
            if (!topic.growth().splits().isEmpty() && partition.isResolved()) {
                context.parts()
                        .groups()
                        .fetches()
                        .onFetch(
                                partition.id(),
                                topic.growth().splits(),
                                call.caller().client(),
                                System.identityHashCode(call.connection()),
                                wanted.fetchOffset());
            }
        }
        watch(partition);
        return partition;
    }

    private Lookup lookUp(TopicKey key) {
        try {
            Topic topic = call.version() >= FetchApi.FIRST_VERSION_WITH_TOPIC_IDS
                    ? context.led().topic(call.caller(), Operation.READ, key.id())
                    : context.led().topic(call.caller(), Operation.READ, key.name());
            return new Lookup(topic, Errors.NONE);
        } catch (LedPartitions.Refused e) {
            return new Lookup(null, e.error());
        }
    }

    private void watch(PartitionFetch partition) {
        if (watches && partition.isResolved()) {
            session.watch(partition.wanted(), partition.id());
        }
    }

    private void endWait() {
        waitIsOver = true;
        task.signal();
    }

    private void lookSafely() {
        try {
            look();
        } catch (RuntimeException | OutOfMemoryError e) {
            endsOfWaiting.forEach(Runnable::run);
            slot.end(use, false);
            answer.completeExceptionally(e);
        }
    }

    private void look() {
        if (answer.isDone()) {
            return;
        }
        addActivePartitions();
        context.tier().advance(partitions.values());
        boolean throttled = throttle.waitNanos() > 0;
        long room = call.connection().roomForAnswers();
        boolean heldBack = throttled || room <= -RESERVE_BYTES || (room <= 0 && startsWithLargeBatch());
        if ((waitIsOver || isReady(heldBack)) && complete(heldBack ? 0 : mostBytes(room))) {
            return;
        }
        if (context.tier().advance(partitions.values())) {
            // A stalled load has given up its place.
            task.signal();
        }
        if (throttled) {
            throttle.later(task::signal);
        }
        if (heldBack && room <= 0 && awaitsRoom.compareAndSet(false, true)) {
            roomLookMillis = ROOM_LOOK_MILLIS.after(roomLookMillis);
            parts.timer().schedule(this::lookForRoom, roomLookMillis, TimeUnit.MILLISECONDS);
        }
        if (endsOfWaiting.isEmpty()) {
            beginWaiting();
        }
    }

    /** Only the first batch of a response can exceed its size limit. */
    private boolean startsWithLargeBatch() {
        for (PartitionFetch partition : partitions.values()) {
            int bytes = partition.firstBatchBytes();
            if (bytes > 0) {
                return bytes > ResponseBudget.SMALL_BYTES;
            }
        }
        return false;
    }

    /** Returns false if the only records are still on the disk. As in Kafka, the fetch waits for them in any case. */
    private boolean complete(int maxBytes) {
        int bytes = fill(maxBytes);
        if (bytes == 0 && awaitsDisk()) {
            return false;
        }
        endsOfWaiting.forEach(Runnable::run);
        throttle.charge(bytes);
        call.connection().holdAnswer(call, bytes);
        List<EarlyRead.Range> expected = expectedNext(maxBytes);
        call.whenOver(() -> context.ahead().onAnswered(expected));
        FetchResponseData response = respond();
        slot.end(use, true);
        answer.complete(response);
        return true;
    }

    private boolean awaitsDisk() {
        CompletionStage<Void> first = null;
        for (PartitionFetch partition : partitions.values()) {
            if (partition.hasFailed() || partition.isRedirected()) {
                return false;
            }
            first = first == null ? partition.diskLoad() : first;
        }
        if (first != null && !first.equals(awaitedLoad)) {
            awaitedLoad = first;
            // The session also signals, but not after it was closed.
            first.thenRun(task::signal);
        }
        return first != null;
    }

    private void lookForRoom() {
        awaitsRoom.set(false);
        task.signal();
    }

    /** @param heldBack whether only a failure or a redirect counts */
    private boolean isReady(boolean heldBack) {
        int enough = Math.min(request.minBytes(), MOST_AWAITED_BYTES);
        long available = 0;
        for (PartitionFetch partition : partitions.values()) {
            available += partition.hasFailed() ? 0 : partition.available(heldBack ? 1 : enough);
            if (partition.hasFailed() || partition.isRedirected() || !heldBack && available >= enough) {
                return true;
            }
        }
        return session.size() == 0 || !heldBack && enough <= 0;
    }

    private void beginWaiting() {
        ScheduledFuture<?> timeout = parts.timer()
                .schedule(this::endWait, Math.min(request.maxWaitMs(), LONGEST_WAIT_MILLIS), TimeUnit.MILLISECONDS);
        endsOfWaiting.add(() -> timeout.cancel(false));
        endsOfWaiting.add(call.connection().onClose(this::endWait));
        endsOfWaiting.add(session.onWake(task::signal));
        watches = true;
        partitions.values().forEach(this::watch);
        // Something may have come before the subscriptions were there.
        task.signal();
    }

    private int mostBytes(long room) {
        long share = Math.min(MOST_BYTES, Math.max(ResponseBudget.SMALL_BYTES, room / PART_OF_ROOM));
        return Math.max(1, throttle.portion((int) Math.max(1, Math.min(request.maxBytes(), share))));
    }

    private int fill(int mostBytes) {
        int bytes = 0;
        boolean full = false;
        for (PartitionFetch partition : partitions.values()) {
            if (partition.isResolved()
                    && !call.caller()
                            .may(Right.topic(Operation.READ, partition.topic().name()))) {
                partition.fail(Errors.TOPIC_AUTHORIZATION_FAILED);
            }
            if (!partition.hasFailed()) {
                int more = fill(partition, full ? 0 : mostBytes - bytes, bytes == 0);
                full |= more == PartitionFetch.DOES_NOT_FIT;
                bytes += Math.max(0, more);
            }
            if (waitIsOver) {
                partition.failIfLagging(call.version());
            }
        }
        return bytes;
    }

    private int fill(PartitionFetch partition, int room, boolean isFirst) {
        try (ReadMemory memory = new ReadMemory(parts.data().memory())) {
            int bytes = partition.fill(room, isFirst, call.version(), memory);
            Payload read = bytes <= 0 ? null : memory.take();
            if (read != null) {
                call.whenOver(read::close);
            }
            if (bytes > 0 && partition.answer().records() instanceof FileRecords inFiles) {
                call.whenOver(() -> inFiles.payload().release());
            }
            return bytes;
        }
    }

    /** What the next answer will hold. The partitions that got nothing come first, with or without a session. */
    private List<EarlyRead.Range> expectedNext(int mostBytes) {
        List<EarlyRead.Range> expected = new ArrayList<>();
        long bytes = 0;
        for (boolean served : new boolean[] {false, true}) {
            for (PartitionFetch partition : partitions.values()) {
                EarlyRead.Range rest = partition.wasServed() == served ? partition.rest() : null;
                if (rest != null && bytes + rest.maxBytes() <= mostBytes) {
                    bytes += rest.maxBytes();
                    expected.add(rest);
                }
            }
        }
        return expected;
    }

    /** Builds the response, and records in the session what the client has been told. */
    private FetchResponseData respond() {
        FetchResponse response = new FetchResponse(use.id(), call.version(), call.listenerName());
        List<SessionPartition> served = new ArrayList<>();
        for (PartitionFetch partition : partitions.values()) {
            SessionPartition wanted = partition.wanted();
            if (partition.hasFailed() && partition.isResolved()) {
                response.nameLeader(
                        partition,
                        parts.view().image(),
                        parts.self(),
                        context.rack().isLocal());
            }
            if (wanted.report(partition.answer()) || !use.incremental()) {
                response.add(wanted.key().topic(), partition.answer());
            }
            if (partition.wasServed()) {
                served.add(wanted);
            } else if (partition.isUpToDate()) {
                session.deactivate(wanted);
            }
        }
        session.onServed(served);
        return response.data();
    }
}
