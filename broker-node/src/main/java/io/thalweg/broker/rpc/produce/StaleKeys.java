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
 * Where candidates disagree, the default of the writer's library decides, or else the lowest count. Thread-safe.
 */
final class StaleKeys {
    /** A wrong hash places that many different keys correctly at most once in 2^40 times. */
    static final int PROOF_KEYS = 40;

    private static final int NO_COUNT = 0;

    private final Topic topic;
    private final int partition;
    private volatile Set<DefaultHash> candidates;

    /** For each candidate, the hashes of the latest keys, as long as it places them here by the present count. */
    @GuardedBy("this")
    private final Map<DefaultHash, Set<Long>> streaks = new EnumMap<>(DefaultHash.class);

    /** @param logged different keys of the partition's log */
    StaleKeys(Topic topic, int partition, Collection<byte[]> logged) {
        this.topic = topic;
        this.partition = partition;
        Map<DefaultHash, Long> fits = new EnumMap<>(DefaultHash.class);
        for (DefaultHash hash : DefaultHash.values()) {
            fits.put(
                    hash,
                    logged.stream()
                            .filter(key -> countOf(topic, partition, hash.of(key)) != NO_COUNT)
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
                count = Math.min(count, countOf(topic, partition, hash.of(key)));
            }
            if (count != NO_COUNT && hash == usual) {
                return count;
            }
            lowest = count == NO_COUNT ? lowest : Math.min(lowest, count);
        }
        return lowest;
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
