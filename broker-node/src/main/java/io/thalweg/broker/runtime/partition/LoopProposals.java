package io.thalweg.broker.runtime.partition;

import io.thalweg.broker.replication.action.ProposalOutcome;
import io.thalweg.broker.runtime.link.MetadataLink;
import io.thalweg.broker.runtime.loop.Turn;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.GrowthChange;
import io.thalweg.metadata.command.GrowthChange.FenceProposal;
import io.thalweg.metadata.command.HandOffProposal;
import io.thalweg.metadata.command.HolderProposal;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.command.TrimProposal;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.undo.UndoTerms;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What the partitions of one loop propose. The proposals of a turn travel in one command, one for each
 * kind, so that a broker that leaves or comes back costs the metadata a few commands and not one per partition. Only
 * for the loop; outcomes arrive on any thread.
 */
public final class LoopProposals {
    private static final int MAX_ITEMS = 1_000;

    /** Said on the way to the apply, not by it: the command may still take effect. */
    private static final Set<RejectionReason> NOT_BY_APPLY = EnumSet.of(
            RejectionReason.NOT_METADATA_LEADER,
            RejectionReason.NO_METADATA_QUORUM,
            RejectionReason.TIMED_OUT,
            RejectionReason.OVERLOADED,
            RejectionReason.BROKER_NOT_READY,
            RejectionReason.INTERNAL);

    private final MetadataLink metadata;
    private final Collected<HolderProposal> holders = new Collected<>(Command.ProposeHolders::new);
    private final Collected<HandOffProposal> handOffs = new Collected<>(Command.HandOff::new);
    private final Collected<TrimProposal> trims = new Collected<>(Command.TrimPartitions::new);

    private final Map<TopicId, Collected<FenceProposal>> fences = new HashMap<>();

    public LoopProposals(MetadataLink metadata) {
        this.metadata = metadata;
    }

    /** Proposes at the end of the turn. */
    void holders(Turn turn, BrokerIdentity proposer, HolderProposal item, Consumer<ProposalOutcome> onOutcome) {
        holders.add(turn, proposer, item, onOutcome);
    }

    /** Proposes at the end of the turn. */
    void handOff(Turn turn, BrokerIdentity proposer, HandOffProposal item, Consumer<ProposalOutcome> onOutcome) {
        handOffs.add(turn, proposer, item, onOutcome);
    }

    /** Proposes at the end of the turn. */
    void trim(Turn turn, BrokerIdentity proposer, TrimProposal item, Consumer<ProposalOutcome> onOutcome) {
        trims.add(turn, proposer, item, onOutcome);
    }

    /** Proposes at the end of the turn. The image shows the outcome. */
    void fence(Turn turn, BrokerIdentity proposer, TopicId topic, FenceProposal item) {
        if (fences.isEmpty()) {
            turn.atEnd(fences::clear);
        }
        fences.computeIfAbsent(
                        topic,
                        _ -> new Collected<FenceProposal>(
                                (self, items) -> new Command.ChangeGrowth(topic, new GrowthChange.Fence(self, items))))
                .add(turn, proposer, item, _ -> {});
    }

    /** Proposes at once, because a command can create only one undo entry. */
    void undoableTrim(
            BrokerIdentity proposer, TrimProposal item, UndoTerms terms, Consumer<ProposalOutcome> onOutcome) {
        var trim = new Command.TrimPartitions(proposer, List.of(item));
        propose(new Command.Undoable(terms, trim), true, List.of(onOutcome));
    }

    void fault(BrokerIdentity broker, PartitionUid partition, long handledFault, String cause) {
        metadata.propose(new Command.ReportFault(broker, partition, handledFault, cause));
    }

    /** Items of one turn and who waits for their outcomes. */
    private final class Collected<T> {
        private final BiFunction<BrokerIdentity, List<T>, Command> command;
        private final List<T> items = new ArrayList<>();
        private final List<Consumer<ProposalOutcome>> waiting = new ArrayList<>();

        Collected(BiFunction<BrokerIdentity, List<T>, Command> command) {
            this.command = command;
        }

        void add(Turn turn, BrokerIdentity proposer, T item, Consumer<ProposalOutcome> onOutcome) {
            if (items.isEmpty()) {
                turn.atEnd(() -> flush(proposer));
            }
            items.add(item);
            waiting.add(onOutcome);
            if (items.size() >= MAX_ITEMS) {
                flush(proposer);
            }
        }

        private void flush(BrokerIdentity proposer) {
            if (items.isEmpty()) {
                return;
            }
            Command proposed = command.apply(proposer, List.copyOf(items));
            List<Consumer<ProposalOutcome>> listeners = List.copyOf(waiting);
            items.clear();
            waiting.clear();
            propose(proposed, proposed instanceof Command.TrimPartitions, listeners);
        }
    }

    private void propose(Command proposed, boolean isTrim, List<Consumer<ProposalOutcome>> listeners) {
        metadata.propose(proposed, false, MetadataLink.USUAL_TIMEOUT_MILLIS).whenComplete((result, failure) -> {
            // A client takes the rejection of a trim as definite. Replicas take their outcomes from the image.
            boolean inDoubt = result != null && result.duplicated() && isTrim;
            for (int i = 0; i < listeners.size(); i++) {
                ProposalOutcome outcome = outcome(result == null ? null : result.reply(), i);
                listeners
                        .get(i)
                        .accept(inDoubt && outcome == ProposalOutcome.REJECTED ? ProposalOutcome.UNKNOWN : outcome);
            }
        });
    }

    private static ProposalOutcome outcome(@Nullable CommandReply reply, int item) {
        if (reply instanceof CommandReply.Accepted accepted) {
            return accepted.items().get(item).accepted() ? ProposalOutcome.ACCEPTED : ProposalOutcome.REJECTED;
        }
        boolean byApply = reply instanceof CommandReply.Rejected rejected && !NOT_BY_APPLY.contains(rejected.reason());
        return byApply ? ProposalOutcome.REJECTED : ProposalOutcome.UNKNOWN;
    }
}
