package io.thalweg.cli.deadletter;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.listener.DeadLetter;
import io.thalweg.client.api.serde.Serdes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A dead-letter topic up to where it ended when this was opened, so that a record that fails again is not met again.
 * Which letters are resolved is the position of the group that has the topic's name and {@code .resolved}.
 */
final class LetterLog implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(100);

    private final Map<TopicPartition, ListedOffset> extents;
    private final Consumer<byte[], byte[]> reader;
    private final Consumer<byte[], byte[]> positions;
    private final Duration patience;

    LetterLog(ThalwegClient client, ClusterOptions cluster, String topic) {
        int partitions =
                cluster.await(client.admin().describeTopic(topic)).partitions().size();
        Map<TopicPartition, Position> starts = IntStream.range(0, partitions)
                .boxed()
                .collect(Collectors.toMap(index -> new TopicPartition(topic, index), index -> Position.earliest()));
        extents = new TreeMap<>(cluster.await(client.admin().listOffsets(starts)));
        reader = client.consumer(Serdes.bytes(), Serdes.bytes()).build();
        positions = client.consumer(Serdes.bytes(), Serdes.bytes())
                .group(topic + ".resolved")
                .build();
        patience = cluster.requestTimeout();
    }

    /** What is resolved in each partition, in their order. */
    Map<TopicPartition, ResolvedLetters> resolved() {
        Map<TopicPartition, CommittedOffset> commits = positions.committed(extents.keySet());
        Map<TopicPartition, ResolvedLetters> resolved = new TreeMap<>();
        extents.keySet()
                .forEach(partition -> resolved.put(
                        partition, new ResolvedLetters(commits.getOrDefault(partition, CommittedOffset.of(0)))));
        return resolved;
    }

    void store(TopicPartition partition, CommittedOffset resolved) {
        positions.commit(Map.of(partition, resolved));
    }

    /** Hands over the records from this offset on, some at a time, as long as the visitor answers true. */
    void read(TopicPartition partition, long from, Predicate<List<ConsumerRecord<byte[], byte[]>>> visitor) {
        ListedOffset extent = extents.get(partition);
        if (extent == null) {
            return;
        }
        reader.assign(List.of(partition));
        reader.seek(partition, Math.max(from, extent.logStart()));
        long end = extent.highWatermark();
        long heard = System.nanoTime();
        while (from < end && reader.position(partition) < end) {
            List<ConsumerRecord<byte[], byte[]>> records = reader.poll(POLL).records(partition).stream()
                    .filter(record -> record.offset() < end)
                    .toList();
            if (!records.isEmpty()) {
                if (!visitor.test(records)) {
                    return;
                }
                heard = System.nanoTime();
            } else if (Duration.ofNanos(System.nanoTime() - heard).compareTo(patience) > 0) {
                throw ThalwegException.of(
                        ErrorReason.TIMED_OUT,
                        "no records received from " + partition + " for " + Amount.duration(patience));
            }
        }
    }

    Optional<DeadLetter> find(String topic, LetterId id) {
        List<ConsumerRecord<byte[], byte[]>> first = new ArrayList<>();
        read(new TopicPartition(topic, id.partition()), id.offset(), records -> {
            first.add(records.get(0));
            return false;
        });
        return first.stream()
                .filter(record -> record.offset() == id.offset())
                .findFirst()
                .flatMap(DeadLetter::read);
    }

    @Override
    public void close() {
        reader.close();
        positions.close();
    }
}
