package io.thalweg.broker.runtime.link;

import io.thalweg.broker.replication.message.FollowerMessage;
import io.thalweg.broker.replication.message.LeaderMessage;
import io.thalweg.broker.replication.message.PeerStream;
import io.thalweg.metadata.model.PartitionUid;

/** What arrives on the replication streams. Called from network threads, in order per stream; never blocks. */
public interface PeerListener {
    /** A stream that this broker dialled is ready. */
    void leaderConnected(PeerStream stream);

    /** A follower dialled; it grants credit before anything can be sent to it. */
    void followerConnected(PeerStream stream);

    /** A stream, dialled by either side, is gone. Nothing arrives on it afterwards. */
    void disconnected(PeerStream stream);

    /** On a stream that a follower dialled. */
    void fromFollower(PeerStream stream, PartitionUid partition, FollowerMessage message);

    /**
     * On a stream that this broker dialled. The checksum of every batch was checked.
     *
     * @param bytes bytes of batches in the message, to be given back by {@link PeerLinks#release}
     * @param release to be run exactly once, when the batches are stored or dropped. Their memory is then reused, so
     *     code that keeps a batch uses {@link io.thalweg.broker.record.RecordBatch#onHeap}
     */
    void fromLeader(PeerStream stream, PartitionUid partition, LeaderMessage message, long bytes, Runnable release);

    /** The broker at the other end reports how full its disk is; about twice a second. */
    default void disk(PeerStream stream, boolean nearlyFull, boolean pressure) {}

    /** Whether this broker's disk is {@linkplain DiskSpace#underPressure under pressure}. */
    default boolean diskPressure() {
        return false;
    }

    /** Whether this broker's disk is nearly full, for the brokers at the other ends. */
    default boolean nearlyFull() {
        return false;
    }

    /** Whether consumers read from this broker's follower replica, so that it needs high watermarks promptly. */
    default boolean hasConsumers(PartitionUid partition) {
        return false;
    }

    /** The follower of this stream takes so many bytes more. */
    void credit(PeerStream stream, long bytes);
}
