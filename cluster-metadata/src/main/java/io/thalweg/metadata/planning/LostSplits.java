package io.thalweg.metadata.planning;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.KeyMark;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Rebuilds the splits and fences that are newer than the image of a quorum recovery. A fence that is too high
 * only delays readers. A growth from 1 to 4 becomes two splits, as it may have been. The order of different factors is
 * a guess, about which the recovery's plan warns. Pure.
 *
 * @param beginnings see {@link QuorumRecovery.Survivor}
 */
record LostSplits(ClusterImage base, Map<PartitionUid, Long> beginnings) {

    /** The election of the parent lowers this fence to the end of the winning log. */
    private static final long LOG_END = Long.MAX_VALUE;

    /** The partitions of a topic whose logs show at least so many. The survivor may lack the last ones of a split. */
    int count(Topic known, int seen) {
        int former = known.partitions().size();
        int multiple = Math.ceilDiv(seen, former) * former;
        boolean keyed = known.growth().mark() == KeyMark.KEYED || known.config().keyIndex();
        return keyed && canSplit(known) && multiple <= TopicLimits.MAX_PARTITIONS ? multiple : seen;
    }

    /** Returns the topic with the splits from its former count, and with the fences that its children have passed. */
    Topic rebuild(Topic topic, int formerCount) {
        List<Split> splits = new ArrayList<>(topic.growth().splits());
        int count = topic.partitions().size();
        int from = canSplit(topic) && count % formerCount == 0 ? formerCount : count;
        for (int factor = 2; from < count; factor++) {
            for (; count / from % factor == 0; from *= factor) {
                splits.add(Split.begun(from, from * factor, topic.config().keyIndex()));
            }
        }
        splits.replaceAll(split -> fenced(topic, split));
        return topic.with(topic.growth().withSplits(splits));
    }

    /** A mirror or a restore declares the splits of its source again when it resumes. */
    private boolean canSplit(Topic topic) {
        TopicConfig config = topic.config();
        return base.counters().featureLevel() >= FeatureLevel.KEY_ORDER
                && !topic.hidden()
                && !config.isRestoring()
                && SkippedOffsets.obstacle(base) == null
                && (config.keyIndex()
                        || (config.keyOrder() && !config.cleanupPolicy().compacts()));
    }

    private Split fenced(Topic topic, Split split) {
        return split.withFences(IntStream.range(0, split.formerCount())
                .mapToObj(parent -> split.copied() || split.fenceOf(parent) != Split.UNSET
                        ? split.fenceOf(parent)
                        : fence(topic, split, parent))
                .toList());
    }

    /** Children with a gap begin at their fence. If none has begun, the parent's leader sets it. */
    private long fence(Topic topic, Split split, int parent) {
        return !split.gapped()
                ? LOG_END
                : split.childrenOf(parent).stream()
                        .map(child -> beginnings.get(topic.partitions().get(child)))
                        .filter(Objects::nonNull)
                        .min(Long::compare)
                        .orElse(Split.UNSET);
    }
}
