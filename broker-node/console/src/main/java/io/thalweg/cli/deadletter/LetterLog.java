package io.thalweg.cli.deadletter;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.OffsetReset;
import io.thalweg.client.api.consumer.RebalanceListener;
import io.thalweg.client.api.listener.DeadLetter;
import io.thalweg.client.api.serde.Serdes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A dead-letter topic up to where it ended when this was opened, so that a record that fails again is not met again.
 * Which letters are resolved is the position of the group that has the topic's name and {@code .resolved}.
 */
public final class LetterLog implements AutoCloseable {
    /** Longer than the session timeout, after which a run that was killed loses the lock. */
    private static final Duration LOCK_WAIT = Duration.ofSeconds(12);

    private static final Duration POLL = Duration.ofMillis(100);

    private final String topic;
    private final Map<TopicPartition, ListedOffset> extents;
    private final PartitionReader reader;
    private final Consumer<byte[], byte[]> positions;

    /** Receives the records of a {@link #scan}. */
    @FunctionalInterface
    public interface Visitor {
        /** Returns whether the scan continues. The record need not be a dead letter. */
        boolean visit(ConsumerRecord<byte[], byte[]> record, boolean resolved);
    }

    public LetterLog(ThalwegClient client, PartitionReader reader, String topic) {
        int partitions = await(client.admin().describeTopic(topic)).partitions().size();
        Map<TopicPartition, Position> ends = IntStream.range(0, partitions)
                .boxed()
                .collect(Collectors.toMap(index -> new TopicPartition(topic, index), index -> Position.latest()));
        this.topic = topic;
        this.reader = reader;
        extents = new TreeMap<>(await(client.admin().listOffsets(ends)));
        positions = client.consumer(Serdes.bytes(), Serdes.bytes())
                .group(topic + ".resolved")
                .reset(OffsetReset.EARLIEST)
                .build();
    }

    /** Waits for a call of the client, which ends at its request timeout. */
    static <T> T await(CompletableFuture<T> response) {
        try {
            return response.join();
        } catch (CompletionException e) {
            throw ThalwegException.from(e);
        }
    }

    String topic() {
        return topic;
    }

    /** Returns the last stable offset of each partition, in order. */
    public List<Long> ends() {
        return extents.values().stream().map(ListedOffset::offset).toList();
    }

    /** Visits the records from this ID on, in order. Unless {@code all}, it skips each resolved prefix. */
    public void scan(LetterId from, boolean all, Visitor visitor) {
        for (Map.Entry<TopicPartition, ResolvedLetters> entry : resolved().entrySet()) {
            int partition = entry.getKey().partition();
            ResolvedLetters resolved = entry.getValue();
            long first = Math.max(all ? 0 : resolved.firstWaiting(), partition == from.partition() ? from.offset() : 0);
            if (partition >= from.partition()
                    && !read(
                            entry.getKey(),
                            first,
                            records -> records.stream()
                                    .allMatch(record -> visitor.visit(record, resolved.contains(record))))) {
                return;
            }
        }
    }

    /**
     * Excludes other runs until {@link #close}, by owning every partition in the group. A member gives up partitions
     * only in a poll, so the holder must not poll again. If its session expires, {@link #store} fails.
     */
    void lock() {
        RebalanceListener listener = new RebalanceListener() {
            @Override
            public void onAssigned(Set<TopicPartition> partitions) {
                positions.pause(partitions);
                if (ownsAll()) {
                    positions.wakeup();
                }
            }
        };
        positions.subscribe(List.of(topic), listener);
        long startNanos = System.nanoTime();
        while (!ownsAll()) {
            if (System.nanoTime() - startNanos > LOCK_WAIT.toNanos()) {
                throw new CommandFailure(
                        ExitCode.REFUSED,
                        "GROUP_NOT_EMPTY",
                        "another run is redelivering or discarding the dead letters of " + topic,
                        "try again when it has ended; `thalweg group describe " + topic + ".resolved` shows it");
            }
            Set<TopicPartition> share = positions.assignment();
            if (!share.isEmpty() && !share.contains(new TopicPartition(topic, 0))) {
                // Waiting runs split the partitions. By joining again, this one yields to the owner of the first.
                positions.subscribe(List.of(topic), listener);
            }
            positions.poll(POLL);
        }
    }

    private boolean ownsAll() {
        return positions.assignment().containsAll(extents.keySet());
    }

    Map<TopicPartition, CommittedOffset> commits() {
        return positions.committed(extents.keySet());
    }

    /** What is resolved in each partition, in their order. */
    Map<TopicPartition, ResolvedLetters> resolved() {
        Map<TopicPartition, CommittedOffset> commits = commits();
        Map<TopicPartition, ResolvedLetters> resolved = new TreeMap<>();
        extents.keySet()
                .forEach(partition -> resolved.put(
                        partition, new ResolvedLetters(commits.getOrDefault(partition, CommittedOffset.of(0)))));
        return resolved;
    }

    void store(TopicPartition partition, CommittedOffset resolved) {
        positions.commit(Map.of(partition, resolved));
    }

    /** Passes the records from this offset on to the visitor, in chunks. Returns false as soon as the visitor does. */
    boolean read(TopicPartition partition, long from, Predicate<List<ConsumerRecord<byte[], byte[]>>> visitor) {
        ListedOffset extent = extents.get(partition);
        if (extent == null) {
            return true;
        }
        long end = extent.offset();
        long next = Math.max(from, extent.logStart());
        while (next < end) {
            PartitionReader.Chunk chunk = reader.read(partition, next);
            List<ConsumerRecord<byte[], byte[]>> records = chunk.records().stream()
                    .filter(record -> record.offset() < end)
                    .toList();
            if (!records.isEmpty() && !visitor.test(records)) {
                return false;
            }
            next = chunk.nextOffset();
        }
        return true;
    }

    public Optional<DeadLetter> find(LetterId id) {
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
        positions.close();
    }
}
