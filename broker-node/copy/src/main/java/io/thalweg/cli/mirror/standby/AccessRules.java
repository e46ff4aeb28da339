package io.thalweg.cli.mirror.standby;

import io.thalweg.cli.copy.AccessSync;
import io.thalweg.cli.copy.RetryNotes;
import java.util.Set;
import java.util.function.Consumer;

/**
 * What a mirror does with users, tokens, ACLs and quotas.
 *
 * @param copiesOnce whether to copy them before the records
 * @param follows whether to keep them like the source's
 * @param keptUsers the users of the target that a follower leaves unchanged
 * @param replaces whether a follower may start although the target's access is unrelated to the source's
 */
public record AccessRules(boolean copiesOnce, boolean follows, Set<String> keptUsers, boolean replaces) {

    /** The follower does nothing unless these rules {@link #follows follow} the source. */
    public AccessFollower follow(
            AccessSync sync, MirrorTally tally, boolean continuous, RetryNotes retries, Consumer<String> notes) {
        var follower = new AccessFollower(
                round -> {
                    sync.sync(keptUsers, round);
                    tally.accessFollowed();
                },
                retries,
                notes);
        if (follows) {
            sync.check();
            // Not before the target has accepted the topics, which it does not if the clusters are swapped.
            tally.onStart(
                    () -> follower.start(replaces ? AccessSync.Round.THOROUGH : AccessSync.Round.FIRST, continuous));
        }
        return follower;
    }
}
