package io.thalweg.system.chaos.storage;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.system.chaos.load.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * The records of a storage soak. Topics with different lifetimes are written together, so that nearly every file of a
 * broker contains both records that expire soon and records that stay.
 */
public final class SoakRecords {
    /** The upper bound of the rate. What expires between two retention passes needs disk space, too. */
    private static final long MAX_BYTES_PER_SECOND = 40L << 20;

    private static final long BUSY_BYTES_PER_PARTITION = 8L << 20;
    /** Retention counts the headers of batches and records, and deletes whole batches. */
    private static final long MIN_BUSY_BYTES_PER_PARTITION = BUSY_BYTES_PER_PARTITION * 9 / 10;

    private static final int RECORDS_PER_ROUND = 256;
    private static final int COMPACTED_PER_ROUND = 4;
    private static final int IDLE_RECORDS = 32;

    private final NumberedTopic busy =
            new NumberedTopic(new Topic("busy", 3), Map.of("retention.bytes", Long.toString(BUSY_BYTES_PER_PARTITION)));
    private final NumberedTopic kept = new NumberedTopic(new Topic("kept", 3), Map.of("retention.ms", "-1"));
    private final NumberedTopic idle = new NumberedTopic(new Topic("idle", 16), Map.of("retention.ms", "-1"));
    private final NumberedTopic compacted =
            new NumberedTopic(new Topic("compacted", 2), Map.of("cleanup.policy", "compact"));
    private final AtomicLong acknowledgedBytes = new AtomicLong();
    private final ThalwegClient client;
    private final SoakPlan plan;

    /** Creates the topics. */
    public SoakRecords(ThalwegClient client, SoakPlan plan) {
        this.client = client;
        this.plan = plan;
        all().forEach(topic -> topic.create(client));
    }

    private Stream<NumberedTopic> all() {
        return Stream.of(busy, kept, idle, compacted);
    }

    public List<Topic> topics() {
        return all().map(NumberedTopic::topic).toList();
    }

    /** From any thread. */
    public long acknowledgedBytes() {
        return acknowledgedBytes.get();
    }

    /** Writes all records of the plan, and throws if one fails. A delay is not made up for by a burst. */
    public void write() throws InterruptedException {
        long roundNanos =
                TimeUnit.SECONDS.toNanos(RECORDS_PER_ROUND * (long) NumberedTopic.VALUE_BYTES) / MAX_BYTES_PER_SECOND;
        Producer<Long, byte[]> producer =
                client.producer(Serdes.longs(), Serdes.bytes()).build();
        try {
            send(producer, idle, IDLE_RECORDS).join();
            CompletableFuture<Void> previous = CompletableFuture.completedFuture(null);
            while (acknowledgedBytes() < plan.writtenBytes()) {
                long nextRound = System.nanoTime() + roundNanos;
                int keptRecords = keptRecordsDue();
                CompletableFuture<Void> round = CompletableFuture.allOf(
                        send(producer, kept, keptRecords),
                        send(producer, compacted, COMPACTED_PER_ROUND),
                        send(producer, busy, RECORDS_PER_ROUND - COMPACTED_PER_ROUND - keptRecords));
                previous.join();
                previous = round;
                TimeUnit.NANOSECONDS.sleep(nextRound - System.nanoTime());
            }
            previous.join();
        } finally {
            producer.close(Duration.ofSeconds(1));
        }
    }

    /**
     * Half of each round is kept until nine tenths of the final amount are there, so that the disk is nearly as full as
     * planned for most of the run. The rest is spread evenly over the whole run.
     */
    private int keptRecordsDue() {
        long target = plan.liveBytes() - busy.topic().partitions() * BUSY_BYTES_PER_PARTITION;
        double progress = (double) acknowledgedBytes() / plan.writtenBytes();
        long missing = (long) (target * (0.9 + 0.1 * progress)) - kept.writtenBytes();
        return (int) Math.max(0, Math.min(RECORDS_PER_ROUND / 2, missing / NumberedTopic.VALUE_BYTES));
    }

    private CompletableFuture<Void> send(Producer<Long, byte[]> producer, NumberedTopic topic, int records) {
        List<CompletableFuture<?>> sent = new ArrayList<>();
        long bytes = 0;
        for (int count = 0; count < records; count++) {
            var record = topic.next();
            bytes += record.value() == null ? 0 : NumberedTopic.VALUE_BYTES;
            sent.add(producer.send(record));
        }
        long sentBytes = bytes;
        return CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> acknowledgedBytes.addAndGet(sentBytes));
    }

    /** Reads every retained record from the current leaders and checks it. Only after {@link #write} has returned. */
    public void verify() {
        kept.verifyNewest(client, Long.MAX_VALUE);
        idle.verifyNewest(client, Long.MAX_VALUE);
        busy.verifyNewest(client, MIN_BUSY_BYTES_PER_PARTITION);
        compacted.verifyTable(client);
    }
}
