package io.thalweg.broker.kafka.fetch;

import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.rpc.SerialTask;
import io.thalweg.broker.rpc.fetch.ReadMemory;
import io.thalweg.broker.runtime.access.Subscription;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.broker.security.quota.Direction;
import io.thalweg.broker.security.quota.Throttle;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.stream.Payload;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import thalweg.shaded.kafka.common.message.FetchRequestData;
import thalweg.shaded.kafka.common.message.FetchRequestData.FetchTopic;
import thalweg.shaded.kafka.common.message.FetchResponseData;
import thalweg.shaded.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import thalweg.shaded.kafka.common.message.FetchResponseData.NodeEndpoint;
import thalweg.shaded.kafka.common.message.FetchResponseData.PartitionData;
import thalweg.shaded.kafka.common.protocol.Errors;

/**
 * One Fetch. It is answered when enough bytes wait, a partition has failed, or the client's wait is over, and reads
 * records only then. It runs on one reader thread at a time; a signal during a run schedules another.
 */
final class PendingFetch {

    private static final int MOST_BYTES = 8 << 20;
    private static final int MOST_AWAITED_BYTES = 1 << 20;
    private static final int LONGEST_WAIT_MILLIS = 60_000;
    /** Answers get smaller as those that nobody has read yet fill the port's memory. */
    private static final int PART_OF_ROOM = 4;

    private static final long ROOM_LOOK_MILLIS = 20;

    private static final int FIRST_VERSION_WITH_LEADER = 16;
    private static final int FIRST_VERSION_WITH_TOPIC_IDS = 13;

    private final KafkaParts parts;
    private final FetchRequestData request;
    private final KafkaCall call;
    private final Throttle throttle;
    private final ReadAhead ahead;
    private final FetchResponseData response = new FetchResponseData();
    private final CompletableFuture<FetchResponseData> answer = new CompletableFuture<>();
    private final List<PartitionFetch> partitions = new ArrayList<>();
    private final List<Runnable> endsOfWaiting = new ArrayList<>();
    private final SerialTask task;
    private final AtomicBoolean awaitsRoom = new AtomicBoolean();
    private volatile boolean waitIsOver;
    private boolean hasRefusedTopic;

    private PendingFetch(KafkaParts parts, ReadAhead ahead, FetchRequestData request, KafkaCall call) {
        this.parts = parts;
        this.ahead = ahead;
        this.request = request;
        this.call = call;
        this.throttle = call.caller().throttle(Direction.FETCH);
        this.waitIsOver = request.maxWaitMs() <= 0;
        this.task = SerialTask.on(parts.readers(), this::lookSafely);
    }

    /** There are no fetch sessions. A client that asks for one is told session 0, and sends whole requests. */
    static CompletableFuture<FetchResponseData> start(
            KafkaParts parts, ReadAhead.Shared shared, FetchRequestData request, KafkaCall call) {
        if (request.sessionId() != 0 && request.sessionEpoch() > 0) {
            return CompletableFuture.completedFuture(
                    new FetchResponseData().setErrorCode(Errors.FETCH_SESSION_ID_NOT_FOUND.code()));
        }
        ReadAhead ahead = call.connection().state(ReadAhead.class, () -> new ReadAhead(shared));
        ahead.onAsked();
        PendingFetch fetch = new PendingFetch(parts, ahead, request, call);
        request.topics().forEach(fetch::add);
        fetch.task.signal();
        return fetch.answer;
    }

    private void add(FetchTopic wanted) {
        var topicAnswer = new FetchableTopicResponse().setTopic(wanted.topic()).setTopicId(wanted.topicId());
        response.responses().add(topicAnswer);
        List<PartitionData> answers = topicAnswer.partitions();
        wanted.partitions().forEach(partition -> answers.add(PartitionFetch.emptyAnswer(partition.partition())));
        try {
            LedPartitions led = new LedPartitions(parts);
            Topic topic = call.version() >= FIRST_VERSION_WITH_TOPIC_IDS
                    ? led.topic(call.caller(), Operation.READ, wanted.topicId())
                    : led.topic(call.caller(), Operation.READ, wanted.topic());
            for (int i = 0; i < answers.size(); i++) {
                partitions.add(new PartitionFetch(
                        parts,
                        ahead,
                        Isolation.mode(request.isolationLevel()),
                        topic,
                        wanted.partitions().get(i),
                        answers.get(i)));
            }
        } catch (LedPartitions.Refused e) {
            hasRefusedTopic = true;
            answers.forEach(partition -> partition.setErrorCode(e.error().code()));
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
            answer.completeExceptionally(e);
        }
    }

