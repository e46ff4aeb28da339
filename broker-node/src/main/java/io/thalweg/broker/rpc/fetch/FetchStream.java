package io.thalweg.broker.rpc.fetch;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RefusalMapper;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.SerialTask;
import io.thalweg.broker.rpc.StatusMapper;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.rpc.authorization.TopicCheck;
import io.thalweg.broker.runtime.access.CommittedBatches;
import io.thalweg.broker.runtime.access.CommittedFiles;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.runtime.access.TierWindow;
import io.thalweg.broker.security.quota.Direction;
import io.thalweg.broker.security.quota.Throttle;
import io.thalweg.broker.tier.SegmentSizes;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.FetchCommand;
import io.thalweg.proto.v1.FetchEvent;
import io.thalweg.proto.v1.OpenPartition;
import io.thalweg.proto.v1.Redirect;
import io.thalweg.stream.FilePayload;
import io.thalweg.stream.Payload;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One consumer's fetch stream, which serves many partitions. Partitions that may have data are served round-robin, one
 * message each, while the client has granted credit and the connection is writable. Commands, wake-ups and
 * writability changes are signals from any thread. One reader thread at a time processes them and owns the state. Only
 * subscriptions with a rack or on a follower are polled, once a second, because the right replica for them can change.
 *
 * <p>The memory that a client can occupy is bounded: commands are read from the connection only as fast as they are
 * executed, no command is executed while the client is not reading its responses, and the number of subscriptions is
 * limited. {@link ResponseBudget} bounds the responses of all streams together. After each round of work, the stream
 * yields the thread to other streams.
 */
final class FetchStream implements StreamObserver<FetchCommand> {

    private static final Logger LOG = LoggerFactory.getLogger(FetchStream.class);

    private static final int MESSAGE_BYTES = 512 << 10;
    private static final int READY_THRESHOLD_BYTES = 1 << 20;
    private static final int MESSAGES_PER_ROUND = 8;
    private static final long REVIEW_MILLIS = 1_000;
    private static final int MAX_RACK_CHARS = 256;

    /** Commands that are read before the first of them is obeyed. */
    static final int COMMANDS_READ_AHEAD = 256;

    /** Subscriptions of one stream. */
    static final int MOST_SUBSCRIPTIONS = 10_000;

    private final ServerCallStreamObserver<FetchAnswer> client;
    private final FetchParts parts;
    private final PartitionNames names;
    private final OpenCount allSubscriptions;
    private final Caller caller;
    private final Throttle throttle;
    private final boolean sendsFiles = FilePayload.SUPPORTED.get();
    private final Queue<FetchCommand> commands = new ConcurrentLinkedQueue<>();
    private final Set<Integer> woken = ConcurrentHashMap.newKeySet();
    private final SerialTask task;
    private final ResponseBudget.Account responses;
    private final Runnable onRoom;
    private volatile boolean halfClosed;
    private volatile boolean cancelled;
    private volatile boolean reviewDue;

    // Of the working thread:
    private final Map<Integer, FetchSubscription> subscriptions = new HashMap<>();
    private final Set<FetchSubscription> turns = new LinkedHashSet<>();
    private final ByteCredit credit = new ByteCredit();
    private final TierWindow<FetchSubscription> tier = new TierWindow<>();
    /** Stands for this stream in the disk's turns, which may outlive it. */
    private final Object diskReader = new Object();

    private final TopicCheck rights;
    private long accessIndex;

    /** The size of the response that was dropped for lack of memory, until it is read again. */
    private int deferredBytes;

    private boolean ended;
    private @Nullable Future<?> reviews;

