package io.thalweg.cli.record;

import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.consumer.ConsumerRecord;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Where printing begins in each partition. A log that has not come to the position yet is read from its end, and what
 * it gets before the position is held back. Not thread-safe.
 */
final class Beginning {
    private final Position from;
    private final Map<TopicPartition, Long> offsets = new HashMap<>();
    private final Set<TopicPartition> ahead = new HashSet<>();
    private final Set<TopicPartition> deleted = new HashSet<>();

    /** @param listed where the position is in each partition */
    Beginning(Position from, Map<TopicPartition, ListedOffset> listed) {
        this.from = from;
        listed.forEach(this::place);
    }

    private void place(TopicPartition partition, ListedOffset listed) {
        long wanted = from instanceof Position.AtOffset exact ? exact.offset() : listed.offset();
        offsets.put(partition, Math.max(listed.logStart(), Math.min(wanted, listed.highWatermark())));
        boolean noneSoLate = from instanceof Position.AtTime && listed.timestamp() < 0;
        if (wanted > listed.highWatermark() || noneSoLate) {
            ahead.add(partition);
        } else if (wanted < listed.logStart() && listed.logStart() > 1) {
            deleted.add(partition);
        }
    }

    /** Offset to read from, for every partition. */
    Map<TopicPartition, Long> offsets() {
        return offsets;
    }

    /** Whether the record is at the position or behind it. */
    boolean reached(ConsumerRecord<byte[], byte[]> record) {
        if (ahead.isEmpty() || !ahead.contains(record.topicPartition())) {
            return true;
        }
        boolean there = from instanceof Position.AtOffset exact
                ? record.offset() >= exact.offset()
                : from instanceof Position.AtTime at
                        && record.timestamp() >= at.time().toEpochMilli();
        if (there) {
            ahead.remove(record.topicPartition());
        }
        return there;
    }

    /**
     * What the user may not expect, or null.
     *
     * @param waits printing goes on when the end is reached
     */
    @Nullable
    String note(boolean waits) {
        if (from instanceof Position.AtOffset exact && !ahead.isEmpty()) {
            TopicPartition first = first(ahead);
            return "offset " + exact.offset() + " is beyond the end of partition " + first.partition() + ", which is "
                    + offsets.get(first) + more(ahead)
                    + (waits ? "; waiting for that offset" : "; no records are printed from it");
        }
        if (!ahead.isEmpty() && ahead.size() == offsets.size()) {
            return "no record has that timestamp or a later one" + (waits ? "; waiting for one" : "");
        }
        if (!deleted.isEmpty()) {
            TopicPartition first = first(deleted);
            return "partition " + first.partition() + " starts at offset " + offsets.get(first) + more(deleted)
                    + "; earlier records were deleted";
        }
        return null;
    }

    private static TopicPartition first(Set<TopicPartition> partitions) {
        return Collections.min(partitions, Comparator.comparingInt(TopicPartition::partition));
    }

    private static String more(Set<TopicPartition> partitions) {
        return partitions.size() == 1 ? "" : " (likewise in " + (partitions.size() - 1) + " more)";
    }
}
