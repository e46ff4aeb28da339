package io.thalweg.broker.replication;

import io.thalweg.broker.replication.view.PartitionView;
import io.thalweg.codec.retry.Backoff;

/**
 * For how long too few holders have followed this leader, although enough of them live. Such a leader commits nothing,
 * and all that the metadata knows of it is well: the others cannot reach it, and only it can tell.
 */
final class Loneliness {
    private static final long NEVER = Long.MAX_VALUE;
    /**
     * Each surrender without a commit in between doubles the patience: leadership must not go round.
     */
    private static final Backoff PATIENCE_FACTOR = new Backoff(1, 32);

    private final ReplicaContext context;
    private final FollowerSet followers;
    private long sinceMillis = NEVER;

    Loneliness(ReplicaContext context, FollowerSet followers) {
        this.context = context;
        this.followers = followers;
    }

    /** Looks who follows; to be called on every tick. True once it has lasted too long. */
    boolean tooLong() {
        PartitionView view = context.view();
        if (view.inSync() < view.minIsr() || followers.following() >= view.minIsr()) {
            sinceMillis = NEVER;
            return false;
        }
        sinceMillis = Math.min(sinceMillis, context.nowMillis());
        long patience = context.settings().replicaLagMaxMillis() * PATIENCE_FACTOR.delay(context.surrenders());
        return context.nowMillis() - sinceMillis > patience;
    }
}