    /** @param allSubscriptions counts the subscriptions of all streams of the broker */
    FetchStream(
            ServerCallStreamObserver<FetchAnswer> client,
            FetchParts parts,
            PartitionNames names,
            OpenCount allSubscriptions,
            Caller caller) {
        this.client = client;
        this.parts = parts;
        this.names = names;
        this.allSubscriptions = allSubscriptions;
        this.caller = caller;
        this.responses = ResponseBudget.current(caller);
        this.throttle = caller.throttle(Direction.FETCH);
        this.rights = new TopicCheck(caller, Operation.READ);
        this.accessIndex = caller.accessIndex();
        this.task = SerialTask.yielding(parts.readers(), () -> !ended && stepSafely());
        this.onRoom = task::signal;
        client.disableAutoRequest();
        client.setOnReadyThreshold(READY_THRESHOLD_BYTES);
        client.setOnReadyHandler(task::signal);
        client.setOnCancelHandler(this::cancel);
        client.request(COMMANDS_READ_AHEAD);
        caller.onAccessChange(task::signal);
    }

    @Override
    public void onNext(FetchCommand command) {
        commands.add(command);
        task.signal();
    }

    @Override
    public void onError(Throwable cause) {
        cancel();
    }

    @Override
    public void onCompleted() {
        halfClosed = true;
        task.signal();
    }

    private void cancel() {
        cancelled = true;
        task.signal();
    }

    private void wake(int subscription) {
        if (woken.add(subscription)) {
            task.signal();
        }
    }

    private void review() {
        reviewDue = true;
        task.signal();
    }

    private boolean stepSafely() {
        try {
            return step();
        } catch (RuntimeException e) {
            LOG.error("a fetch stream failed", e);
            release();
            client.onError(StatusMapper.exception(
                    Failure.of(ErrorReason.ERROR_REASON_INTERNAL, "The broker failed to read: " + e.getMessage())));
            return false;
        }
    }

    /** One round of work; returns whether there is more that can be done at once. */
    private boolean step() {
        boolean last = halfClosed;
        boolean allObeyed = obeyAll();
        if (cancelled || last && allObeyed) {
            end();
            return false;
        }
        for (Iterator<Integer> numbers = woken.iterator(); numbers.hasNext(); ) {
            Integer number = numbers.next();
            numbers.remove();
            FetchSubscription subscription = subscriptions.get(number);
            if (subscription != null) {
                turns.add(subscription);
            }
        }
        if (reviewDue) {
            reviewDue = false;
            subscriptions.values().stream()
                    .filter(FetchSubscription::needsReview)
                    .forEach(turns::add);
        }
        for (int sent = 0; sent < MESSAGES_PER_ROUND && mayPush(); sent++) {
            Iterator<FetchSubscription> first = turns.iterator();
            FetchSubscription next = first.next();
            first.remove();
            if (!redirect(next) && mayRead(next)) {
                push(next);
            }
        }
        return mayPush();
    }

    /** Asked before each message, and at least once a round. If only the quota says no, its timer signals. */
    private boolean mayPush() {
        endForbidden();
        if (credit.isLeft() && !tier.isEmpty()) {
            int blockBytes = SegmentSizes.DEFAULT.blockBytes();
            turns.addAll(tier.advance(credit.upTo(throttle.portion(TierWindow.MAX_SIZE * blockBytes)) / blockBytes));
        }
        boolean wanted = credit.isLeft() && !turns.isEmpty() && !cancelled && client.isReady();
        if (wanted && throttle.waitNanos() > 0) {
            throttle.later(task::signal);
            return false;
        }
        return wanted && responses.admits(deferredBytes, onRoom);
    }

    private boolean mayRead(FetchSubscription subscription) {
        if (subscription.offset()
                < parts.partitions().localStart(subscription.partition()).orElse(0)) {
            return tier.admits(subscription);
        }
        tier.remove(subscription);
        return true;
    }

    /** After a change of rules or mode, ends the subscriptions that are no longer allowed. The others go on. */
    private void endForbidden() {
        long now = caller.accessIndex();
        if (now == accessIndex) {
            return;
        }
        accessIndex = now;
        for (FetchSubscription subscription : List.copyOf(subscriptions.values())) {
            try {
                rights.requireStill(subscription.partition().topic());
            } catch (RejectedException e) {
                close(subscription.number());
                tellEnd(subscription.number(), e.failure());
            }
        }
    }

    /** Obeys what has arrived as long as the client takes the answers; returns whether nothing is left. */
    private boolean obeyAll() {
        int obeyed = 0;
        while (!commands.isEmpty() && !cancelled && client.isReady()) {
            obey(commands.remove());
            obeyed++;
        }
        if (obeyed > 0) {
            client.request(obeyed);
        }
        return commands.isEmpty();
    }

