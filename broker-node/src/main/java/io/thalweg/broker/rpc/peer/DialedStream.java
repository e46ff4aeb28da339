package io.thalweg.broker.rpc.peer;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.replication.message.FollowerMessage;
import io.thalweg.broker.replication.message.Lane;
import io.thalweg.broker.replication.message.PeerStream;
import io.thalweg.broker.replication.sending.CreditWindow;
import io.thalweg.broker.runtime.link.PeerListener;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.proto.v1.Ack;
import io.thalweg.proto.v1.Credit;
import io.thalweg.proto.v1.Data;
import io.thalweg.proto.v1.Hello;
import io.thalweg.proto.v1.LeaderMessage;
import io.thalweg.proto.v1.Mark;
import io.thalweg.proto.v1.Ping;
import io.thalweg.proto.v1.ReplicaAcks;
import io.thalweg.proto.v1.Welcome;
import io.thalweg.stream.FrameArena;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The follower's side of a replication stream, which this broker opened to a leader, and its channel. Thread-safe. */
final class DialedStream implements StreamObserver<ReceivedMessage> {
    private static final Logger LOG = LoggerFactory.getLogger(DialedStream.class);

    private final BrokerId leader;
    private final long number;
    private final Lane lane;
    private final ManagedChannel channel;
    private final Supplier<@Nullable PeerTopology> topology;
    private final PeerListener listener;
    private final LongSupplier nanoClock;
    private final Events events;
    private final AtomicBoolean over = new AtomicBoolean();
    private final Object lock = new Object();
    // Guarded by lock.
    private final Map<Integer, Ack> heldAcks = new LinkedHashMap<>();
    private final CreditWindow credit;

    private volatile long heardNanos;
    private volatile @Nullable PeerStream id;
    private @Nullable Outbound<io.thalweg.proto.v1.FollowerMessage> outbound;

    /** Who hears of the stream's life. */
    record Events(Consumer<DialedStream> welcomed, StreamEnd<DialedStream> ended) {}

    DialedStream(
            PeerStream unwelcomed,
            ManagedChannel channel,
            long creditBytes,
            Supplier<@Nullable PeerTopology> topology,
            PeerListener listener,
            LongSupplier nanoClock,
            Events events) {
        this.leader = unwelcomed.peer();
        this.number = unwelcomed.number();
        this.lane = unwelcomed.lane();
        this.channel = channel;
        this.credit = new CreditWindow(creditBytes);
        this.topology = topology;
        this.listener = listener;
        this.nanoClock = nanoClock;
        this.events = events;
        this.heardNanos = nanoClock.getAsLong();
    }

    /** Begins the call and says hello. Before anything else, once. */
    void open(Hello hello, FrameArena arena) {
        outbound = new Outbound<>(ClientCalls.asyncBidiStreamingCall(
                channel.newCall(LeaderMessages.method(), CallOptions.DEFAULT.withOption(FrameArena.OPTION, arena)),
                this));
        send(message().setHello(hello));
    }

    BrokerId leader() {
        return leader;
    }

    Lane lane() {
        return lane;
    }

    /** What the stream is called; null before the leader's welcome. */
    @Nullable
    PeerStream id() {
        return id;
    }

    long heardNanos() {
        return heardNanos;
    }

    void send(PartitionUid partition, FollowerMessage message) {
        int slot = partition.value();
        message.dispatch(new FollowerMessage.Handler() {
            @Override
            public void follow(FollowerMessage.Follow follow) {
                flush();
                PeerTopology known = topology.get();
                PartitionId name = known == null ? null : known.partition(partition);
                if (name != null) {
                    send(message().setFollow(PeerEncoder.follow(slot, name, follow)));
                }
            }

            @Override
            public void ack(FollowerMessage.Ack ack) {
                Ack encoded = PeerEncoder.ack(slot, ack);
                if (listener.hasConsumers(partition)) {
                    encoded = encoded.toBuilder().setHasConsumers(true).build();
                }
                synchronized (lock) {
                    heldAcks.put(slot, encoded);
                }
            }

            @Override
            public void askRows(FollowerMessage.AskRows askRows) {
                flush();
                send(message().setAskRows(PeerEncoder.askRows(slot, askRows)));
            }

            @Override
            public void unfollow(FollowerMessage.Unfollow unfollow) {
                flush();
                send(message().setUnfollow(PeerEncoder.unfollow(slot, unfollow)));
            }
        });
    }

    /** Sends the acknowledgements that were held back. */
    void flush() {
        ReplicaAcks acks;
        synchronized (lock) {
            if (heldAcks.isEmpty()) {
                return;
            }
            acks = ReplicaAcks.newBuilder().addAllAcks(heldAcks.values()).build();
            heldAcks.clear();
        }
        send(message().setAcks(acks));
    }

