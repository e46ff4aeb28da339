package io.thalweg.metadata.command;

import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.LeaderEpoch;
import java.util.List;
import java.util.Map;

/** A change of a topic's {@link io.thalweg.metadata.model.TopicGrowth}. The topic keeps its version. */
public sealed interface GrowthChange {

    /** Marks the topic as keyed, or withdraws that mark so that a scan can decide. */
    record Mark(boolean keyed) implements GrowthChange {}

    /** Sets fences of parents that the proposer leads. Each item is decided separately, and the first fence stays. */
    record Fence(BrokerIdentity proposer, List<FenceProposal> items) implements GrowthChange {
        public Fence {
            items = List.copyOf(items);
        }
    }

    /** The fence of a parent, in the split from {@code formerCount} partitions. */
    record FenceProposal(int parent, LeaderEpoch leaderEpoch, int formerCount, long offset) {}

    /**
     * Raises the offsets to which a cleaning of the ancestor has absorbed its descendants.
     *
     * @param seenIndex of the image at the start of the cleaning; a descendant with a later recovery is left out
     * @param offsets by descendant
     */
    record Absorb(
            BrokerIdentity proposer, int ancestor, LeaderEpoch leaderEpoch, long seenIndex, Map<Integer, Long> offsets)
            implements GrowthChange {
        public Absorb {
            offsets = Map.copyOf(offsets);
        }
    }
}
