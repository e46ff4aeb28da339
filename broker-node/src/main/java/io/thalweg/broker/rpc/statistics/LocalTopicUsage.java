package io.thalweg.broker.rpc.statistics;

import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.DescribeTopicUsageRequest;
import io.thalweg.proto.v1.DescribeTopicUsageResponse;
import io.thalweg.proto.v1.TopicUsage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * This broker's share of {@code DescribeTopicUsage}. Counting the records of a partition can read from the disk, so a
 * count of all topics is reused for ten times as long as it took, and for at least a second. However many callers poll,
 * counting therefore occupies at most a tenth of one thread. Traffic counters are always current. Not thread-safe.
 */
public final class LocalTopicUsage {
    private static final long MIN_REUSE_NANOS = 1_000_000_000;
    private static final int REUSE_FACTOR = 10;

    private final ImageView view;
    private final Function<PartitionId, Optional<Stored>> partitions;
    private final TopicCounters counters;
    private final LongSupplier nanos;
    private final long startedAtMillis;
    private Map<TopicId, Stored> counted = Map.of();
    private long expiresNanos;

    /** What a number of partitions retain. */
    public record Stored(int partitions, long bytes, long records) {
        static final Stored NOTHING = new Stored(0, 0, 0);

        /** Counts one partition; empty unless this broker leads it. */
        public static Optional<Stored> in(PartitionAccess access, PartitionId partition) {
            OptionalLong records = access.recordsFrom(partition, 0);
            return records.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new Stored(1, access.totalBytes(partition).orElse(0), records.getAsLong()));
        }

        Stored plus(Stored other) {
            return new Stored(partitions + other.partitions, bytes + other.bytes, records + other.records);
        }
    }

    public LocalTopicUsage(
            ImageView view,
            Function<PartitionId, Optional<Stored>> partitions,
            TopicCounters counters,
            LongSupplier nanos,
            long startedAtMillis) {
        this.view = view;
        this.partitions = partitions;
        this.counters = counters;
        this.nanos = nanos;
        this.startedAtMillis = startedAtMillis;
        this.expiresNanos = nanos.getAsLong();
    }

    DescribeTopicUsageResponse report(DescribeTopicUsageRequest request) {
        ClusterImage image = view.image();
        List<Topic> topics = TopicUsageCensus.topics(image, request).toList();
        Map<TopicId, Stored> stored = request.getTopic().isEmpty() ? countAll(topics) : count(topics);
        var report = DescribeTopicUsageResponse.newBuilder().addStartedAtMillis(startedAtMillis);
        for (Topic topic : topics) {
            Stored own = stored.getOrDefault(topic.id(), Stored.NOTHING);
            TopicUsage.Builder usage = counters.read(topic.id());
            if (own.partitions() > 0 || usage.getBytesIn() > 0 || usage.getBytesOut() > 0) {
                report.addTopics(usage.setTopic(topic.name())
                        .setCountedPartitions(own.partitions())
                        .setSizeBytes(own.bytes())
                        .setRecords(own.records()));
            }
        }
        return report.build();
    }

    private Map<TopicId, Stored> countAll(List<Topic> topics) {
        long begin = nanos.getAsLong();
        if (begin - expiresNanos >= 0) {
            counted = count(topics);
            long end = nanos.getAsLong();
            expiresNanos = end + Math.max(MIN_REUSE_NANOS, REUSE_FACTOR * (end - begin));
        }
        return counted;
    }

    private Map<TopicId, Stored> count(List<Topic> topics) {
        Map<TopicId, Stored> stored = new HashMap<>();
        for (Topic topic : topics) {
            for (int index = 0; index < topic.partitions().size(); index++) {
                partitions
                        .apply(new PartitionId(topic.id(), index))
                        .ifPresent(one -> stored.merge(topic.id(), one, Stored::plus));
            }
        }
        return stored;
    }
}