    private void end() {
        release();
        if (!cancelled) {
            client.onCompleted();
        }
    }

    private void release() {
        ended = true;
        responses.stopWaiting(onRoom);
        if (reviews != null) {
            reviews.cancel(false);
        }
        subscriptions.values().forEach(FetchSubscription::close);
        allSubscriptions.closed(subscriptions.size());
        subscriptions.clear();
        turns.clear();
        commands.clear();
    }

    private void obey(FetchCommand command) {
        switch (command.getCommandCase()) {
            case OPEN -> open(command.getOpen());
            case CLOSE -> close(command.getClose().getSubscription());
            case CREDIT -> credit.grant(command.getCredit().getBytes());
            case COMMAND_NOT_SET -> {
                // A command of a newer client; there is nothing to answer it with.
            }
        }
    }

    private void open(OpenPartition open) {
        int number = open.getSubscription();
        if (subscriptions.containsKey(number)) {
            tellEnd(number, Failure.invalid("Subscription " + number + " is already open."));
            return;
        }
        if (open.getRack().length() > MAX_RACK_CHARS) {
            tellEnd(number, Failure.invalid("A rack name may have at most " + MAX_RACK_CHARS + " characters."));
            return;
        }
        try {
            PartitionId partition = names.resolve(rights, open.getTopicId(), "", open.getPartition());
            if (subscriptions.size() >= MOST_SUBSCRIPTIONS || !allSubscriptions.tryOpen()) {
                tellEnd(number, tooMany());
                return;
            }
            boolean fromFiles = sendsFiles && open.getAsStored() && open.getAllowUnverified();
            var subscription = new FetchSubscription(open, partition, fromFiles ? new FileReads(parts) : null);
            subscriptions.put(number, subscription);
            if (subscription.needsReview() && reviews == null) {
                reviews = parts.timer()
                        .scheduleWithFixedDelay(this::review, REVIEW_MILLIS, REVIEW_MILLIS, TimeUnit.MILLISECONDS);
            }
            subscription.wakeBy(parts.partitions().onCommitted(partition, () -> wake(number)));
            turns.add(subscription);
        } catch (RejectedException e) {
            tellEnd(number, e.failure());
        }
    }

    private static Failure tooMany() {
        return Failure.of(
                ErrorReason.ERROR_REASON_OVERLOADED,
                "Too many subscriptions are open; a stream may have " + MOST_SUBSCRIPTIONS + ".");
    }

    private void close(int number) {
        FetchSubscription subscription = subscriptions.remove(number);
        if (subscription != null) {
            subscription.close();
            turns.remove(subscription);
            tier.remove(subscription);
            allSubscriptions.closed(1);
        }
    }

    /** Sends the consumer to a follower in its rack, if there is one; returns whether it did. */
    private boolean redirect(FetchSubscription subscription) {
        BrokerId follower =
                parts.partitions().readReplica(subscription.partition(), subscription.rack(), subscription.offset());
        if (follower == null) {
            return false;
        }
        close(subscription.number());
        client.onNext(FetchAnswer.of(FetchEvent.newBuilder()
                .setSubscription(subscription.number())
                .setRedirect(Redirect.newBuilder().setBrokerId(follower.value()))
                .build()));
        return true;
    }

    private int portion(int maxBytes) {
        return credit.upTo(throttle.portion(responses.portion(maxBytes)));
    }

    /** Most of the cost is per response, so the last one of a grant overdraws the credit rather than being small. */
    private int filePortion(FileReads reads) {
        return responses.hasAmpleRoom()
                ? credit.roundedUpTo(throttle.portion(responses.portion(reads.preferredBytes(MESSAGE_BYTES))))
                : portion(MESSAGE_BYTES);
    }

