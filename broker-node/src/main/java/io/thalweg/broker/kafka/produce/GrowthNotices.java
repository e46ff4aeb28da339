package io.thalweg.broker.kafka.produce;

import io.thalweg.broker.kafka.ClientSoftware;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaConnection;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import java.util.Map;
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

    private static final int MAX_TOPICS = 10_000;

    private final KafkaParts parts;
    private final Set<Writer> writers = ConcurrentHashMap.newKeySet();
    private long seenIndex;

    /** A connection that has sent a batch. */
    private static final class Writer {
        private final KafkaConnection connection;
        private final boolean needsError;
        /** The partition count of each topic at its first batch, or at the last notice. */
        private final Map<TopicId, Integer> counts = new ConcurrentHashMap<>();

        Writer(KafkaCall call) {
            this.connection = call.connection();
            this.needsError = ClientSoftware.of(connection).reloadsAfterError(call.clientId());
        }

        boolean isBehind(Topic topic) {
            Integer count = counts.get(topic.id());
            return count != null
                    && count < topic.partitions().size()
                    && !topic.growth().splits().isEmpty();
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
        }
    }

    private void closeWriters(Topic topic) {
        writers.stream()
                .filter(writer -> !writer.needsError && writer.isBehind(topic))
                .forEach(writer -> writer.connection.closeWhenAnswered());
    }

    /** Returns whether the batch must get a retriable error. */
    boolean onBatch(KafkaCall call, TopicId id) {
        Writer writer = writer(call);
        if (!writer.needsError && writer.counts.containsKey(id)) {
            return false;
        }
        Topic topic = parts.view().image().topic(id);
        if (topic == null) {
            return false;
        }
        boolean behind = writer.isBehind(topic);
        if (writer.counts.size() >= MAX_TOPICS) {
            writer.counts.clear();
        }
        writer.counts.put(id, topic.partitions().size());
        return behind;
    }

    /** A batch came too late. Its error is final, which makes no client reload. */
    void onStale(KafkaCall call, TopicId topic) {
        Writer writer = writer(call);
        if (writer.needsError) {
            writer.counts.put(topic, 0);
        } else {
            writer.connection.closeWhenAnswered();
        }
    }

    private Writer writer(KafkaCall call) {
        return call.connection().state(Writer.class, () -> {
            var writer = new Writer(call);
            writers.add(writer);
            writer.connection.onClose(() -> writers.remove(writer));
            return writer;
        });
    }
}
