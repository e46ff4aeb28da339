package io.thalweg.metadata.controller;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Degradation;
import io.thalweg.metadata.model.Degradation.Cause;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits automatic demotions to a minority of the brokers, and stops them if the symptom moves with the load. At the
 * limit, a sick broker can only replace a degraded one. Pure; confined to one thread.
 */
final class DemotionLimit {

    /** The detail of a cleared mark. It is in the image, so the next metadata leader does not start over. */
    private static final String MOVED = "the delays moved to another broker; further demotions for them are suspended";

    private static final long MOVED_WITHIN_MILLIS = 120_000;
    private static final int SUSPENDED_PROBATIONS = 20;
    private static final long PROPOSAL_MILLIS = 10_000;

    private final Supervision settings;
    private final Map<BrokerId, Proposal> proposals = new HashMap<>();

    private record Proposal(long plannedIndex, long untilMillis) {}

    DemotionLimit(Supervision settings) {
        this.settings = settings;
    }

    /** Counts a demotion from its proposal on, because a commit can take seconds. */
    void onProposed(Command.DegradeBroker command, long nowMillis) {
        if (command.cause().automatic()) {
            proposals.put(command.broker(), new Proposal(command.plannedIndex(), nowMillis + PROPOSAL_MILLIS));
        }
    }

    boolean hasRoomFor(ClusterImage image, Broker sick, long nowMillis) {
        proposals.values().removeIf(each -> nowMillis >= each.untilMillis() && image.index() > each.plannedIndex());
        long demoted = image.brokers().stream()
                .filter(other -> !other.id().equals(sick.id()))
                .filter(other -> other.degradation().cause().automatic() || isProposed(other))
                .count();
        return demoted < Math.max(1, (image.brokers().size() - 1) / 2);
    }

    private boolean isProposed(Broker broker) {
        Proposal proposal = proposals.get(broker.id());
        return proposal != null && broker.degradation().index() <= proposal.plannedIndex();
    }

    /** Returns the change that restores a degraded broker, to make room for one with the given cause. */
    static Outliers.Finding replacement(ClusterImage image, Degradation replaced, Cause cause) {
        boolean moved =
                followsLoad(cause) && followsLoad(replaced.cause()) && ageMillis(image, replaced) < MOVED_WITHIN_MILLIS;
        return new Outliers.Finding(Cause.NONE, moved ? MOVED : "another broker must be demoted instead");
    }

    /**
     * One move is allowed, because the first demotion may have chosen the wrong end of a link. After that, only the
     * broker that the symptom moved to can be demoted again.
     */
    boolean isSuspended(ClusterImage image, Broker sick, Cause cause) {
        return followsLoad(cause)
                && image.brokers().stream()
                        .map(Broker::degradation)
                        .filter(mark -> mark.detail().equals(MOVED) && ageMillis(image, mark) < suspensionMillis(mark))
                        .anyMatch(mark -> sick.degradation().index() <= mark.index());
    }

    private long suspensionMillis(Degradation mark) {
        return Math.min(Degradation.RELAPSE_MILLIS, SUSPENDED_PROBATIONS * settings.probationMillis(mark));
    }

    private static long ageMillis(ClusterImage image, Degradation mark) {
        return image.counters().timeMillis() - mark.timeMillis();
    }

    private static boolean followsLoad(Cause cause) {
        return cause == Cause.UNRESPONSIVE || cause == Cause.SLOW_NETWORK;
    }
}
