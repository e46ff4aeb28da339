package io.thalweg.cli.mirror.kafka;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.Workers;
import io.thalweg.cli.mirror.kafka.KafkaCluster.Bounds;
import io.thalweg.client.api.RetriableException;
import io.thalweg.client.api.TopicPartition;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves records from Kafka into the logs of a mirror. A partition that meets a transient failure is stopped, and later
 * located again from what the target has. For one thread.
 */
final class KafkaPump implements AutoCloseable {

    private final KafkaCluster source;
    private final MirroredTopics topics;
    private final Consumer<RetriableException> trouble;
    private final KafkaReader reader;
    private final @Nullable RegistryMirror schemas;
    private final CopyReport report;
    private final AtomicLong records = new AtomicLong();

    /** The logs that the reader was started for. A topic that is adopted again has new ones. */
    private final Map<TopicPartition, KafkaLog> running = new HashMap<>();

    /** @param trouble is called from any thread */
    KafkaPump(
            KafkaCluster source,
            MirroredTopics topics,
            @Nullable RegistryMirror schemas,
            CopyReport report,
            Consumer<RetriableException> trouble) {
        this.report = report;
        this.source = source;
        this.topics = topics;
        this.schemas = schemas;
        this.trouble = trouble;
        this.reader = source.newReader();
    }

    /** The number of records that this run has copied. */
    long records() {
        return records.get();
    }

    boolean isIdle() {
        return reader.isIdle();
    }

    /** Returns Kafka's bounds of the partitions that are available, and starts those that are not being read. */
    Map<TopicPartition, Bounds> survey() {
        Map<TopicPartition, Bounds> bounds =
                source.bounds(List.copyOf(topics.logs().keySet()), trouble);
        confirm(List.copyOf(topics.logs().keySet()));
        bounds.keySet().retainAll(topics.logs().keySet());
        Map<TopicPartition, Long> starts = new ConcurrentHashMap<>();
        each(
                bounds.keySet().stream()
                        .filter(partition -> !reader.isStarted(partition))
                        .toList(),
                log -> {
                    TopicPartition partition = log.name().partition();
                    starts.put(partition, log.locate(requireNonNull(bounds.get(partition))));
                });
        if (!starts.isEmpty()) {
            starts.keySet().forEach(partition -> running.put(partition, log(partition)));
            reader.start(starts);
        }
        return bounds;
    }

    /** Copies what Kafka has for the started partitions, or waits for a moment. */
    void step() {
        KafkaReader.Read read = reader.read();
        Map<TopicPartition, KafkaReader.Chunk> chunks = read.chunks();
        try {
            if (schemas != null) {
                schemas.cover(chunks.values());
            }
            confirm(chunks.keySet());
        } catch (RetriableException e) {
            reader.stop(chunks.keySet());
            throw e;
        }
        chunks.keySet().retainAll(running.keySet());
        each(
                chunks.keySet(),
                log -> records.addAndGet(
                        log.write(requireNonNull(chunks.get(log.name().partition())))));
        read.outOfRange().forEach((partition, truncatedAt) -> {
            KafkaLog log = running.get(partition);
            if (log != null) {
                log.truncated(truncatedAt);
            }
        });
    }

    private void confirm(Collection<TopicPartition> partitions) {
        topics.confirm(partitions);
        Set<TopicPartition> dropped = new HashSet<>();
        running.forEach((partition, log) -> {
            if (!log.equals(topics.logs().get(partition))) {
                dropped.add(partition);
            }
        });
        running.keySet().removeAll(dropped);
        reader.stop(dropped);
    }

    private void each(Collection<TopicPartition> partitions, Consumer<KafkaLog> work) {
        if (partitions.isEmpty()) {
            return;
        }
        Set<TopicPartition> failed = ConcurrentHashMap.newKeySet();
        Workers.each(partitions.stream().map(this::log).toList(), log -> {
            try {
                String topic = log.name().partition().topic();
                if (!report.tryTopic(topic, () -> work.accept(log))) {
                    failed.add(log.name().partition());
                }
            } catch (RetriableException e) {
                failed.add(log.name().partition());
                trouble.accept(e);
            }
        });
        reader.stop(failed);
    }

    private KafkaLog log(TopicPartition partition) {
        return requireNonNull(topics.logs().get(partition));
    }

    @Override
    public void close() {
        reader.close();
    }
}
