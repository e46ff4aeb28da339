package io.thalweg.metadata.image;

import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.TopicGrowth;

/** The part of a topic's hash that its growth adds, which is nothing below feature level 7. */
final class GrowthHash {

    private GrowthHash() {}

    static void add(EntityHash hash, TopicGrowth growth) {
        if (growth.equals(TopicGrowth.NONE)) {
            return;
        }
        hash.add(growth.mark().name()).add(growth.markIndex()).add(growth.grownIndex());
        for (Split split : growth.splits()) {
            hash.add(split.formerCount()).add(split.count());
            hash.add(split.gapped() ? 1 : 0).add(split.copied() ? 1 : 0);
            split.fences().forEach(fence -> hash.add(fence));
        }
        growth.absorbed()
                .forEach((kin, offset) ->
                        hash.add(kin.ancestor()).add(kin.descendant()).add(offset));
    }
}
