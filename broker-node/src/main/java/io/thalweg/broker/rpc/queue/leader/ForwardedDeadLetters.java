package io.thalweg.broker.rpc.queue.leader;

import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordHeader;
import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.produce.BatchIntake;
import io.thalweg.broker.rpc.produce.Forwarder;
import io.thalweg.broker.rpc.produce.PartitionChoice;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.broker.runtime.share.DeadLetterWriter;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Writes dead letters as a producer would, to the partitions of their keys. A dead letter is larger than its record, so
 * a single one may exceed the topic's {@code max.message.bytes}, up to the limit of all topics.
 */
public final class ForwardedDeadLetters implements DeadLetterWriter {
    private static final int APPEND_TIMEOUT_MILLIS = 10_000;
    private static final int TIMEOUT_SECONDS = 30;

    /** What the tags and lengths of a record, or of a header, take at most. */
    private static final int FRAMING_BYTES = 32;

    private final Forwarder forwarder;
    private final PartitionChoice partitions = new PartitionChoice();

    public ForwardedDeadLetters(Forwarder forwarder) {
        this.forwarder = forwarder;
    }

    @Override
    public CompletableFuture<Void> append(String topic, List<PlainRecord> records) {
        return forwarder
                .imageWith(image -> accepts(image.topic(topic)))
                .thenCompose(image -> send(requests(image, target(image, topic), records)))
                .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    private static boolean accepts(@Nullable Topic topic) {
        return topic != null
                && !topic.internal()
                && topic.config().acceptsDeadLetters()
                && !topic.config().cleanupPolicy().compacts();
    }

    private static Topic target(ClusterImage image, String name) {
        Topic topic = image.topic(name);
        if (topic == null || !accepts(topic)) {
            throw new ShareException(
                    ShareError.INVALID_SETTING,
                    "The dead-letter topic " + name + " must exist and have " + TopicConfig.DEAD_LETTERS
                            + "=true and cleanup.policy=delete.");
        }
        return topic;
    }

    /** Builds all batches before any is sent, so that an unacceptable record causes no duplicates of the others. */
    private List<AppendRequest> requests(ClusterImage image, Topic topic, List<PlainRecord> records) {
        int[] chosen = partitions.choose(
                image, topic, records.size(), index -> records.get(index).key());
        Map<Integer, BatchBuilder> open = new TreeMap<>();
        List<AppendRequest> requests = new ArrayList<>();
        for (int i = 0; i < chosen.length; i++) {
            PartitionId partition = new PartitionId(topic.id(), chosen[i]);
            BatchBuilder batch = open.get(chosen[i]);
            if (batch == null || isFull(topic, batch, records.get(i))) {
                if (batch != null) {
                    requests.add(request(topic, partition, batch));
                }
                batch = new BatchBuilder(BatchIntake.seed(partition));
                open.put(chosen[i], batch);
            }
            batch.add(records.get(i));
        }
        open.forEach((index, batch) -> requests.add(request(topic, new PartitionId(topic.id(), index), batch)));
        return requests;
    }

    private static boolean isFull(Topic topic, BatchBuilder batch, PlainRecord next) {
        long bytes = (long) RecordBatch.HEADER_BYTES + batch.sectionBytes() + FRAMING_BYTES;
        bytes += size(next.key()) + size(next.value());
        for (RecordHeader header : next.headers()) {
            bytes += FRAMING_BYTES + 3L * header.name().length() + size(header.value());
        }
        return bytes > topic.config().maxMessageBytes();
    }

    private static long size(@Nullable ByteBuffer bytes) {
        return bytes == null ? 0 : bytes.remaining();
    }

    private static AppendRequest request(Topic topic, PartitionId partition, BatchBuilder builder) {
        if (builder.sectionBytes() > TopicConfig.MAX_MESSAGE_BYTES_LIMIT - RecordBatch.HEADER_BYTES) {
            throw new ShareException(
                    ShareError.LIMIT_REACHED,
                    "A dead letter has " + builder.sectionBytes() + " bytes, and a batch holds at most "
                            + TopicConfig.MAX_MESSAGE_BYTES_LIMIT + ".");
        }
        RecordBatch batch = builder.build();
        try {
            BatchIntake.requireKeys(topic, batch);
        } catch (RejectedException e) {
            throw new ShareException(ShareError.INVALID_REQUEST, e.failure().message());
        }
        return new AppendRequest(partition, batch, Acks.ALL, OptionalLong.empty(), APPEND_TIMEOUT_MILLIS);
    }

    private CompletableFuture<Void> send(List<AppendRequest> requests) {
        long patienceNanos = TimeUnit.MILLISECONDS.toNanos(APPEND_TIMEOUT_MILLIS);
        return CompletableFuture.allOf(requests.stream()
                .map(request -> forwarder.append(request, patienceNanos, () -> false))
                .toArray(CompletableFuture<?>[]::new));
    }
}
