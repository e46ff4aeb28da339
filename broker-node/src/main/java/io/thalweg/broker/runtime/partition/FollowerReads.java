package io.thalweg.broker.runtime.partition;

import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.NotCached;
import io.thalweg.broker.log.StorageFault;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.replication.message.Lane;
import io.thalweg.broker.replication.message.LeaderMessage;
import io.thalweg.broker.runtime.loop.PartitionLoop;
import io.thalweg.broker.runtime.loop.Turn;
import io.thalweg.broker.runtime.sending.FollowerSenders;
import io.thalweg.broker.runtime.sending.MoveThrottle;
import io.thalweg.broker.runtime.sending.SendGrant;
import io.thalweg.broker.runtime.sending.SendRequest;
import io.thalweg.broker.runtime.sending.SendingPartition;
import io.thalweg.broker.runtime.sending.ThrottledCopy;
import io.thalweg.broker.runtime.tail.TailSlice;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.Reassignment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the batches that a partition sends to its followers: on the partition's loop if they are in memory, else on the
 * reader of the follower's lane. The replica then decides whether the follower still wants them.
 */
final class FollowerReads implements SendingPartition {
    private final HostedPartition partition;
    private final PartitionEnvironment environment;
    private final PartitionResources resources;
    /** The new replicas of a move that are no holders yet. A published map never changes. */
    private volatile Map<BrokerId, ThrottledCopy> copies = Map.of();

    /** The replica's latest request for each follower. */
    private Map<BrokerId, SendRequest> latest = Map.of();
    /** The last read for each follower that met damage. The replica still waits for its result. */
    private Map<BrokerId, SendRequest> unreadable = Map.of();

    FollowerReads(HostedPartition partition, PartitionEnvironment environment, PartitionResources resources) {
        this.partition = partition;
        this.environment = environment;
        this.resources = resources;
    }

    /** Learns which followers are throttled. */
    void onImage(Turn turn, Partition now) {
        Map<BrokerId, ThrottledCopy> before = copies;
        Reassignment move = now.reassignment();
        copies = move == null ? Map.of() : copiesOf(now, move);
        before.forEach((follower, copy) -> {
            if (!copy.equals(copies.get(follower))) {
                copy.release(turn);
            }
        });
    }

    private Map<BrokerId, ThrottledCopy> copiesOf(Partition now, Reassignment move) {
        FollowerSenders senders = environment.senders();
        if (move.throttle() != 0) {
            senders.moves().rate(move.throttle());
        }
        Map<BrokerId, ThrottledCopy> next = new HashMap<>();
        for (BrokerId follower : move.adding()) {
            MoveThrottle throttle =
                    move.throttle() != 0 ? senders.moves() : senders.links().of(now.uid(), follower);
            if (now.holder(follower) == null) {
                ThrottledCopy copy = copies.get(follower);
                boolean unchanged = copy != null && copy.uses(throttle);
                next.put(follower, unchanged ? copy : new ThrottledCopy(throttle, partition.loop(), this::askForGrant));
            }
        }
        return next;
    }

    /** May be called from any thread. */
    Map<BrokerId, ThrottledCopy> copies() {
        return copies;
    }

    /** So many bytes were appended to the log. */
    void onWritten(Turn turn, long bytes) {
        if (bytes > 0 && !copies.isEmpty()) {
            copies.values().forEach(copy -> copy.onAppended(turn, bytes));
        }
    }

    /** A follower needs batches. */
    void request(Turn turn, SendRequest request) {
        if (!latest.containsKey(request.stream().peer())) {
            latest = new HashMap<>(latest);
        }
        latest.put(request.stream().peer(), request);
        ThrottledCopy copy = copies.get(request.stream().peer());
        if (copy == null) {
            askForGrant(turn, request);
        } else {
            copy.request(turn, request);
        }
    }

    private void askForGrant(Turn turn, SendRequest request) {
        if (!partition.isGone()) {
            environment.senders().request(this, request, isCommitted(request));
            turn.atEnd(() -> environment.senders().pump(request.stream(), turn));
        }
    }

    private boolean isCommitted(SendRequest request) {
        return request.fromOffset() < resources.published().positions().highWatermark();
    }

    @Override
    public int slot() {
        return partition.name().uid().value();
    }

    @Override
    public void send(Turn turn, SendGrant grant) {
        PartitionLoop loop = partition.loop();
        if (turn.loop() == loop.number()) {
            read(turn, grant);
        } else if (!loop.post(own -> read(own, grant))) {
            finish(grant, List.of());
        }
    }

