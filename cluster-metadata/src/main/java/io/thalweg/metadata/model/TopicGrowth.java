package io.thalweg.metadata.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How the keys of a topic have moved between its partitions. Partitions are named by their index.
 *
 * @param markIndex log index of the last change of the mark, 0 for none
 * @param grownIndex log index of the last growth of any kind at feature level 7, 0 for none
 * @param splits oldest first
 * @param absorbed the ancestor has no record that the descendant supersedes below this offset
 */
public record TopicGrowth(KeyMark mark, long markIndex, long grownIndex, List<Split> splits, Map<Kin, Long> absorbed) {

    public static final TopicGrowth NONE = new TopicGrowth(KeyMark.UNKNOWN, 0, 0, List.of(), Map.of());

    /** An absorbed offset: the ancestor has no record of the descendant's keys left. */
    public static final long ALL = Long.MAX_VALUE;

    /** A partition, and one that has taken over keys from it, directly or not. */
    public record Kin(int ancestor, int descendant) implements Comparable<Kin> {
        private static final Comparator<Kin> ORDER =
                Comparator.comparingInt(Kin::ancestor).thenComparingInt(Kin::descendant);

        @Override
        public int compareTo(Kin other) {
            return ORDER.compare(this, other);
        }
    }

    public TopicGrowth {
        splits = List.copyOf(splits);
        Require.that(inOrder(splits), "splits do not overlap");
        absorbed = absorbed.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(absorbed));
    }

    /** Whether each split begins at or above the count of the one before. */
    public static boolean inOrder(List<Split> splits) {
        for (int at = 1; at < splits.size(); at++) {
            if (splits.get(at).formerCount() < splits.get(at - 1).count()) {
                return false;
            }
        }
        return true;
    }

    /** The split that added the partition, or null if it is no child. */
    public @Nullable Split originOf(int partition) {
        for (int at = 0; at < splits.size(); at++) {
            Split split = splits.get(at);
            if (split.formerCount() <= partition && partition < split.count()) {
                return split;
            }
        }
        return null;
    }

    /** The parent first, then its parent. */
    public List<Integer> ancestorsOf(int partition) {
        List<Integer> ancestors = new ArrayList<>();
        int child = partition;
        for (Split origin = originOf(child); origin != null; origin = originOf(child)) {
            child = origin.parentOf(child);
            ancestors.add(child);
        }
        return ancestors;
    }

    /** The children from all splits, in ascending order. */
    public List<Integer> childrenOf(int parent) {
        return splits.stream()
                .flatMap(split -> split.childrenOf(parent).stream())
                .toList();
    }

    /** The children, and all their descendants. */
    public List<Integer> descendantsOf(int partition) {
        List<Integer> found = new ArrayList<>(childrenOf(partition));
        for (int at = 0; at < found.size(); at++) {
            found.addAll(childrenOf(found.get(at)));
        }
        return found;
    }

    public boolean isFenced() {
        return splits.stream().allMatch(Split::isFenced);
    }

    /** Whether the partition is a child that accepts no records yet. */
    public boolean isClosed(int partition) {
        Split origin = originOf(partition);
        return origin != null && origin.fenceOf(partition) == Split.UNSET;
    }

    /** The oldest split in which the partition's leader has yet to set its fence, or null. */
    public @Nullable Split unfencedSplitOf(int parent) {
        for (int at = 0; at < splits.size(); at++) {
            Split split = splits.get(at);
            if (!split.copied() && parent < split.formerCount() && split.fenceOf(parent) == Split.UNSET) {
                return split;
            }
        }
        return null;
    }

    /** The offset up to which the partition's leader begins the log with a gap, or 0. */
    public long gapOf(int partition) {
        Split origin = originOf(partition);
        return origin != null && origin.gapped() && !origin.copied() ? Math.max(0, origin.fenceOf(partition)) : 0;
    }

    /** The offset below which all ancestors have absorbed the partition; {@link #ALL} if it has none. */
    public long absorbedTo(int partition) {
        return ancestorsOf(partition).stream()
                .mapToLong(ancestor -> absorbed.getOrDefault(new Kin(ancestor, partition), 0L))
                .reduce(ALL, Math::min);
    }

    public TopicGrowth marked(KeyMark next, long index) {
        return new TopicGrowth(next, index, grownIndex, splits, absorbed);
    }

    public TopicGrowth grownAt(long index) {
        return new TopicGrowth(mark, markIndex, index, splits, absorbed);
    }

    public TopicGrowth withSplits(List<Split> next) {
        return new TopicGrowth(mark, markIndex, grownIndex, next, absorbed);
    }

    public TopicGrowth withAbsorbed(Map<Kin, Long> next) {
        return new TopicGrowth(mark, markIndex, grownIndex, splits, next);
    }

    /**
     * After a recovery that has cut a partition's log at {@code end}. Later offsets may be assigned again, and the log
     * may lack its last cleanings.
     */
    public TopicGrowth recovered(int partition, long end) {
        long limit = Math.max(end, gapOf(partition));
        List<Split> lowered = new ArrayList<>();
        for (Split split : splits) {
            List<Long> fences = new ArrayList<>(split.fences());
            if (partition < fences.size()) {
                fences.set(partition, Math.min(fences.get(partition), limit));
            }
            lowered.add(split.withFences(fences));
        }
        Map<Kin, Long> kept = new TreeMap<>(absorbed);
        kept.keySet().removeIf(kin -> kin.ancestor() == partition);
        kept.replaceAll((kin, to) -> kin.descendant() == partition && to != ALL ? Math.min(to, end) : to);
        return new TopicGrowth(mark, markIndex, grownIndex, lowered, kept);
    }
}
