package io.thalweg.broker.kafka.produce;

import io.thalweg.broker.kafka.ClientSoftware;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaConnection;
import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.rpc.produce.RecentGrowths;
import io.thalweg.broker.runtime.access.KeyClaim;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import thalweg.shaded.kafka.common.message.MetadataRequestData;
import thalweg.shaded.kafka.common.message.MetadataResponseData;
import thalweg.shaded.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

/**
 * Makes Kafka's producers reload their metadata after a growth, for which the protocol has no message. The Java client
 * and librdkafka reload when a connection closes, even if they are idle. franz-go reloads only after an error in a
 * response. Sarama notices neither before its next batch. Thread-safe.
 */
public final class GrowthNotices {
    /** The client may ask any broker, so the others get time to learn of the split. */
    private static final long CLOSE_DELAY_MILLIS = 300;

    /** Brokers close in turns, because kcat exits if it loses all connections at once. It reconnects within this. */
    private static final long TURN_MILLIS = 200;

    private static final int TURNS = 3;

    /** librdkafka does not reload after the loss of its only connection, so stale batches may go on. */
    private static final List<Long> REMINDER_MILLIS = List.of(3_500L, 6_500L);

    /** A client waits longer before each reconnection. */
    private static final long CLOSE_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A close delays the batches that are under way, and loses those with {@code acks=0}. */
    private static final long BUSY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int MAX_ENTRIES = 10_000;

    private final KafkaParts parts;
    private final RecentGrowths growths;
    private final Set<Writer> writers = ConcurrentHashMap.newKeySet();
    /** When a stale batch last closed a connection, by the hash of the client's address and id. */
    private final Map<Integer, Long> closedNanos = new ConcurrentHashMap<>();

    private long seenIndex;

    /** A connection that has sent a batch or asked for metadata. */
    private static final class Writer {
        private final KafkaConnection connection;
        private final boolean needsError;
        private final KeyClaim claim;
        /** For each topic, a partition count that the client has shown, was told, or was told to learn. */
        private final Map<TopicId, Integer> counts = new ConcurrentHashMap<>();

        private volatile boolean knowsAllTopics;
        private volatile boolean hasWritten;
        private volatile long writtenNanos;

        Writer(KafkaCall call, ClientSoftware software) {
            this.connection = call.connection();
            this.needsError = software.reloadsAfterError(call.clientId());
            byte[] name = call.caller().client().describe().getBytes(StandardCharsets.UTF_8);
            long client = UUID.nameUUIDFromBytes(name).getMostSignificantBits();
            this.claim = new KeyClaim(KeyClaim.UNSTATED, false, false, software.usualHash(call.clientId()), client);
        }

        void note(TopicId topic, int count) {
            if (counts.size() >= MAX_ENTRIES) {
                counts.clear();
            }
            counts.merge(topic, count, Math::max);
        }

        boolean isBehind(Topic topic, int formerCount) {
            Integer count = counts.get(topic.id());
            return count != null && count <= formerCount;
        }

        boolean onlyConsumes() {
            return !hasWritten && ClientSoftware.of(connection).consumes();
        }
    }

    public GrowthNotices(KafkaParts parts, RecentGrowths growths) {
        this.parts = parts;
        this.growths = growths;
        parts.view().subscribe((image, changes) -> {
            changes.altered().forEach(topic -> onAltered(image, topic));
            seenIndex = image.index();
        });
    }

    private void onAltered(ClusterImage image, TopicId id) {
        Topic topic = image.topic(id);
        if (topic != null && topic.growth().grownIndex() > seenIndex) {
            onGrown(topic, writers);
            for (long millis : REMINDER_MILLIS) {
                scheduleInTurn(() -> remind(id), millis);
            }
        }
    }

    private void onGrown(Topic topic, Set<Writer> affected) {
        affected.stream()
                .filter(writer -> !writer.onlyConsumes())
                .filter(writer -> writer.knowsAllTopics
                        || writer.isBehind(topic, topic.partitions().size() - 1))
                .forEach(writer -> growths.onOutdated(topic, writer.claim.client()));
        scheduleInTurn(() -> close(topic, affected), CLOSE_DELAY_MILLIS);
    }

    private void scheduleInTurn(Runnable task, long millis) {
        long rank = parts.view().image().brokers().stream()
                .filter(broker -> broker.id().compareTo(parts.self()) < 0)
                .count();
        parts.timer().schedule(task, millis + (rank % TURNS) * TURN_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * Spares a connection that has written to a child: its stale batches would wait until that child opens. A growth
     * without a split also spares the busy ones, whose records have no keys.
     */
    private void close(Topic topic, Set<Writer> affected) {
        List<Integer> former = growths.formerCounts(topic);
        boolean split = hasSplit(topic);
        if (former.isEmpty() || !(split || topic.config().keyOrder())) {
            return;
        }
        long now = parts.nanos().getAsLong();
        affected.stream()
                .filter(writer ->
                        !writer.needsError && !writer.onlyConsumes() && writer.isBehind(topic, former.getFirst()))
                .filter(writer -> split || !writer.hasWritten || now - writer.writtenNanos >= BUSY_NANOS)
                .forEach(writer -> writer.connection.closeWhenAnswered());
    }

    private static boolean hasSplit(Topic topic) {
        return topic.growth().originOf(topic.partitions().size() - 1) != null;
    }

    private void remind(TopicId id) {
        Topic topic = parts.view().image().topic(id);
        if (topic != null && !topic.growth().isFenced()) {
            close(topic, writers);
        }
    }

    public void onMetadata(KafkaCall call, MetadataRequestData request, MetadataResponseData response) {
        Writer writer = writer(call);
        boolean all = request.topics() == null
                || (call.version() == 0 && request.topics().isEmpty());
        if (all) {
            writer.knowsAllTopics = true;
        }
        for (MetadataResponseTopic told : response.topics()) {
            int count = told.partitions().size();
            if (count == 0) {
                continue;
            }
            TopicId id = KafkaIds.topicId(told.topicId());
            if ((!all && !writer.onlyConsumes()) || writer.counts.containsKey(id)) {
                writer.note(id, count);
            }
            Topic topic = parts.view().image().topic(id);
            if (topic != null && topic.partitions().size() > count) {
                onGrown(topic, Set.of(writer));
            } else if (topic != null) {
                growths.onTold(topic, writer.claim.client());
            }
        }
    }

    KeyClaim claimOf(KafkaCall call) {
        return writer(call).claim;
    }

    /** Returns whether the batch must get a retriable error. */
    boolean onBatch(KafkaCall call, PartitionId partition) {
        Writer writer = writer(call);
        writer.writtenNanos = parts.nanos().getAsLong();
        writer.hasWritten = true;
        Topic topic = writer.needsError ? parts.view().image().topic(partition.topic()) : null;
        if (topic == null) {
            writer.note(partition.topic(), partition.index() + 1);
            return false;
        }
        int count = topic.partitions().size();
        boolean behind = writer.isBehind(topic, hasSplit(topic) ? count - 1 : 0);
        writer.note(topic.id(), count);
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
