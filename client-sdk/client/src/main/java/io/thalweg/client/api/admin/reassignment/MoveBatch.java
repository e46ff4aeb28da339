package io.thalweg.client.api.admin.reassignment;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A set of reassignments that are submitted together.
 *
 * @param moves at most {@link #MOST_MOVES} moves, each for a different partition. A move with a non-empty {@code from}
 *     starts only if the partition has those replicas
 * @param mostMoving the maximum number of concurrent reassignments in the cluster, or 0 to let the cluster move as many
 *     partitions of each leader together as the disks allow
 * @param throttle the bytes per second that each broker sends to new replicas: at least 65536, or 0 for unlimited. It
 *     also applies to reassignments in progress. If null, these moves are not throttled, and other moves keep their
 *     throttle
 * @param dryRun whether to validate the moves without starting them
 */
public record MoveBatch(
        List<PartitionMove> moves, int mostMoving, @Nullable Long throttle, boolean dryRun) {

    /** The maximum number of moves in a batch. */
    public static final int MOST_MOVES = 1_000;

    /** Copies the list. Throws {@code IllegalArgumentException} if {@code mostMoving} is negative. */
    public MoveBatch {
        moves = List.copyOf(moves);
        if (mostMoving < 0) {
            throw new IllegalArgumentException(
                    "the number of concurrent moves must not be negative, but is " + mostMoving);
        }
    }
}
