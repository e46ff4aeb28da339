package io.thalweg.metadata.apply;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.GrowthChange;
import io.thalweg.metadata.command.ItemOutcome;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.image.ImageEdit;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.KeyMark;
import io.thalweg.metadata.model.LeaderEpoch;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicGrowth;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Stores marks, fences and absorbed offsets. An offset is valid only in the epoch of the leader that found it. */
record ChangeGrowthHandler(ImageEdit edit, Topic topic) {

    static CommandReply handle(ImageEdit edit, Command.ChangeGrowth command) {
        if (edit.counters().featureLevel() < FeatureLevel.KEY_ORDER) {
            return FinaliseFeaturesHandler.notFinalised("a growth in key order", FeatureLevel.KEY_ORDER);
        }
        Topic topic = edit.storedTopic(command.topic());
        if (topic == null) {
            return DeleteTopicHandler.notFound(command.topic());
        }
        var handler = new ChangeGrowthHandler(edit, topic);
        return switch (command.change()) {
            case GrowthChange.Mark(boolean keyed) -> handler.mark(keyed);
            case GrowthChange.Fence fence -> handler.fence(fence);
            case GrowthChange.Absorb absorb -> handler.absorb(absorb);
        };
    }

    private CommandReply mark(boolean keyed) {
        if (keyed != (topic.growth().mark() == KeyMark.KEYED)) {
            store(topic.growth().marked(keyed ? KeyMark.KEYED : KeyMark.UNKNOWN, edit.index()));
        }
        return CommandReply.done();
    }

    private CommandReply fence(GrowthChange.Fence change) {
        RejectionReason stale = Sender.problem(edit, change.proposer());
        if (stale != null) {
            return Sender.rejection(stale, change.proposer());
        }
        TopicGrowth growth = topic.growth();
        Map<Integer, List<Long>> fences = new HashMap<>();
        growth.splits().stream()
                .filter(split -> !split.copied())
                .forEach(split -> fences.put(split.formerCount(), new ArrayList<>(split.fences())));
        List<ItemOutcome> outcomes = new ArrayList<>();
        for (GrowthChange.FenceProposal item : change.items()) {
            List<Long> ofSplit = fences.getOrDefault(item.formerCount(), List.of());
            RejectionReason problem = item.parent() >= ofSplit.size() || item.offset() < 0
                    ? RejectionReason.INVALID_REQUEST
                    : claimProblem(change.proposer(), item.parent(), item.leaderEpoch());
            if (problem == null && ofSplit.get(item.parent()) == Split.UNSET) {
                // The records of an empty child end below its gap.
                ofSplit.set(item.parent(), Math.max(item.offset(), growth.gapOf(item.parent())));
            }
            outcomes.add(problem == null ? ItemOutcome.ACCEPTED : ItemOutcome.rejected(problem));
        }
        store(growth.withSplits(growth.splits().stream()
                .map(split -> split.withFences(fences.getOrDefault(split.formerCount(), split.fences())))
                .toList()));
        return CommandReply.items(outcomes);
    }

    private CommandReply absorb(GrowthChange.Absorb change) {
        RejectionReason problem = Sender.problem(edit, change.proposer());
        if (problem == null) {
            problem = claimProblem(change.proposer(), change.ancestor(), change.leaderEpoch());
        }
        if (problem != null) {
            return CommandReply.rejected(problem, "the proposer does not lead partition " + change.ancestor());
        }
        Map<TopicGrowth.Kin, Long> absorbed = new HashMap<>(topic.growth().absorbed());
        for (int descendant : topic.growth().descendantsOf(change.ancestor())) {
            long offset = change.offsets().getOrDefault(descendant, 0L);
            if (offset > 0 && partition(descendant).recoveryEpoch() <= change.seenIndex()) {
                absorbed.merge(new TopicGrowth.Kin(change.ancestor(), descendant), offset, Math::max);
            }
        }
        store(topic.growth().withAbsorbed(absorbed));
        return CommandReply.done();
    }

    private @Nullable RejectionReason claimProblem(BrokerIdentity proposer, int index, LeaderEpoch epoch) {
        if (index < 0 || index >= topic.partitions().size()) {
            return RejectionReason.INVALID_REQUEST;
        }
        Partition partition = partition(index);
        return LeaderClaim.problem(partition, proposer.id(), epoch, partition.version());
    }

    private Partition partition(int index) {
        return Objects.requireNonNull(edit.partition(topic.partitions().get(index)));
    }

    /** Replaces the growth of the topic, if it differs. */
    void store(TopicGrowth next) {
        if (!next.equals(topic.growth())) {
            GrowthRules.store(edit, topic, topic.with(next));
        }
    }
}
