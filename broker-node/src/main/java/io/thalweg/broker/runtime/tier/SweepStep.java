package io.thalweg.broker.runtime.tier;

import io.thalweg.broker.tier.TierGarbage;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierRoot;

/**
 * The input of one bounded, blocking step of a sweep.
 *
 * @param safe an image that the newest catalog covers; only this one decides what is garbage
 * @param kept the image of the oldest catalog, whose segments stay
 * @param current the broker's newest image
 */
record SweepStep(TierGarbage garbage, ClusterImage safe, ClusterImage kept, ClusterImage current, long nowMillis) {
    TierRoot keptRoot(PartitionUid uid) {
        Partition partition = kept.partition(uid);
        return partition == null ? TierRoot.NONE : partition.tier();
    }
}
