package io.thalweg.cli.trace;

import io.thalweg.cli.deadletter.PartitionReader;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.TopicDescription;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.codec.hash.Murmur2;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** Finds the last records of a key: with the topic's key index, or else by a scan. */
public final class KeySearch {
    private final ThalwegClient client;
    private final TraceCalls calls;
    private final ScanProgress progress;
    private int unscanned;
    private int formerPartition = -1;

    public KeySearch(ThalwegClient client, PartitionReader reader, ScanProgress progress) {
        this.client = client;
        this.calls = new TraceCalls(client, reader);
        this.progress = progress;
    }

    /**
     * Returns the records of one partition, oldest first. A producer may have chosen another partition than the key's,
     * so a scan that finds nothing there continues in the others.
     */
    public List<ConsumerRecord<byte[], byte[]>> last(String topic, byte[] key, int count) {
        TopicDescription described = calls.topic(topic);
        if ("true".equals(described.config().get("key.index"))) {
            try {
                return newestPartition(client.keys(topic, Serdes.bytes(), Serdes.bytes())
                        .allowTruncated()
                        .lastRecords(key, count));
            } catch (ThalwegException e) {
                // The index may be under construction, or its broker too old. A scan reports what also concerns it.
                if (e.reason() == ErrorReason.FORBIDDEN) {
                    throw e;
                }
            }
        }
        int partitions = described.partitions().size();
        int own = Murmur2.partition(key, partitions);
        List<ConsumerRecord<byte[], byte[]>> found = List.of();
        for (int step = 0; step < partitions && found.isEmpty(); step++) {
            found = scan(new TopicPartition(topic, (own + step) % partitions), key, count);
            unscanned = partitions - step - 1;
        }
        return found;
    }

    /** The history of a key continues in an added partition. */
    private List<ConsumerRecord<byte[], byte[]>> newestPartition(List<ConsumerRecord<byte[], byte[]>> history) {
        int first = history.size();
        while (first > 0
                && history.get(first - 1).partition() == history.getLast().partition()) {
            first--;
        }
        formerPartition = first == 0 ? -1 : history.get(first - 1).partition();
        return history.subList(first, history.size());
    }

    /** Returns a note if {@link #last} has left out other partitions. */
    public Optional<String> omission() {
        if (formerPartition >= 0) {
            return Optional.of("the key has earlier records from before the topic grew; show them with --partition "
                    + formerPartition);
        }
        return unscanned == 0
                ? Optional.empty()
                : Optional.of("the key was not searched for in " + Amount.of(unscanned, "other partition")
                        + "; if a producer also writes it elsewhere, select the partition with --partition");
    }

    /** Returns the records of this partition, oldest first. */
    public List<ConsumerRecord<byte[], byte[]>> scan(TopicPartition partition, byte[] key, int count) {
        Deque<ConsumerRecord<byte[], byte[]>> found = new ArrayDeque<>();
        calls.scan(partition, 0, "scanning " + partition, progress, record -> {
            if (Arrays.equals(record.key(), key)) {
                found.add(record);
                if (found.size() > count) {
                    found.remove();
                }
            }
        });
        return List.copyOf(found);
    }
}
