package io.thalweg.broker.runtime.share;

import io.thalweg.broker.runtime.access.LoadPending;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.ShareSettings;
import io.thalweg.broker.share.ShareState;
import io.thalweg.codec.retry.Backoff;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.TierSource;
import io.thalweg.metadata.model.Topic;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Takes a state over from its coordinator, and finds where the group starts if it has not read the partition. Retries
 * while the coordinator is unavailable, for as long as a request waits. Used only on the share thread.
 */
final class StateLoad {
    private static final Backoff RETRY_MILLIS = new Backoff(20, 500);

    private final LeaderContext context;
    private final ShareKey key;
    private final Runnable changed;
    private final long giveUpAtMillis;

    /** The first reliable positions. A group that starts at the end misses nothing that arrives during the load. */
    private @Nullable PartitionPositions firstPositions;

    private @Nullable ShareState state;
    private OptionalLong startOffset = OptionalLong.empty();
    private @Nullable ShareException failure;
    private boolean busy;
    private long retryAtMillis = Long.MIN_VALUE;
    private final Backoff.Series retryMillis = RETRY_MILLIS.series();

    /** The stored state, and its read position or else the offset at which the group would start. */
    record Loaded(ShareState state, long startOffset) {}

    StateLoad(LeaderContext context, ShareKey key, Runnable changed) {
        this.context = context;
        this.key = key;
        this.changed = changed;
        this.giveUpAtMillis = context.millis() + ShareRequest.TIMEOUT_MILLIS;
    }

    /**
     * Returns the result, or null if there is none yet.
     *
     * @throws ShareException if the state cannot be loaded
     */
    @Nullable
    Loaded step(PartitionPositions positions) {
        if (failure != null && (!isTemporary(failure) || context.millis() >= giveUpAtMillis)) {
            throw failure;
        }
        if (firstPositions == null && positions.epochCommitted()) {
            firstPositions = positions;
        }
        ShareState taken = state;
        if (startOffset.isEmpty() && !busy && context.millis() >= retryAtMillis) {
            if (taken == null) {
                takeOver(positions);
            } else {
                findStart(taken.settings(), positions);
            }
        }
        return taken == null || startOffset.isEmpty() ? null : new Loaded(taken, startOffset.getAsLong());
    }

    long deadlineMillis() {
        return busy ? Long.MAX_VALUE : retryAtMillis;
    }

    private void takeOver(PartitionPositions positions) {
        if (context.awaitsLease(positions)) {
            retryAtMillis = context.millis() + LeaderContext.LEASE_CHECK_MILLIS;
            return;
        }
        if (!positions.leased()) {
            throw Refusals.noLease();
        }
        requireRestored(context.ports.image().get());
        busy = true;
        context.call(
                () -> context.ports.states().takeOver(key, positions.leaderEpoch()),
                taken -> {
                    state = taken;
                    startOffset = taken.readPosition();
                    succeeded();
                },
                this::failed);
    }

    private void requireRestored(ClusterImage image) {
        Topic topic = image.topic(key.partition().topic());
        if (topic != null && topic.config().retentionMillis() == TierSource.RESTORING_RETENTION_MILLIS) {
            throw new ShareException(
                    ShareError.LIMIT_REACHED,
                    "Queue " + key.group() + " waits for the restore of this topic. If it was interrupted, run it"
                            + " again, or change the topic's retention.ms.");
        }
    }

    private void findStart(ShareSettings settings, PartitionPositions positions) {
        long age = settings.startAgeMillis();
        PartitionPositions first = firstPositions;
        if (age == ShareSettings.EARLIEST) {
            startOffset = OptionalLong.of(positions.earliest());
        } else if (first == null) {
            retryLater(notEstablished());
        } else if (age == ShareSettings.LATEST) {
            startOffset = OptionalLong.of(settings.readCommitted() ? first.lastStableOffset() : first.highWatermark());
        } else {
            long sinceMillis = Math.max(0, context.now().wallMillis() - age);
            busy = true;
            context.read(
                    () -> LoadPending.check(context.ports.partitions().offsetForTime(key.partition(), sinceMillis)),
                    this::found,
                    this::failed);
        }
    }

    private void found(Outcome<Long> outcome) {
        outcome.dispatch(
                offset -> {
                    startOffset = OptionalLong.of(offset);
                    succeeded();
                },
                refusal -> failed(
                        refusal instanceof Refusal.ByTier tier
                                ? new ShareException(ShareError.COORDINATOR_UNAVAILABLE, tier.message())
                                : notEstablished()));
    }

    private void succeeded() {
        busy = false;
        failure = null;
        changed.run();
    }

    private void failed(ShareException cause) {
        busy = false;
        retryLater(cause);
        changed.run();
    }

    private void retryLater(ShareException cause) {
        failure = cause;
        retryAtMillis = context.millis() + retryMillis.next();
    }

    private static boolean isTemporary(ShareException failure) {
        return failure.error() == ShareError.COORDINATOR_UNAVAILABLE || failure.error() == ShareError.NOT_COORDINATOR;
    }

    private static ShareException notEstablished() {
        return new ShareException(
                ShareError.COORDINATOR_UNAVAILABLE,
                "The partition's new leader is waiting for its replicas, so the group cannot start yet. Retry the"
                        + " request.");
    }
}
