package io.thalweg.broker.rpc.produce;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.thalweg.broker.keys.DefaultHash;
import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.Topic;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Infers the partition count of a batch whose writer states none, for one parent. The candidates are the hashes that
 * fit the keys in its log. A batch that no candidate explains was placed by the application, and counts as current.
 * Where candidates disagree, the default of the writer's library decides, or else the lowest count. That is a
 * guess if the writer may use another hash, see {@link #mayBeCurrent}. Thread-safe.
 */
final class StaleKeys {
    /** A wrong hash places that many different keys correctly at most once in 2^40 times. */
    static final int PROOF_KEYS = 40;

    private static final int NO_COUNT = 0;

    private final Topic topic;
    private final int partition;
    private final List<Integer> unsplitCounts;
    private volatile Set<DefaultHash> candidates;

    /** For each candidate, the hashes of the latest keys, as long as it places them here by the present count. */
    @GuardedBy("this")
    private final Map<DefaultHash, Set<Long>> streaks = new EnumMap<>(DefaultHash.class);

    /**
     * @param unsplitCounts the former counts, if the topic has lately grown without a split; the latest first
     * @param logged different keys of the partition's log
     */
    StaleKeys(Topic topic, int partition, List<Integer> unsplitCounts, Collection<byte[]> logged) {
        this.topic = topic;
        this.partition = partition;
        this.unsplitCounts = unsplitCounts;
        Map<DefaultHash, Long> fits = new EnumMap<>(DefaultHash.class);
        for (DefaultHash hash : DefaultHash.values()) {
            fits.put(
                    hash,
                    logged.stream()
                            .filter(key -> countOf(hash.of(key)) != NO_COUNT)
                            .count());
        }
        // Some records may have explicit partitions.
        long best = Collections.max(fits.values());
        fits.values().removeIf(fit -> fit < best || fit * 4 < logged.size() * 3L);
        this.candidates = Set.copyOf(fits.keySet());
    }

    /** The latest partition count by which a hash leads to the partition, or 0 if there is none. */
    static int countOf(Topic topic, int partition, long hash) {
        if (hash % topic.partitions().size() == partition) {
            return topic.partitions().size();
        }
        for (Split split : topic.growth().splits().reversed()) {
            if (hash % split.formerCount() == partition) {
                return split.formerCount();
            }
        }
        return NO_COUNT;
    }

    private int countOf(long hash) {
        int count = countOf(topic, partition, hash);
        for (int at = 0; count == NO_COUNT && at < unsplitCounts.size(); at++) {
            count = hash % unsplitCounts.get(at) == partition ? unsplitCounts.get(at) : NO_COUNT;
        }
        return count;
    }

    /** Whether the keys so far fit exactly one hash. */
    boolean isRecognized() {
        return candidates.size() == 1;
    }

    int countOf(List<byte[]> keys, @Nullable DefaultHash usual) {
        if (candidates.size() > 1) {
            learn(keys);
        }
        int present = topic.partitions().size();
        int lowest = present;
        for (DefaultHash hash : candidates) {
            int count = present;
            for (byte[] key : keys) {
                count = Math.min(count, countOf(hash.of(key)));
            }
            if (count != NO_COUNT && hash == usual) {
                return count;
            }
            if (hash == usual && !mayUseAnother(usual)) {
                return present;
            }
            lowest = count == NO_COUNT ? lowest : Math.min(lowest, count);
        }
        return lowest;
    }

    /**
     * Whether a writer with the present count could have sent the keys, so that only its metadata can tell. After a
     * growth without a split, the log does not even show whether keys are placed by a hash.
     */
    boolean mayBeCurrent(List<byte[]> keys, @Nullable DefaultHash usual) {
        return !unsplitCounts.isEmpty()
                || (usual != null && placesHere(usual, keys))
                || (mayUseAnother(usual) && candidates.stream().anyMatch(hash -> placesHere(hash, keys)));
    }

    /** In librdkafka, the hash is a setting. */
    private static boolean mayUseAnother(@Nullable DefaultHash usual) {
        return usual == null || usual == DefaultHash.CRC;
    }

    private boolean placesHere(DefaultHash hash, List<byte[]> keys) {
        return keys.stream().allMatch(key -> hash.of(key) % topic.partitions().size() == partition);
    }

    /** A log with few keys fits several hashes, and the log of a single partition fits all. */
    private synchronized void learn(List<byte[]> keys) {
        for (DefaultHash hash : candidates) {
            Set<Long> streak = streaks.computeIfAbsent(hash, _ -> new HashSet<>());
            for (byte[] key : keys) {
                long value = hash.of(key);
                if (value % topic.partitions().size() != partition) {
                    streak.clear();
                } else if (streak.add(value) && streak.size() >= PROOF_KEYS) {
                    candidates = EnumSet.of(hash);
                    return;
                }
            }
        }
    }
}