    private void push(FetchSubscription subscription) {
        deferredBytes = 0;
        int bytes = portion(MESSAGE_BYTES);
        FileReads fileReads = subscription.fileReads();
        CommittedFiles files = fileReads == null ? null : fileReads.open(subscription, filePortion(fileReads));
        if (fileReads != null && files != null) {
            if (defer(subscription, files.batches().bytes())) {
                files.batches().close();
                return;
            }
            account(
                    subscription,
                    files.positions(),
                    files.batches().records(),
                    files.batches().bytes());
            client.onNext(fileReads.response(subscription.number(), files));
            return;
        }
        try (ReadMemory memory = new ReadMemory(parts.memory())) {
            parts.partitions()
                    .read(
                            subscription.partition(),
                            subscription.offset(),
                            subscription.positionEpoch(),
                            bytes,
                            memory,
                            subscription.mode())
                    .dispatch(
                            stored -> {
                                CommittedBatches data = readable(subscription, stored, bytes, memory);
                                if (!defer(subscription, data.bytes())) {
                                    send(subscription, data, memory);
                                    if (!stored.midBlock() && data.nextOffset() == stored.nextOffset()) {
                                        tier.remove(subscription);
                                    }
                                }
                            },
                            refusal -> refuse(subscription, refusal));
        }
    }

    /** Returns true if there is no memory for a response of this size, so that it must be read again later. */
    private boolean defer(FetchSubscription subscription, int bytes) {
        if (bytes == 0 || responses.admits(bytes, onRoom)) {
            return false;
        }
        deferredBytes = bytes;
        turns.add(subscription);
        return true;
    }

    private CommittedBatches readable(
            FetchSubscription subscription, CommittedBatches stored, int maxBytes, ReadMemory memory) {
        CommittedBatches changed = NativeBatches.withoutMarks(stored, subscription.partition());
        if (!subscription.asStored() && NativeBatches.needConversion(stored)) {
            changed = NativeBatches.convert(
                    changed == null ? stored : changed,
                    subscription.partition(),
                    subscription.offset(),
                    maxBytes,
                    parts.listener());
        }
        if (changed == null) {
            return stored;
        }
        // Or what came from the disk would be sent.
        memory.close();
        return changed;
    }

    private void refuse(FetchSubscription subscription, Refusal refusal) {
        tier.onRefused(subscription, refusal);
        if (refusal instanceof Refusal.Loading loading) {
            loading.awaitedBy().accept(diskReader);
            // The end of the load wakes the subscription.
            return;
        }
        if (subscription.mode().allowsFollower() && refusal instanceof Refusal.OffsetNotYetAvailable) {
            // The consumer is ahead of the follower's high watermark, whose next advance wakes it.
            return;
        }
        close(subscription.number());
        tellEnd(subscription.number(), RefusalMapper.failure(refusal, subscription.partition(), parts.hints()));
    }

    private void send(FetchSubscription subscription, CommittedBatches data, ReadMemory memory) {
        int bytes = data.bytes();
        if (bytes == 0 && subscription.told()) {
            return;
        }
        account(subscription, data, data.records(), bytes);
        Payload fromDisk = bytes == 0 ? null : memory.take();
        client.onNext(new FetchAnswer(
                FetchEvent.newBuilder()
                        .setSubscription(subscription.number())
                        .setData(fromDisk == null ? FetchAnswers.of(data) : FetchAnswers.withoutBatches(data))
                        .build(),
                fromDisk));
    }

    /** Charges for a response, moves the subscription past it, and gives it another turn if there is more. */
    private void account(FetchSubscription subscription, CommittedBatches data, int records, int bytes) {
        credit.spend(bytes);
        throttle.charge(bytes);
        subscription.advance(bytes == 0 ? subscription.offset() : data.nextOffset());
        parts.listener().onFetched(subscription.partition().topic(), records, bytes);
        if (subscription.offset()
                < (subscription.mode().committed() ? data.lastStableOffset() : data.highWatermark())) {
            turns.add(subscription);
        }
    }

    private void tellEnd(int number, Failure failure) {
        parts.listener().onError(failure.reason());
        client.onNext(FetchAnswer.of(FetchEvent.newBuilder()
                .setSubscription(number)
                .setEnded(StatusMapper.status(failure))
                .build()));
    }
}
