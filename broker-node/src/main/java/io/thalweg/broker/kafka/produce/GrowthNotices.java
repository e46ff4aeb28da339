package io.thalweg.broker.kafka.produce;

import io.thalweg.broker.kafka.ClientSoftware;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaConnection;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Makes Kafka's producers reload their metadata after a split, for which the protocol has no message. The Java client
 * and librdkafka reload when a connection closes, even if they are idle. franz-go reloads only after an error in a
 * response. Sarama notices neither before its next batch. Thread-safe.
 */
final class GrowthNotices {
    /** The client may ask any broker, so the others get time to learn of the split. */
    private static final long CLOSE_DELAY_MILLIS = 300;

    /** librdkafka does not reload after the loss of its only connection, so stale batches may go on. */
    private static final List<Long> REMINDER_MILLIS = List.of(3_500L, 6_500L);

    /** A client waits longer before each reconnection. */
    private static final long CLOSE_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int MAX_ENTRIES = 10_000;

    private final KafkaParts parts;
    private final Set<Writer> writers = ConcurrentHashMap.newKeySet();
    /** When a stale batch last closed a connection, by the hash of the client's address and id. */
    private final Map<Integer, Long> closedNanos = new ConcurrentHashMap<>();

    private long seenIndex;

    /** A connection that has sent a batch. */
    private static final class Writer {
        private final KafkaConnection connection;
        private final boolean needsError;
        /** For each topic, a partition count that the client has shown or was told to learn. */
        private final Map<TopicId, Integer> counts = new ConcurrentHashMap<>();

        Writer(KafkaCall call, ClientSoftware software) {
            this.connection = call.connection();
            this.needsError = software.reloadsAfterError(call.clientId());
        }

        boolean isBehind(Topic topic) {
            Integer count = counts.get(topic.id());
            List<Split> splits = topic.growth().splits();
            return count != null
                    && !splits.isEmpty()
                    && count <= splits.getLast().formerCount();
        }
    }

    GrowthNotices(KafkaParts parts) {
        this.parts = parts;
        parts.view().subscribe((image, changes) -> {
            changes.altered().forEach(topic -> onAltered(image, topic));
            seenIndex = image.index();
        });
    }

    private void onAltered(ClusterImage image, TopicId id) {
        Topic topic = image.topic(id);
        if (topic != null && topic.growth().grownIndex() > seenIndex) {
            parts.timer().schedule(() -> closeWriters(topic), CLOSE_DELAY_MILLIS, TimeUnit.MILLISECONDS);
            for (long millis : REMINDER_MILLIS) {
                parts.timer().schedule(() -> remind(id), millis, TimeUnit.MILLISECONDS);
            }
        }
    }

    /** Spares a connection that has written to a child: its stale batches would wait until that child opens. */
    private void closeWriters(Topic topic) {
        writers.stream()
                .filter(writer -> !writer.needsError && writer.isBehind(topic))
                .forEach(writer -> writer.connection.closeWhenAnswered());
    }

    private void remind(TopicId id) {
        Topic topic = parts.view().image().topic(id);
        if (topic != null && !topic.growth().isFenced()) {
            closeWriters(topic);
        }
    }

    /** Returns whether the batch must get a retriable error. */
    boolean onBatch(KafkaCall call, PartitionId partition) {
        Writer writer = writer(call);
        if (writer.counts.size() >= MAX_ENTRIES) {
            writer.counts.clear();
        }
        if (!writer.needsError) {
            writer.counts.merge(partition.topic(), partition.index() + 1, Math::max);
            return false;
        }
        Topic topic = parts.view().image().topic(partition.topic());
        if (topic == null) {
            return false;
        }
        boolean behind = writer.isBehind(topic);
        writer.counts.put(topic.id(), topic.partitions().size());
        return behind;
    }

    /** A batch came too late. Its error is final, which makes no client reload. */
    void onStale(KafkaCall call, TopicId topic) {
        Writer writer = writer(call);
        if (writer.needsError) {
            writer.counts.put(topic, 0);
            return;
        }
        if (closedNanos.size() >= MAX_ENTRIES) {
            closedNanos.clear();
        }
        int client = Objects.hash(call.caller().client(), call.clientId(), topic);
        long now = parts.nanos().getAsLong();
        Long last = closedNanos.get(client);
        if (last == null || now - last >= CLOSE_PAUSE_NANOS) {
            closedNanos.put(client, now);
            writer.connection.closeWhenAnswered();
        }
    }

    private Writer writer(KafkaCall call) {
        // The creation of one state must not ask for another.
        ClientSoftware software = ClientSoftware.of(call.connection());
        return call.connection().state(Writer.class, () -> {
            var writer = new Writer(call, software);
            writers.add(writer);
            writer.connection.onClose(() -> writers.remove(writer));
            return writer;
        });
    }
}
