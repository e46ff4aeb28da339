package io.thalweg.broker.share.coordinator;

import io.thalweg.broker.share.ShareWrite;

/**
 * The stored state of a group in one partition, without its pages.
 *
 * @param leaderEpoch the highest leader epoch of the partition that has taken the state over
 * @param sequence the owner's last write
 * @param readPosition {@link #NO_POSITION} before the first write
 */
record StateHead(
        long stateEpoch,
        long ownerEpoch,
        long leaderEpoch,
        long sequence,
        long readPosition,
        long startOffset,
        long unfinished) {
    static final long NO_POSITION = -1;

    /** A state without an owner and without unfinished records. */
    static StateHead at(long stateEpoch, long leaderEpoch, long position) {
        return new StateHead(stateEpoch, stateEpoch, leaderEpoch, 0, position, position, 0);
    }

    boolean hasPosition() {
        return readPosition != NO_POSITION;
    }

    /** Whether the owner has this leader epoch and has written the state, or has a later epoch. */
    boolean isWrittenSince(long epoch) {
        return leaderEpoch > epoch || (leaderEpoch == epoch && sequence > 0);
    }

    StateHead takenOver(long newOwnerEpoch, long newLeaderEpoch) {
        return new StateHead(stateEpoch, newOwnerEpoch, newLeaderEpoch, 0, readPosition, startOffset, unfinished);
    }

    /** The same records in a new state epoch, without an owner. */
    StateHead fenced(long newStateEpoch) {
        return new StateHead(newStateEpoch, newStateEpoch, leaderEpoch, 0, readPosition, startOffset, unfinished);
    }

    StateHead after(ShareWrite write) {
        return new StateHead(
                stateEpoch,
                ownerEpoch,
                leaderEpoch,
                write.sequence(),
                write.readPosition(),
                write.startOffset(),
                write.unfinished());
    }

    boolean isChangedBy(ShareWrite write) {
        return readPosition != write.readPosition()
                || startOffset != write.startOffset()
                || unfinished != write.unfinished()
                || !write.pages().isEmpty();
    }
}
