package io.thalweg.broker.replication;

import io.thalweg.broker.replication.message.LeaderMessage;

/**
 * What a replica must have before it counts in a leader's epoch, for a commit or for joining the holders.
 *
 * @param end the minimum log end: everything that the leader inherited, and its EpochStart if it wrote one
 * @param byAdoption whether the epoch has no EpochStart, so that the replica must have adopted it instead
 */
record EpochBeginning(long end, boolean byAdoption) {
    /** The start offset of a {@link LeaderMessage.Matched}. */
    long startOffset() {
        return byAdoption ? end : LeaderMessage.Matched.NO_ADOPTION;
    }
}
