package io.thalweg.broker.rpc.transaction.peer;

import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.peer.PeerChannels;
import io.thalweg.broker.rpc.peer.PeerSettings;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.broker.runtime.link.TransactionCoordinators;
import io.thalweg.broker.runtime.link.TransactionParticipants;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.TransactionError;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Sends enlistments and markers to the leader of their partition: by a method call if that is this broker, and
 * otherwise on one stream for each broker. No request waits for a timer or another thread. A call fails when its stream
 * breaks, when its receiver is fenced or has restarted, or after {@link PendingCalls#TIMEOUT_SECONDS}. Thread-safe.
 */
public final class TransactionRouter implements TransactionCoordinators, TransactionParticipants, AutoCloseable {
    /** How often {@link #expire} is to be called. */
    public static final long EXPIRY_INTERVAL_MILLIS = 250;

    private final BrokerId self;
    private final ImageView view;
    private final Supplier<CompletableFuture<ClusterImage>> freshImages;
    private final LocalTransactions local;
    private final PeerChannels channels;
    private final LongSupplier nanoClock;
    private final PendingCalls localCalls = new PendingCalls();
    private final Map<BrokerId, TransactionStream> streams = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /** @param freshImages returns an image with every metadata change that was committed before the call */
    public TransactionRouter(
            BrokerId self,
            ImageView view,
            Supplier<CompletableFuture<ClusterImage>> freshImages,
            LocalTransactions local,
            PeerChannels channels,
            LongSupplier nanoClock) {
        this.self = self;
        this.view = view;
        this.freshImages = freshImages;
        this.local = local;
        this.channels = channels;
        this.nanoClock = nanoClock;
    }

    @Override
    public void enlist(Enlistment enlistment, Consumer<EnlistResponse> responses) {
        ClusterImage image = view.image();
        Topic coordinators = image.topic(GroupCoordinators.TOPIC);
        EnlistCall call = new EnlistCall(enlistment, responses);
        if (coordinators == null) {
            call.fail("does not exist yet");
        } else if (enlistment.shard() < 0
                || enlistment.shard() >= coordinators.partitions().size()) {
            responses.accept(new EnlistResponse.Refused(
                    TransactionError.UNKNOWN_PRODUCER, "No coordinator has issued this transaction number."));
        } else {
            send(image, new PartitionId(coordinators.id(), enlistment.shard()), call);
        }
    }

    @Override
    public CompletableFuture<Boolean> writeMarker(PartitionId participant, TransactionMarker marker) {
        ClusterImage image = view.image();
        if (image.topic(participant.topic()) == null) {
            return isDeleted(image, participant);
        }
        MarkerCall call = new MarkerCall(participant, marker, new CompletableFuture<>());
        send(image, participant, call);
        return call.decided();
    }

    /**
     * A topic that this broker's image lacks may be newer than the image. The participant's topic was created before it
     * joined the transaction, so an image that is requested later lacks it only if it was deleted.
     */
    private CompletableFuture<Boolean> isDeleted(ClusterImage image, PartitionId participant) {
        if (image.tombstone(participant.topic()) != null) {
            return CompletableFuture.completedFuture(true);
        }
        return freshImages
                .get()
                .handle((fresh, problem) -> problem == null && fresh.topic(participant.topic()) == null)
                .completeOnTimeout(false, PendingCalls.TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private void send(ClusterImage image, PartitionId receiver, PeerCall call) {
        Partition partition = image.partition(receiver);
        BrokerId leaderId = partition == null ? null : partition.leader();
        Broker leader = leaderId == null ? null : image.broker(leaderId);
        Endpoint endpoint = leader == null ? null : leader.listener(PeerSettings.LISTENER);
        if (self.equals(leaderId)) {
            localCalls.add(call, nanoClock.getAsLong()).ifPresent(number -> call.runOn(local));
        } else if (leader == null || endpoint == null || closed) {
            call.fail("currently has no leader");
        } else {
            stream(image, leader, endpoint).send(call);
        }
        if (closed) {
            close();
        }
    }

    private TransactionStream stream(ClusterImage image, Broker leader, Endpoint endpoint) {
        TransactionStream open = streams.get(leader.id());
        if (open != null && !open.isClosed()) {
            return open;
        }
        return streams.compute(
                leader.id(),
                (id, known) -> known != null && !known.isClosed()
                        ? known
                        : new TransactionStream(
                                leader.identity(), channels.open(endpoint), image.clusterId(), nanoClock));
    }

    /** Fails the calls to brokers that have been fenced or have restarted, so that they go to the new leaders. */
    public void onImage(ClusterImage image) {
        for (TransactionStream stream : List.copyOf(streams.values())) {
            Broker broker = image.broker(stream.peer().id());
            if (broker == null || !broker.active() || !broker.identity().equals(stream.peer())) {
                stream.close("has left the cluster");
                streams.remove(stream.peer().id(), stream);
            }
        }
    }

    /** Fails the calls that have timed out. */
    public void expire() {
        long now = nanoClock.getAsLong();
        localCalls.expire(now);
        streams.values().forEach(stream -> stream.expire(now));
    }

    @Override
    public void close() {
        closed = true;
        localCalls.failAll("is shutting down");
        streams.values().forEach(stream -> stream.close("is not reachable, because this broker is shutting down"));
    }
}
