package io.thalweg.broker.rpc.peer;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.replication.message.LeaderMessage;
import io.thalweg.broker.replication.message.PeerStream;
import io.thalweg.broker.runtime.link.PeerListener;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.proto.v1.Ack;
import io.thalweg.proto.v1.Data;
import io.thalweg.proto.v1.FollowerMessage;
import io.thalweg.proto.v1.Hello;
import io.thalweg.proto.v1.Mark;
import io.thalweg.proto.v1.Marks;
import io.thalweg.proto.v1.Ping;
import io.thalweg.proto.v1.Push;
import io.thalweg.proto.v1.Welcome;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The leader's side of a replication stream, which a follower opened to this broker. Thread-safe. */
final class AcceptedStream implements StreamObserver<FollowerMessage> {
    /**
     * Data waits for that of other partitions until the leader has no more for now, or there is so much: then a message
     * costs less than its bytes.
     */
    static final int PUSH_BYTES = 64 << 10;

    /** How long after an ack with consumers the watermarks of that partition are sent without delay. */
    static final long PROMPT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final Logger LOG = LoggerFactory.getLogger(AcceptedStream.class);

    private final Outbound<io.thalweg.proto.v1.LeaderMessage> outbound;
    private final PeerListener listener;
    private final LongSupplier nanoClock;
    private final Events events;
    private final AtomicBoolean over = new AtomicBoolean();
    /** By slot: when the follower last reported consumers. */
    private final Map<Integer, Long> consumersHeardNanos = new ConcurrentHashMap<>();

    private final Object lock = new Object();
    // Guarded by lock.
    private final Map<Integer, Mark> heldWatermarks = new LinkedHashMap<>();
    private final Map<Integer, Mark> promptWatermarks = new LinkedHashMap<>();
    private Push.Builder heldData = Push.newBuilder();
    private int heldBytes;
    private boolean watermarksAnnounced;
    private volatile long heardNanos;
    private volatile @Nullable PeerStream id;

    /**
     * Who hears of the stream's life.
     *
     * @param hello the follower's first message
     * @param watermarksHeld watermarks are held back since now; {@link #sendWatermarks} is to be called in a moment
     * @param ended it is over
     */
    record Events(
            BiConsumer<AcceptedStream, Hello> hello,
            Consumer<AcceptedStream> watermarksHeld,
            StreamEnd<AcceptedStream> ended) {}

    AcceptedStream(
            StreamObserver<io.thalweg.proto.v1.LeaderMessage> observer,
            PeerListener listener,
            LongSupplier nanoClock,
            Events events) {
        this.outbound = new Outbound<>(observer);
        this.listener = listener;
        this.nanoClock = nanoClock;
        this.events = events;
        this.heardNanos = nanoClock.getAsLong();
    }

    /** What the stream is called; null before it was accepted. */
    @Nullable
    PeerStream id() {
        return id;
    }

    long heardNanos() {
        return heardNanos;
    }

    /** The hello was good: from here on messages go through. */
    void accept(PeerStream stream, Welcome welcome) {
        id = stream;
        send(message().setWelcome(welcome));
    }

    void send(PartitionUid partition, LeaderMessage message) {
        int slot = partition.value();
        message.dispatch(new LeaderMessage.Handler() {
            @Override
            public void matched(LeaderMessage.Matched matched) {
                inOrder(message().setMatched(PeerEncoder.matched(slot, matched)));
            }

            @Override
            public void diverged(LeaderMessage.Diverged diverged) {
                inOrder(message().setDiverged(PeerEncoder.diverged(slot, diverged)));
            }

            @Override
            public void data(LeaderMessage.Data data) {
                hold(PeerEncoder.data(slot, data));
            }

            @Override
            public void watermark(LeaderMessage.Watermark watermark) {
                hold(PeerEncoder.watermark(slot, watermark));
            }

            @Override
            public void reset(LeaderMessage.Reset reset) {
                inOrder(message().setReset(PeerEncoder.reset(slot, reset)));
            }

            @Override
            public void move(LeaderMessage.Move move) {
                inOrder(message().setMove(PeerEncoder.move(slot, move)));
            }

            @Override
            public void table(LeaderMessage.Table table) {
                inOrder(message().setTable(PeerEncoder.table(slot, table)));
            }
        });
    }

    private void hold(Data data) {
        synchronized (lock) {
            // The data carries newer positions of this partition.
            heldWatermarks.remove(data.getSlot());
            promptWatermarks.remove(data.getSlot());
            heldData.addData(data);
            heldBytes += data.getBatches().size();
            if (heldBytes >= PUSH_BYTES) {
                sendData();
            }
        }
    }

