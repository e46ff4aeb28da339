package io.thalweg.broker.replication.view;

import io.thalweg.metadata.model.BrokerId;
import java.util.Map;

/**
 * What a replica knows about followers that serve consumers. Immutable.
 *
 * @param match on a follower that may serve: a positive number that changes whenever it is matched again. The log
 *     loses committed records between two equal numbers only at its start. Otherwise 0
 * @param followerStarts on a leader: the matched followers, and the log start that each reported in its Follow
 */
public record FollowerServing(long match, Map<BrokerId, Long> followerStarts) {
    public static final FollowerServing NONE = new FollowerServing(0, Map.of());

    public FollowerServing {
        followerStarts = Map.copyOf(followerStarts);
    }

    /** Whether the replica is a follower whose log may be served up to its high watermark. */
    public boolean serves() {
        return match > 0;
    }
}
