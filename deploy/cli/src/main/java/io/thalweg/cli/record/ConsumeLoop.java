package io.thalweg.cli.record;

import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.PartitionsLostException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.TopicDescription;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.ConsumerRecords;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Polls and prints until it is enough. A group commits a record after it was printed and flushed, never before. */
final class ConsumeLoop {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final int BUFFER = 64 << 10;

    private final Consumer<byte[], byte[]> consumer;
    private final TopicDescription topic;
    private final RecordWriter writer;
    private final Terminal terminal;
    private final OutputStream out;
    private final Predicate<ConsumerRecord<byte[], byte[]>> wanted;
    private final boolean commits;
    private final Set<TopicPartition> withOffset = new HashSet<>();
    private long left;
    private Map<TopicPartition, String> tierErrors = Map.of();

    /** @param wanted says which records are printed; the others count for nothing */
    ConsumeLoop(
            Consumer<byte[], byte[]> consumer,
            TopicDescription topic,
            RecordWriter writer,
            Terminal terminal,
            Predicate<ConsumerRecord<byte[], byte[]>> wanted,
            boolean commits,
            long max) {
        this.consumer = consumer;
        this.topic = topic;
        this.writer = writer;
        this.terminal = terminal;
        this.out = new BufferedOutputStream(terminal.data(), BUFFER);
        this.wanted = wanted;
        this.commits = commits;
        this.left = max;
    }

    /**
     * Runs until the end is reached, if one is given, the maximum is printed, the process is interrupted, or nobody
     * reads on.
     *
     * @throws ThalwegException if there is no use in waiting on
     */
    void run(@Nullable UntilEnd end, ClusterWatch watch, Interruption interruption) throws IOException {
        try {
            while (left > 0
                    && !interruption.requested()
                    && (end == null || !end.reached(consumer, System.nanoTime()))) {
                ConsumerRecords<byte[], byte[]> records = consumer.poll(POLL);
                requireSameTopic();
                noteTierErrors(records);
                if (!records.isEmpty()) {
                    print(records);
                    watch.heard(System.nanoTime());
                } else if (terminal.data().readerGone()) {
                    return;
                } else {
                    watch.quiet(System.nanoTime());
                    commitStarts();
                }
            }
            // A position in a recreated topic does not count as the end.
            requireSameTopic();
            if (commits && left == 0) {
                awaitStarts();
            }
            commitStarts();
        } catch (IOException e) {
            if (!terminal.data().readerGone()) {
                throw e;
            }
        }
    }

    private void requireSameTopic() {
        consumer.topicIds().values().forEach(id -> ClusterWatch.requireSame(topic, id));
    }

    /** Prints one note each time a partition starts to wait, after the records that it had already fetched. */
    private void noteTierErrors(ConsumerRecords<byte[], byte[]> polled) {
        Map<TopicPartition, String> noted = tierErrors;
        tierErrors = new HashMap<>(consumer.tierErrors());
        tierErrors.keySet().removeAll(polled.partitions());
        tierErrors.forEach((partition, error) -> {
            if (!noted.containsKey(partition)) {
                terminal.note(partition + " keeps its position and retries: " + error);
            }
        });
    }

    private void print(ConsumerRecords<byte[], byte[]> records) throws IOException {
        Map<TopicPartition, CommittedOffset> printed = new HashMap<>();
        Map<TopicPartition, Long> unprinted = new HashMap<>();
        try {
            for (ConsumerRecord<byte[], byte[]> record : records) {
                if (left == 0) {
                    unprinted.putIfAbsent(record.topicPartition(), record.offset());
                    continue;
                }
                if (wanted.test(record)) {
                    writer.write(record, out);
                    left--;
                }
                if (commits) {
                    printed.put(record.topicPartition(), CommittedOffset.after(record));
                }
            }
        } finally {
            // If a schema lookup fails, the output still ends with a complete record.
            out.flush();
        }
        if (!printed.isEmpty()) {
            commit(() -> consumer.commit(printed));
            withOffset.addAll(printed.keySet());
        }
        unprinted.forEach(consumer::seek);
        commitStarts();
    }

    /** The maximum can be printed before the start of another partition is known. */
    private void awaitStarts() {
        try {
            consumer.assignment().stream()
                    .filter(each -> !withOffset.contains(each))
                    .forEach(consumer::position);
        } catch (ThalwegException e) {
            terminal.note("the group has no offset in some partitions yet: " + e.getMessage());
        }
    }

    /** Commits the positions while an owned partition has no offset, without which nobody would notice an expiry. */
    private void commitStarts() {
        Set<TopicPartition> owned = consumer.assignment();
        if (commits && !withOffset.containsAll(owned)) {
            withOffset.addAll(consumer.committed(owned).keySet());
            if (!withOffset.containsAll(owned)) {
                commit(consumer::commit);
            }
        }
    }

    private void commit(Runnable commit) {
        try {
            commit.run();
        } catch (ThalwegException e) {
            if (!partitionsMoved(e)) {
                throw e;
            }
            terminal.err().println("note: partitions moved to another member, which prints their last records again");
        }
    }

    /** After an attempt with an unknown outcome, the rejection of a commit is only the cause of its failure. */
    static boolean partitionsMoved(ThalwegException failure) {
        return failure instanceof PartitionsLostException || failure.getCause() instanceof PartitionsLostException;
    }
}