    private void read(Turn turn, SendGrant grant) {
        SendRequest request = grant.request();
        long end = resources.logEnd();
        TailSlice recent = resources.recent(request.fromOffset(), end, grant.maxBytes());
        if (recent != null) {
            deliver(turn, grant, recent.batches(), end, true);
        } else if (request.fromOffset() >= end || partition.isGone()) {
            deliver(turn, grant, List.of(), end, true);
        } else {
            environment.readers().of(request.stream().lane()).execute(() -> readFromDisk(grant, end));
        }
    }

    private void readFromDisk(SendGrant grant, long end) {
        PartitionLoop loop = partition.loop();
        try {
            LogId log = resources.published().log();
            long from = grant.request().fromOffset();
            // Commits may be waiting for uncommitted batches, so these do not queue behind replays.
            LogSlice slice = !isCommitted(grant.request())
                    ? environment.store().read(log, from, end, grant.maxBytes())
                    : environment.store().readCached(log, from, end, grant.maxBytes(), ByteBuffer::allocate, false);
            List<ByteBuffer> pieces = slice.isEmpty() ? List.of() : List.of(slice.batches());
            loop.post(turn -> deliver(turn, grant, pieces, end, false));
        } catch (NotCached miss) {
            miss.awaitedBy(grant.request().stream());
            loop.post(turn -> abandon(turn, grant));
            miss.whenLoaded(() -> loop.post(turn -> askAgain(turn, grant.request())));
        } catch (LogDamage damage) {
            loop.post(turn -> {
                abandon(turn, grant);
                unreadable = unreadable.isEmpty() ? new HashMap<>() : unreadable;
                unreadable.put(grant.request().stream().peer(), grant.request());
                onLogStart(partition.replica().positions().logStart());
                partition.onDamage(turn, damage);
            });
        } catch (StorageFault fault) {
            throw fault;
        } catch (RuntimeException bug) {
            loop.post(turn -> {
                abandon(turn, grant);
                partition.fail(turn, bug);
            });
        }
    }

    /** An outdated request would replace the one for which the replica waits. */
    private void askAgain(Turn turn, SendRequest request) {
        if (request.equals(latest.get(request.stream().peer()))) {
            askForGrant(turn, request);
        }
    }

    /** Returns the credit of a failed or postponed read to the other partitions of the stream. */
    private void abandon(Turn turn, SendGrant grant) {
        finish(grant, List.of());
        turn.atEnd(() -> environment.senders().pump(grant.request().stream(), turn));
    }

    /**
     * Ends the failed reads that the log start has passed, so that their followers begin again there. A leader keeps
     * its damaged log while no other replica can lead.
     */
    void onLogStart(long logStart) {
        if (unreadable.isEmpty()) {
            return;
        }
        for (SendRequest request : List.copyOf(unreadable.values())) {
            if (request.fromOffset() < logStart) {
                unreadable.remove(request.stream().peer());
                partition.loop().post(turn -> partition.onBatchesRead(turn, request, List.of()));
            }
        }
    }

    private void deliver(Turn turn, SendGrant grant, List<ByteBuffer> pieces, long logEnd, boolean fromMemory) {
        List<RecordBatch> batches = new ArrayList<>();
        for (ByteBuffer piece : pieces) {
            RecordBatches.of(piece).forEach(batches::add);
        }
        boolean sent = partition.onBatchesRead(turn, grant.request(), batches).stream()
                .anyMatch(action -> action instanceof ReplicaAction.SendToFollower send
                        && send.message() instanceof LeaderMessage.Data);
        finish(grant, sent ? batches : List.of());
        ThrottledCopy copy = copies.get(grant.request().stream().peer());
        if (copy != null) {
            boolean toLogEnd = sent
                    && !batches.isEmpty()
                    && batches.get(batches.size() - 1).nextOffset() >= logEnd;
            copy.onSent(grant.request(), sent ? bytes(batches) : 0, toLogEnd);
        }
        environment.listener().read(fromMemory, bytes(batches));
        turn.atEnd(() -> environment.senders().pump(grant.request().stream(), turn));
    }

    /** The grant is used, whether or not something was sent. */
    private void finish(SendGrant grant, List<RecordBatch> sent) {
        SendRequest request = grant.request();
        long bytes = bytes(sent);
        long end = sent.isEmpty()
                ? request.fromOffset()
                : sent.get(sent.size() - 1).nextOffset();
        environment.senders().finish(grant, slot(), bytes, end);
        if (bytes > 0) {
            environment.listener().sentToFollower(request.stream().lane() == Lane.BULK, bytes);
        }
    }

    private static long bytes(List<RecordBatch> batches) {
        return batches.stream().mapToLong(RecordBatch::length).sum();
    }
}
