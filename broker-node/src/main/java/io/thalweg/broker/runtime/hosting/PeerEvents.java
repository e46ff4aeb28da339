package io.thalweg.broker.runtime.hosting;

import io.thalweg.broker.producer.ProducerRows;
import io.thalweg.broker.replication.message.FollowerMessage;
import io.thalweg.broker.replication.message.Lane;
import io.thalweg.broker.replication.message.LeaderMessage;
import io.thalweg.broker.replication.message.PeerStream;
import io.thalweg.broker.replication.message.ResetCause;
import io.thalweg.broker.runtime.link.PeerLinks;
import io.thalweg.broker.runtime.link.PeerListener;
import io.thalweg.broker.runtime.loop.LoopGroup;
import io.thalweg.broker.runtime.loop.LoopTask;
import io.thalweg.broker.runtime.loop.PartitionLoop;
import io.thalweg.broker.runtime.loop.Turn;
import io.thalweg.broker.runtime.loop.TurnMember;
import io.thalweg.broker.runtime.partition.HostedPartition;
import io.thalweg.broker.runtime.partition.PartitionEnvironment;
import io.thalweg.broker.runtime.sending.FollowerSenders;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionUid;

/** Takes what arrives on the replication streams to the loops of the partitions that it concerns. */
final class PeerEvents implements PeerListener {
    private final HostedPartitions hosted;
    private final LoopGroup loops;
    private final FollowerSenders senders;
    private final PeerLinks peers;
    private final PartitionEnvironment environment;
    private final BulkIntake intake;

    PeerEvents(HostedPartitions hosted, LoopGroup loops, PartitionEnvironment environment) {
        this.hosted = hosted;
        this.loops = loops;
        this.senders = environment.senders();
        this.peers = environment.peers();
        this.environment = environment;
        this.intake = new BulkIntake(senders::lastAppendMillis);
    }

    @Override
    public void disk(PeerStream stream, boolean nearlyFull, boolean pressure) {
        environment.peerDisks().told(stream.peer(), nearlyFull, pressure);
    }

    @Override
    public boolean diskPressure() {
        return environment.disk().underPressure();
    }

    @Override
    public boolean nearlyFull() {
        return environment.disk().nearlyFull();
    }

    @Override
    public boolean hasConsumers(PartitionUid uid) {
        HostedPartition partition = hosted.get(uid);
        return partition != null && partition.demand().isActive();
    }

    /** Each partition that asks for the stream causes a call, so a pass for each call would take quadratic time. */
    @Override
    public void leaderConnected(PeerStream stream) {
        for (PartitionLoop loop : loops.all()) {
            loop.postUnlessWaiting(
                    stream, turn -> hosted.of(loop).forEach(each -> each.onLeaderConnected(turn, stream)));
        }
    }

    @Override
    public void followerConnected(PeerStream stream) {
        senders.open(stream);
    }

    @Override
    public void disconnected(PeerStream stream) {
        senders.close(stream);
        for (PartitionLoop loop : loops.all()) {
            loop.post(turn -> hosted.of(loop).forEach(each -> each.onDisconnected(turn, stream)));
        }
    }

    @Override
    public void fromFollower(PeerStream stream, PartitionUid uid, FollowerMessage message) {
        HostedPartition partition = hosted.get(uid);
        if (partition != null) {
            partition.loop().post(turn -> partition.onFollowerMessage(turn, stream, message));
        } else if (message instanceof FollowerMessage.Follow) {
            peers.send(stream, uid, notHosted(message));
            peers.flush();
        }
    }

    @Override
    public void fromLeader(PeerStream stream, PartitionUid uid, LeaderMessage message, long bytes, Runnable release) {
        HostedPartition partition = hosted.get(uid);
        if (partition == null) {
            peers.release(stream, bytes);
            release.run();
            return;
        }
        boolean bulk = stream.lane() == Lane.BULK;
        boolean catchesUp = !bulk && isCommitted(message);
        LoopTask deliver = turn -> {
            if (bytes > 0) {
                turn.atEnd(release);
            } else {
                release.run();
            }
            partition.onLeaderMessage(turn, stream, message, catchesUp ? 0 : bytes);
        };
        PartitionLoop loop = partition.loop();
        if (bulk) {
            intake.offer(bytes, synced -> loop.post(new Message(thenSync(deliver, loop, synced), bytes, true)));
        } else if (catchesUp) {
            // Small replicas are copied on the hot lane. The late credit keeps their leader from outrunning the disk.
            BulkIntake.Done credit = (sequence, written, now) -> peers.release(stream, bytes);
            loop.post(new Message(thenSync(deliver, loop, credit), bytes, false));
        } else {
            intake.onHot(bytes);
            loop.post(new Message(deliver, bytes, false));
        }
    }

    private static boolean isCommitted(LeaderMessage message) {
        return message instanceof LeaderMessage.Data data
                && !data.batches().isEmpty()
                && data.batches().get(0).baseOffset() < data.highWatermark();
    }

    private static LoopTask thenSync(LoopTask task, PartitionLoop loop, BulkIntake.Done synced) {
        return turn -> {
            task.run(turn);
            SyncWaiter waiter = new SyncWaiter(synced, turn.monotonicMillis());
            turn.atEnd(turn.changes().isEmpty() ? () -> waiter.onSynced(turn, 0) : () -> loop.awaitSync(waiter, true));
        };
    }

    private record Message(LoopTask task, long bytes, boolean bulk) implements LoopTask {
        @Override
        public void run(Turn turn) {
            task.run(turn);
        }
    }

    /** It is not added to the loop, and so hears only of the sync. */
    private record SyncWaiter(BulkIntake.Done done, long writtenMillis) implements TurnMember {
        @Override
        public void onSynced(Turn turn, long sequence) {
            done.at(sequence, writtenMillis, turn.monotonicMillis());
        }

        @Override
        public void afterWrite(Turn turn) {}

        @Override
        public Next onTick(Turn turn) {
            return Next.LATER;
        }
    }

    @Override
    public void credit(PeerStream stream, long bytes) {
        if (senders.granted(stream, bytes)) {
            loops.of(stream).post(turn -> turn.atEnd(() -> senders.pump(stream, turn)));
        }
    }

    /** The partition is not here, or not yet: an epoch above our image's index is from our future. */
    private LeaderMessage notHosted(FollowerMessage message) {
        ClusterImage image = hosted.image();
        long wanted = message.leaderEpoch().value();
        boolean future = image == null || wanted > image.index();
        return future
                ? new LeaderMessage.Reset(
                        message.leaderEpoch(), ResetCause.WAIT_FOR_IMAGE, wanted, 0, null, ProducerRows.NONE)
                : LeaderMessage.Reset.of(message.leaderEpoch(), ResetCause.NOT_LEADER);
    }
}