    /** Bytes of batches that were received and neither stored nor dropped. */
    long heldBytes() {
        synchronized (lock) {
            return credit.held();
        }
    }

    /** Received batches were stored or dropped. */
    void release(long bytes) {
        long grant;
        synchronized (lock) {
            grant = credit.released(bytes);
        }
        grant(grant);
    }

    void ping(long imageIndex) {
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
    public void onNext(ReceivedMessage message) {
        heardNanos = nanoClock.getAsLong();
        try {
            receive(message);
        } catch (RuntimeException e) {
            LOG.warn("Broker {} violated the replication protocol as leader; closing its stream.", leader, e);
            end(Status.DATA_LOSS.withDescription(e.getMessage()));
        }
    }

    @Override
    public void onError(Throwable failure) {
        end(Status.fromThrowable(failure));
    }

    @Override
    public void onCompleted() {
        end(Status.UNAVAILABLE.withDescription("the leader ended the stream"));
    }

    private void receive(ReceivedMessage received) {
        LeaderMessage message = received.message();
        PeerStream stream = id;
        if (stream == null) {
            welcome(message);
            return;
        }
        switch (message.getMessageCase()) {
            case MATCHED -> deliver(stream, message.getMatched().getSlot(), PeerDecoder.matched(message.getMatched()));
            case DIVERGED ->
                deliver(stream, message.getDiverged().getSlot(), PeerDecoder.diverged(message.getDiverged()));
            case PUSH -> {
                for (int index = 0; index < received.batches().size(); index++) {
                    data(
                            stream,
                            message.getPush().getData(index),
                            received.batches().get(index),
                            received);
                }
            }
            case MARKS -> {
                for (Mark watermark : message.getMarks().getMarksList()) {
                    deliver(stream, watermark.getSlot(), PeerDecoder.watermark(watermark));
                }
            }
            case RESET -> deliver(stream, message.getReset().getSlot(), PeerDecoder.reset(message.getReset()));
            case TABLE -> deliver(stream, message.getTable().getSlot(), PeerDecoder.table(message.getTable()));
            case MOVE -> deliver(stream, message.getMove().getSlot(), PeerDecoder.move(message.getMove()));
            case PING ->
                listener.disk(
                        stream,
                        message.getPing().getNearlyFull(),
                        message.getPing().getDiskPressure());
            case WELCOME, MESSAGE_NOT_SET ->
                throw new IllegalArgumentException("unexpected message " + message.getMessageCase());
        }
    }

    private void welcome(LeaderMessage message) {
        if (!message.hasWelcome()) {
            throw new IllegalArgumentException("expected a welcome, got " + message.getMessageCase());
        }
        Welcome welcome = message.getWelcome();
        id = new PeerStream(leader, new BrokerEpoch(welcome.getBrokerEpoch()), number, lane);
        events.welcomed().accept(this);
        long grant;
        synchronized (lock) {
            grant = credit.open();
        }
        grant(grant);
    }

    private void data(PeerStream stream, Data data, ByteBuffer batches, ReceivedMessage received) {
        PartitionUid partition = new PartitionUid(data.getSlot());
        long bytes = batches.remaining();
        synchronized (lock) {
            credit.received(bytes);
        }
        PeerTopology known = topology.get();
        BatchSeed seed = known == null ? null : known.seed(partition);
        if (seed == null) {
            release(bytes);
        } else {
            var decoded = PeerDecoder.data(data, batches, seed);
            listener.fromLeader(stream, partition, decoded, bytes, received.retain());
        }
    }

    private void deliver(PeerStream stream, int slot, io.thalweg.broker.replication.message.LeaderMessage message) {
        listener.fromLeader(stream, new PartitionUid(slot), message, 0, () -> {});
    }

    private void grant(long bytes) {
        if (bytes > 0) {
            send(message().setCredit(Credit.newBuilder().setBytes(bytes)));
        }
    }

    private void send(io.thalweg.proto.v1.FollowerMessage.Builder message) {
        Outbound<io.thalweg.proto.v1.FollowerMessage> open = outbound;
        if (open != null) {
            open.send(message.build());
        }
    }

    private void end(Status status) {
        if (over.compareAndSet(false, true)) {
            Outbound<io.thalweg.proto.v1.FollowerMessage> open = outbound;
            if (open != null) {
                open.close(status);
            }
            channel.shutdownNow();
            events.ended().ended(this, status);
        }
    }

    private static io.thalweg.proto.v1.FollowerMessage.Builder message() {
        return io.thalweg.proto.v1.FollowerMessage.newBuilder();
    }
}
