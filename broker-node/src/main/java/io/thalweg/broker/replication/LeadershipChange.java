package io.thalweg.broker.replication;

import io.thalweg.broker.replication.view.PartitionView;
import io.thalweg.broker.replication.view.ReplicaStatus;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Holder;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What a leader wants changed in the metadata: its holder set, and the leadership itself when it drains, when another
 * replica is preferred, or when too few holders follow it.
 */
final class LeadershipChange {
    private final ReplicaContext context;
    private final FollowerSet followers;
    private final HolderProposals proposals;
    private final HandOff handOff;
    private final SuccessorLink link;
    private final Loneliness loneliness;
    /** Whom to ask next for a link, where there is a choice. */
    private int nextSuccessor;

    LeadershipChange(ReplicaContext context, FollowerSet followers, HolderProposals proposals, HandOff handOff) {
        this.context = context;
        this.followers = followers;
        this.proposals = proposals;
        this.handOff = handOff;
        this.link = new SuccessorLink(context);
        this.loneliness = new Loneliness(context, followers);
    }

    /** Proposes a better holder set, or begins to hand off when this broker drains. */
    void review() {
        if (!proposals.idle() || handOff.underWay()) {
            return;
        }
        PartitionView view = context.view();
        HolderChange wanted = new HolderChange(view, context.identity().broker(), followers::joinable, followers::lags);
        List<Holder> set = wanted.nothingToChange() ? view.holders() : wanted.wanted();
        if (!sameEntries(set, view.holders())) {
            proposals.propose(set);
        } else if (draining()) {
            handOffToBest();
        }
    }

    private static boolean sameEntries(List<Holder> set, List<Holder> other) {
        return set.equals(other) || new HashSet<>(set).equals(new HashSet<>(other));
    }

    /** Begins a hand-off to the live holder that has most, if there is one. */
    void handOffToBest() {
        Holder target = bestTarget();
        if (target != null && handOff.mayBegin() && proposals.idle()) {
            handOff.begin(target);
        }
    }

    /** As {@link #review}, if some follower is not in the set: cheap enough for every acknowledgement. */
    void reviewIfJoinable() {
        if (proposals.idle() && followers.anyOutside(context.view())) {
            review();
        }
    }

    /**
     * Begins a hand-off to one of these brokers that is a live holder. Unless this broker drains, it has time to see
     * first whether it could follow that one, and tries the others one by one.
     */
    void handOffToOneOf(List<BrokerId> brokers) {
        List<Holder> fit =
                brokers.stream().map(this::successor).filter(Objects::nonNull).toList();
        if (fit.isEmpty()) {
            return;
        }
        if (draining()) {
            handOff.begin(fit.get(0));
        } else {
            askNext(fit, false);
        }
    }

    private void askNext(List<Holder> successors, boolean surrender) {
        if (!link.waits()) {
            link.ask(successors.get(nextSuccessor % successors.size()).broker(), surrender);
            nextSuccessor += successors.size() > 1 ? 1 : 0;
        }
    }

    /** There is a stream on which this broker could follow that one. */
    void onReached(BrokerId broker) {
        Holder holder = link.answers(broker) ? successor(broker) : null;
        if (holder == null) {
            return;
        }
        if (link.surrenders()) {
            context.surrender();
            handOff.beginAtOnce(holder);
        } else {
            handOff.begin(holder);
        }
    }

    /** The holder entry of a broker to which a hand-off may begin now, or null. */
    private @Nullable Holder successor(BrokerId broker) {
        if (!handOff.mayBegin() || !proposals.idle()) {
            return null;
        }
        for (Holder holder : context.view().holders()) {
            if (holder.broker().equals(broker) && eligible(holder)) {
                return holder;
            }
        }
        return null;
    }

    /**
     * After too long with too few followers, looks for a holder that this broker could follow, one after the other.
     * Where it reaches nobody it goes on leading: no other leader would be better off.
     */
    void surrenderIfLonely() {
        if (!loneliness.tooLong() || link.waits() || !handOff.mayBegin()) {
            return;
        }
        List<Holder> others =
                context.view().holders().stream().filter(this::eligible).toList();
        if (!others.isEmpty()) {
            askNext(others, true);
        }
    }

    /** Proposes the hand-off that is under way once the target has enough. */
    void handOffIfReady() {
        Holder target = handOff.target();
        if (target != null) {
            handOff.reached(context.log().highWatermark(), followers.endOf(target));
        }
    }

    /** Whether the image has another electable holder. */
    boolean otherCouldLead() {
        for (Holder holder : context.view().holders()) {
            if (!holder.broker().equals(context.identity().broker())
                    && context.view().electable(holder)) {
                return true;
            }
        }
        return false;
    }

    private boolean draining() {
        ReplicaStatus own = context.view().status(context.identity().broker());
        return own != null && own.draining();
    }

    private @Nullable Holder bestTarget() {
        Holder best = null;
        for (Holder holder : context.view().holders()) {
            if (eligible(holder) && (best == null || followers.endOf(holder) > followers.endOf(best))) {
                best = holder;
            }
        }
        return best;
    }

    private boolean eligible(Holder holder) {
        ReplicaStatus status = context.view().status(holder.broker());
        return !holder.broker().equals(context.identity().broker())
                && context.view().electable(holder)
                && status != null
                && !status.draining()
                && status.rank() == 0
                && followers.hasSpace(holder);
    }
}