    private void hold(Mark watermark) {
        boolean first;
        synchronized (lock) {
            if (consumersHeardNanos.containsKey(watermark.getSlot())) {
                heldWatermarks.remove(watermark.getSlot());
                promptWatermarks.put(watermark.getSlot(), watermark);
                return;
            }
            heldWatermarks.put(watermark.getSlot(), watermark);
            first = !watermarksAnnounced;
            watermarksAnnounced = true;
        }
        if (first) {
            events.watermarksHeld().accept(this);
        }
    }

    /** Sends the data that was held back, and the watermarks that consumers are waiting for. */
    void flush() {
        synchronized (lock) {
            sendData();
            sendAll(promptWatermarks);
        }
    }

    /**
     * With the lock until gRPC has it (which takes the lock of {@link Outbound} inside, and never waits for the
     * network): of two loops that flush, the second one has the later data of a partition.
     */
    private void sendData() {
        if (heldData.getDataCount() > 0) {
            Push push = heldData.build();
            heldData = Push.newBuilder();
            heldBytes = 0;
            send(message().setPush(push));
        }
    }

    /** Sends the watermarks that were held back and that no data has overtaken, after the data that they are about. */
    void sendWatermarks() {
        synchronized (lock) {
            sendData();
            watermarksAnnounced = false;
            sendAll(promptWatermarks);
            sendAll(heldWatermarks);
        }
    }

    private void sendAll(Map<Integer, Mark> watermarks) {
        if (!watermarks.isEmpty()) {
            Marks marks = Marks.newBuilder().addAllMarks(watermarks.values()).build();
            watermarks.clear();
            send(message().setMarks(marks));
        }
    }

    void ping(long imageIndex) {
        long now = nanoClock.getAsLong();
        consumersHeardNanos.values().removeIf(heard -> now - heard >= PROMPT_NANOS);
        send(message()
                .setPing(Ping.newBuilder()
                        .setImageIndex(imageIndex)
                        .setNearlyFull(listener.nearlyFull())
                        .setDiskPressure(listener.diskPressure())));
    }

    /** Ends the stream from this side. */
    void close(Status status) {
        end(status);
    }

    @Override
    public void onNext(FollowerMessage message) {
        heardNanos = nanoClock.getAsLong();
        try {
            receive(message);
        } catch (RuntimeException e) {
            LOG.warn("A follower violated the replication protocol; closing its stream.", e);
            end(Status.INVALID_ARGUMENT.withDescription(e.getMessage()));
        }
    }

    @Override
    public void onError(Throwable failure) {
        end(Status.fromThrowable(failure));
    }

    @Override
    public void onCompleted() {
        end(Status.CANCELLED.withDescription("the follower ended the stream"));
    }

    private void receive(FollowerMessage message) {
        PeerStream stream = id;
        if (stream == null) {
            if (!message.hasHello()) {
                throw new IllegalArgumentException("expected a hello, got " + message.getMessageCase());
            }
            events.hello().accept(this, message.getHello());
            return;
        }
        switch (message.getMessageCase()) {
            case FOLLOW ->
                listener.fromFollower(
                        stream,
                        new PartitionUid(message.getFollow().getSlot()),
                        PeerDecoder.follow(message.getFollow()));
            case ACKS -> {
                for (Ack ack : message.getAcks().getAcksList()) {
                    if (ack.getHasConsumers()) {
                        consumersHeardNanos.put(ack.getSlot(), heardNanos);
                    }
                    listener.fromFollower(stream, new PartitionUid(ack.getSlot()), PeerDecoder.ack(ack));
                }
            }
            case CREDIT -> listener.credit(stream, message.getCredit().getBytes());
            case UNFOLLOW ->
                listener.fromFollower(
                        stream,
                        new PartitionUid(message.getUnfollow().getSlot()),
                        PeerDecoder.unfollow(message.getUnfollow()));
            case ASK_ROWS ->
                listener.fromFollower(
                        stream,
                        new PartitionUid(message.getAskRows().getSlot()),
                        PeerDecoder.askRows(message.getAskRows()));
            case PING ->
                listener.disk(
                        stream,
                        message.getPing().getNearlyFull(),
                        message.getPing().getDiskPressure());
            case HELLO, MESSAGE_NOT_SET ->
                throw new IllegalArgumentException("unexpected message " + message.getMessageCase());
        }
    }

    private void inOrder(io.thalweg.proto.v1.LeaderMessage.Builder message) {
        sendWatermarks();
        send(message);
    }

    private void send(io.thalweg.proto.v1.LeaderMessage.Builder message) {
        outbound.send(message.build());
    }

    private void end(Status status) {
        if (over.compareAndSet(false, true)) {
            outbound.close(status);
            events.ended().ended(this, status);
        }
    }

    private static io.thalweg.proto.v1.LeaderMessage.Builder message() {
        return io.thalweg.proto.v1.LeaderMessage.newBuilder();
    }
}
