package io.thalweg.client.api.admin;

import java.util.List;

/**
 * A growth that keeps the order of each key. Each added partition takes over keys from one parent. A reader without a
 * group keeps that order if it reads the parent up to its fence first.
 *
 * @param formerCount the number of partitions before, which are the parents
 * @param count the number of partitions after
 * @param fences for each parent, the offset below which it has records of the moved keys; -1 until that is known
 * @param gapped the offsets of an added partition begin at its parent's fence
 * @param copied a restore or a mirror sets the fences
 */
public record TopicSplit(int formerCount, int count, List<Long> fences, boolean gapped, boolean copied) {
    public TopicSplit {
        fences = List.copyOf(fences);
    }

    /** Returns the parent of an added partition. */
    public int parentOf(int child) {
        return child % formerCount;
    }

    /** Returns the fence in the parent of an added partition. */
    public long fenceOf(int child) {
        return fences.get(parentOf(child));
    }
}
