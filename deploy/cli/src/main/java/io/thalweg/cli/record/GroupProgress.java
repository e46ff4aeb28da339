package io.thalweg.cli.record;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.Backlog;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.Consumer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * How far a group has come in some partitions.
 *
 * @param start where the group starts in a partition without a committed offset
 * @param backlogs asks the leaders for the records that follow some positions
 */
record GroupProgress(
        List<TopicPartition> partitions,
        Position start,
        Function<Map<TopicPartition, Position>, Map<TopicPartition, Backlog>> backlogs) {

    /**
     * The group's position in each partition. It is the high watermark if no record is left: nobody commits past
     * control records or deleted records. Likewise, it is the last stable offset if no record is left below that.
     */
    Map<TopicPartition, Long> positions(Consumer<?, ?> member) {
        Map<TopicPartition, Position> asked = new HashMap<>();
        partitions.forEach(partition -> asked.put(partition, start));
        member.committed(partitions)
                .forEach((partition, commit) -> asked.put(partition, Position.offset(commit.offset())));
        Map<TopicPartition, Long> positions = new HashMap<>();
        Map<TopicPartition, Backlog> found = backlogs.apply(asked);
        Map<TopicPartition, Position> behind = new HashMap<>();
        found.forEach((partition, backlog) -> {
            if (asked.get(partition) instanceof Position.AtOffset at
                    && at.offset() < backlog.listed().logStart()) {
                positions.put(partition, at.offset()); // Only a fetch tells an expiry from a trim.
            } else if (backlog.records() == 0) {
                positions.put(partition, backlog.listed().highWatermark());
            } else {
                positions.put(partition, backlog.listed().offset());
                behind.put(partition, Position.latest());
            }
        });
        backlogs.apply(behind).forEach((partition, unstable) -> {
            Backlog backlog = found.get(partition);
            if (backlog != null && hasSameRecords(backlog, unstable)) {
                positions.merge(partition, unstable.listed().offset(), Math::max);
            }
        });
        return positions;
    }

    private static boolean hasSameRecords(Backlog one, Backlog other) {
        return one.records() == other.records()
                && one.listed().highWatermark() == other.listed().highWatermark();
    }

    /**
     * Commits the start of partitions without an offset, before the consumer joins. Otherwise a run that prints
     * nothing leaves no offset, and the next run skips what was written, or has expired, in between. From the earliest
     * offset, a partition with records is left to the consumer, for which a committed start could be a loss.
     */
    void commitStart(Consumer<?, ?> consumer) {
        Map<TopicPartition, Position> unstarted = new HashMap<>();
        partitions.forEach(partition -> unstarted.put(partition, start));
        unstarted.keySet().removeAll(consumer.committed(partitions).keySet());
        Map<TopicPartition, CommittedOffset> starts = new HashMap<>();
        backlogs.apply(unstarted).forEach((partition, backlog) -> {
            if (start instanceof Position.Latest) {
                starts.put(partition, CommittedOffset.of(backlog.listed().offset()));
            } else if (backlog.records() == 0) {
                starts.put(partition, CommittedOffset.of(backlog.listed().highWatermark()));
            }
        });
        try {
            consumer.commit(starts);
        } catch (ThalwegException e) {
            // A group that has members has started already.
            if (e.reason() != ErrorReason.GROUP_NOT_EMPTY) {
                throw e;
            }
        }
    }
}
