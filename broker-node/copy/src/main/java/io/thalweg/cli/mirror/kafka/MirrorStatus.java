package io.thalweg.cli.mirror.kafka;

import io.thalweg.cli.mirror.kafka.KafkaCluster.Bounds;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.cli.terminal.Json;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import java.util.Map;

/**
 * How far a mirror is behind Kafka.
 *
 * @param records copied by this run
 * @param lag offsets that Kafka has and the copy lacks, including those of transaction markers and compacted records
 * @param unavailablePartitions partitions whose end Kafka did not report; the lag omits them
 * @param openTransactions partitions in which an open transaction delays the copy
 * @param groupsAhead groups that have committed an offset which the copy has not reached
 */
record MirrorStatus(
        long records,
        long lag,
        int laggingPartitions,
        int unavailablePartitions,
        int openTransactions,
        int groupsAhead) {

    static MirrorStatus of(
            long records,
            Map<TopicPartition, KafkaLog> logs,
            Map<TopicPartition, Bounds> kafka,
            Map<String, Map<TopicPartition, CommittedOffset>> groups) {
        long lag = 0;
        int lagging = 0;
        int unavailable = 0;
        int open = 0;
        for (KafkaLog log : logs.values()) {
            Bounds bounds = kafka.get(log.name().partition());
            if (bounds == null) {
                unavailable++;
                continue;
            }
            long remaining = log.remaining(bounds.end());
            lag += remaining;
            lagging += remaining > 0 ? 1 : 0;
            open += remaining > 0 && bounds.stableEnd() < bounds.end() ? 1 : 0;
        }
        long ahead =
                groups.values().stream().filter(group -> isAhead(group, logs)).count();
        return new MirrorStatus(records, lag, lagging, unavailable, open, (int) ahead);
    }

    static boolean isAhead(Map<TopicPartition, CommittedOffset> group, Map<TopicPartition, KafkaLog> logs) {
        return group.entrySet().stream().anyMatch(position -> {
            KafkaLog log = logs.get(position.getKey());
            return log != null
                    && position.getValue().offset() > log.target().checkpoint().targetEnd();
        });
    }

    boolean isCurrent() {
        return lag == 0 && unavailablePartitions == 0;
    }

    boolean isCloserThan(MirrorStatus other) {
        return unavailablePartitions < other.unavailablePartitions || lag < other.lag;
    }

    String text() {
        return Amount.count(records) + " records copied, lag " + Amount.count(lag)
                + part(laggingPartitions, "partitions behind")
                + part(openTransactions, "partitions with an open transaction")
                + part(unavailablePartitions, "partitions unavailable in Kafka")
                + part(groupsAhead, "groups ahead of the copy");
    }

    private static String part(int count, String what) {
        return count == 0 ? "" : ", " + what + ": " + count;
    }

    Object json() {
        return Json.object(
                "records", records,
                "lag", lag,
                "laggingPartitions", laggingPartitions,
                "unavailablePartitions", unavailablePartitions,
                "openTransactions", openTransactions,
                "groupsAhead", groupsAhead);
    }
}
