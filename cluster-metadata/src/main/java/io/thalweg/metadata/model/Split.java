package io.thalweg.metadata.model;

import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A growth to a multiple of the partition count. Each added partition is a child, and takes over keys from one parent.
 *
 * @param fences for each parent, the offset below which it has records of the moved keys, or {@link #UNSET}
 * @param gapped the offsets of a child begin at its fence, so the offsets of a key keep increasing
 * @param copied a restore or a mirror sets the fences and writes the gaps, instead of the leaders
 */
public record Split(int formerCount, int count, List<Long> fences, boolean gapped, boolean copied) {

    /** The parent still accepts the moved keys, and its children accept nothing. */
    public static final long UNSET = -1;

    public Split {
        Require.atLeast(formerCount, 1, "former count");
        Require.that(count > formerCount && count % formerCount == 0, "a split multiplies the partition count");
        Require.that(fences.size() == formerCount, "each parent has one fence");
        fences.forEach(fence -> Require.atLeast(fence, UNSET, "fence"));
        fences = List.copyOf(fences);
    }

    /** A split whose fences the leaders have yet to set. */
    public static Split begun(int formerCount, int count, boolean gapped) {
        return new Split(formerCount, count, Collections.nCopies(formerCount, UNSET), gapped, false);
    }

    public int parentOf(int child) {
        return child % formerCount;
    }

    public List<Integer> childrenOf(int parent) {
        return parent >= formerCount
                ? List.of()
                : IntStream.range(1, count / formerCount)
                        .mapToObj(step -> parent + step * formerCount)
                        .toList();
    }

    /** The fence between a parent and its children, given either. */
    public long fenceOf(int partition) {
        return fences.get(parentOf(partition));
    }

    public boolean isFenced() {
        return !fences.contains(UNSET);
    }

    public Split withFences(List<Long> next) {
        return new Split(formerCount, count, next, gapped, copied);
    }
}