    private void look() {
        if (answer.isDone()) {
            return;
        }
        boolean throttled = throttle.waitNanos() > 0;
        long room = call.connection().roomForAnswers();
        boolean heldBack = throttled || room <= 0;
        if (waitIsOver || isReady(heldBack)) {
            endsOfWaiting.forEach(Runnable::run);
            int mostBytes = heldBack ? 0 : mostBytes(room);
            fill(mostBytes);
            List<EarlyRead.Range> expected = expectedNext(mostBytes);
            call.whenOver(() -> ahead.onAnswered(expected));
            answer.complete(response);
            return;
        }
        if (throttled) {
            throttle.later(task::signal);
        }
        if (room <= 0 && awaitsRoom.compareAndSet(false, true)) {
            parts.timer().schedule(this::lookForRoom, ROOM_LOOK_MILLIS, TimeUnit.MILLISECONDS);
        }
        if (endsOfWaiting.isEmpty()) {
            beginWaiting();
        }
    }

    private void lookForRoom() {
        awaitsRoom.set(false);
        task.signal();
    }

    /** @param heldBack whether only a failure counts */
    private boolean isReady(boolean heldBack) {
        int enough = Math.min(request.minBytes(), MOST_AWAITED_BYTES);
        long available = 0;
        for (PartitionFetch partition : partitions) {
            available += partition.available(heldBack ? 1 : enough);
            if (partition.hasFailed() || !heldBack && available >= enough) {
                return true;
            }
        }
        return hasRefusedTopic || partitions.isEmpty();
    }

    private void beginWaiting() {
        ScheduledFuture<?> timeout = parts.timer()
                .schedule(this::endWait, Math.min(request.maxWaitMs(), LONGEST_WAIT_MILLIS), TimeUnit.MILLISECONDS);
        endsOfWaiting.add(() -> timeout.cancel(false));
        endsOfWaiting.add(call.connection().onClose(this::endWait));
        partitions.stream().map(PartitionFetch::id).distinct().forEach(id -> {
            Subscription subscription = parts.partitions().onCommitted(id, task::signal);
            endsOfWaiting.add(subscription::close);
        });
        // Something may have come before the subscriptions were there.
        task.signal();
    }

    private int mostBytes(long room) {
        long share = Math.min(MOST_BYTES, room / PART_OF_ROOM);
        return Math.max(1, throttle.portion((int) Math.max(1, Math.min(request.maxBytes(), share))));
    }

    private void fill(int mostBytes) {
        int bytes = 0;
        boolean full = false;
        for (PartitionFetch partition : partitions) {
            if (!call.caller().may(Right.topic(Operation.READ, partition.topic().name()))) {
                partition.fail(Errors.TOPIC_AUTHORIZATION_FAILED);
            }
            if (!partition.hasFailed()) {
                int more = fill(partition, full ? 0 : mostBytes - bytes, bytes == 0);
                full |= more == PartitionFetch.DOES_NOT_FIT;
                bytes += Math.max(0, more);
            }
            nameLeader(partition);
        }
        throttle.charge(bytes);
        call.connection().holdAnswer(call, bytes);
    }

    private int fill(PartitionFetch partition, int room, boolean isFirst) {
        try (ReadMemory memory = new ReadMemory(parts.data().memory())) {
            int bytes = partition.fill(room, isFirst, call.version(), memory);
            Payload read = bytes <= 0 ? null : memory.take();
            if (read != null) {
                call.whenOver(read::close);
            }
            return bytes;
        }
    }

    /** What the next answer will hold. Clients take turns: they ask first for the partitions that got nothing. */
    private List<EarlyRead.Range> expectedNext(int mostBytes) {
        List<EarlyRead.Range> expected = new ArrayList<>();
        long bytes = 0;
        for (boolean served : new boolean[] {false, true}) {
            for (PartitionFetch partition : partitions) {
                EarlyRead.Range rest = partition.wasServed() == served ? partition.rest() : null;
                if (rest != null && bytes + rest.maxBytes() <= mostBytes) {
                    bytes += rest.maxBytes();
                    expected.add(rest);
                }
            }
        }
        return expected;
    }

    /** Spares a client that asked the wrong broker its question for metadata. */
    private void nameLeader(PartitionFetch fetch) {
        short error = fetch.answer().errorCode();
        if (call.version() < FIRST_VERSION_WITH_LEADER
                || error != Errors.NOT_LEADER_OR_FOLLOWER.code() && error != Errors.FENCED_LEADER_EPOCH.code()) {
            return;
        }
        ClusterImage image = parts.view().image();
        Partition partition = image.partition(fetch.id());
        BrokerId leader = partition == null ? null : partition.leader();
        Broker broker = leader == null ? null : image.broker(leader);
        Endpoint endpoint = KafkaIds.endpoint(broker);
        if (partition == null || broker == null || endpoint == null) {
            return;
        }
        int id = broker.id().value();
        fetch.answer()
                .currentLeader()
                .setLeaderId(id)
                .setLeaderEpoch(KafkaIds.leaderEpoch(partition.leaderEpoch().value()));
        if (response.nodeEndpoints().find(id) == null) {
            response.nodeEndpoints()
                    .add(new NodeEndpoint()
                            .setNodeId(id)
                            .setHost(endpoint.host())
                            .setPort(endpoint.port())
                            .setRack(broker.rack().isEmpty() ? null : broker.rack()));
        }
    }
}
