package io.thalweg.metadata.quorum;

/**
 * Decides what a voter does while no majority has decided whether its image is right. Not thread-safe.
 *
 * <p>A wrong image does harm only on the leader, and reaches a voter through the snapshot that it starts with. A voter
 * is <em>established</em> once a majority has confirmed it, or once it has taken part in a working cluster for a while.
 * In a dispute, only a voter that is not established stands back, so that a returning voter cannot stop the cluster.
 */
public final class ImageStanding {

    /** At least ten seconds of checks. */
    static final int PATIENCE_CHECKS = 21;

    /** What the voter does until its next check. */
    public enum Action {
        CONTINUE,
        /** It follows, but does not lead. */
        STAND_BACK,
        HALT
    }

    private int undisputedChecks;
    private int checksAgainstLeader;
    private long lastIndex;

    /**
     * @param check any result but {@link DigestVote#OUTVOTED}
     * @param againstLeader whether a logged digest differs from this voter's, and no majority has rejected it. It is
     *     the only sign of a wrong image while the other voters' peer ports are unreachable
     */
    public Action after(ImageCheck check, boolean againstLeader) {
        long index = check.own().imageIndex();
        if (check.vote() == DigestVote.CONFIRMED) {
            undisputedChecks = PATIENCE_CHECKS;
        } else if (check.vote() == DigestVote.UNKNOWN && index > lastIndex && !isEstablished()) {
            undisputedChecks++;
        }
        lastIndex = index;
        checksAgainstLeader = againstLeader ? checksAgainstLeader + 1 : 0;
        if (checksAgainstLeader >= PATIENCE_CHECKS) {
            return Action.HALT;
        }
        boolean disputed = check.vote() == DigestVote.DISPUTED && !isEstablished();
        return disputed || againstLeader ? Action.STAND_BACK : Action.CONTINUE;
    }

    private boolean isEstablished() {
        return undisputedChecks >= PATIENCE_CHECKS;
    }
}
