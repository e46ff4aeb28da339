package io.thalweg.metadata.consensus;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Degradation;
import io.thalweg.metadata.model.VoterPeer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the voter to which a sick leader transfers its leadership. Pure.
 *
 * @param followers the other voters that have responded recently
 * @param voters the number of all voters, including the leader
 */
record Successors(List<Follower> followers, int voters) {

    /** A voter, and the last index that it has flushed. */
    record Follower(VoterPeer peer, long matchIndex) {}

    /** The last index that a majority has flushed without the leader, or -1. */
    long majorityIndex() {
        return followers.stream()
                .map(Follower::matchIndex)
                .sorted(Comparator.reverseOrder())
                .skip(voters / 2)
                .findFirst()
                .orElse(-1L);
    }

    /** Any member of the faster majority is better than a leader that cannot flush, but a healthy broker is best. */
    Optional<VoterPeer> ofSlowLeader(ClusterImage image) {
        return healthy(image, majorityIndex())
                .or(() -> followers.stream()
                        .max(Comparator.comparingLong(Follower::matchIndex))
                        .map(Follower::peer));
    }

    /** Empty if the leader's broker is not degraded, or if no voter would do better. */
    Optional<VoterPeer> ofDegradedLeader(ClusterImage image, BrokerId leader, long commitIndex) {
        Broker broker = image.broker(leader);
        if (broker == null || !broker.degraded()) {
            return Optional.empty();
        }
        Degradation.Cause cause = broker.degradation().cause();
        boolean sickDisk = cause == Degradation.Cause.SLOW_DISK || cause == Degradation.Cause.STALLED_DISK;
        // If every majority needs the sick disk, the election would be slow, and commits no faster afterwards.
        return sickDisk && majorityIndex() < commitIndex ? Optional.empty() : healthy(image, commitIndex);
    }

    private Optional<VoterPeer> healthy(ClusterImage image, long minIndex) {
        return followers.stream()
                .filter(follower -> follower.matchIndex() >= minIndex && isHealthy(image, follower.peer()))
                .max(Comparator.comparingLong(Follower::matchIndex))
                .map(Follower::peer);
    }

    private static boolean isHealthy(ClusterImage image, VoterPeer peer) {
        Broker broker = image.broker(new BrokerId(peer.brokerId()));
        return broker != null && broker.active() && !broker.degraded() && !broker.stopping();
    }
}
