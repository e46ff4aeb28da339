package io.thalweg.system.chaos.storage;

import static org.assertj.core.api.Assertions.assertThat;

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
    private static final long BUSY_BYTES_PER_PARTITION = 8L << 20;
    /** Retention counts the headers of batches and records, and deletes whole batches. */
    private static final long MIN_BUSY_BYTES_PER_PARTITION = BUSY_BYTES_PER_PARTITION * 9 / 10;

    private static final int RECORDS_PER_ROUND = 256;
    private static final int COMPACTED_PER_ROUND = 4;
    private static final int IDLE_RECORDS = 32;

    private final NumberedTopic busy;
    private final NumberedTopic kept;
    private final NumberedTopic idle = new NumberedTopic(new Topic("idle", 16), Map.of("retention.ms", "-1"), false);
    private final NumberedTopic compacted =
            new NumberedTopic(new Topic("compacted", 2), Map.of("cleanup.policy", "compact"), false);
    private final AtomicLong acknowledgedBytes = new AtomicLong();
    private final ThalwegClient client;
    private final SoakPlan plan;
    private long roundBytes;

    /** Creates the topics. */
    public SoakRecords(ThalwegClient client, SoakPlan plan) {
        this.client = client;
        this.plan = plan;
        busy = new NumberedTopic(
                new Topic("busy", 3),
                Map.of("retention.bytes", Long.toString(BUSY_BYTES_PER_PARTITION)),
                plan.batches() == SoakPlan.Batches.SMALL);
        kept = new NumberedTopic(
                new Topic("kept", 3), Map.of("retention.ms", "-1"), plan.batches() != SoakPlan.Batches.LARGE);
        all().forEach(topic -> topic.create(client, plan.brokers()));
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
        Producer<Long, byte[]> unbatched =
                client.producer(Serdes.longs(), Serdes.bytes()).batchSize(1).build();
        Producer<Long, byte[]> producer =
                client.producer(Serdes.longs(), Serdes.bytes()).build();
        try {
            send(producer, idle, IDLE_RECORDS).join();
            CompletableFuture<Void> previous = CompletableFuture.completedFuture(null);
            while (acknowledgedBytes() < plan.writtenBytes()) {
                long began = System.nanoTime();
                roundBytes = 0;
                int keptRecords = keptRecordsDue();
                CompletableFuture<Void> round = CompletableFuture.allOf(
                        send(kept.isSmall() ? unbatched : producer, kept, keptRecords),
                        send(producer, compacted, COMPACTED_PER_ROUND),
                        send(
                                busy.isSmall() ? unbatched : producer,
                                busy,
                                RECORDS_PER_ROUND - COMPACTED_PER_ROUND - keptRecords));
                previous.join();
                previous = round;
                if (!isFarFromFull()) {
                    TimeUnit.NANOSECONDS.sleep(
                            began + TimeUnit.SECONDS.toNanos(roundBytes) / plan.bytesPerSecond() - System.nanoTime());
                }
            }
            previous.join();
        } finally {
            unbatched.close(Duration.ofSeconds(1));
            producer.close(Duration.ofSeconds(1));
        }
    }

    /**
     * Half of each round is kept until nine tenths of the final amount are there, so that the disk is nearly as full as
     * planned for most of the run. The rest is spread evenly over four fifths of the run.
     */
    private int keptRecordsDue() {
        long target = plan.liveBytes() - busy.topic().partitions() * BUSY_BYTES_PER_PARTITION;
        double progress = Math.min(1, 1.25 * (double) acknowledgedBytes() / (double) plan.writtenBytes());
        long missing = (long) (target * (0.9 + 0.1 * progress)) - kept.count() * kept.retainedBytesPerRecord();
        return (int) Math.max(
                0,
                Math.min(RECORDS_PER_ROUND * (isFarFromFull() ? 7 : 4) / 8, missing / kept.retainedBytesPerRecord()));
    }

    /** To save time, a large disk is filled at full speed and mostly with kept records, up to the last 3 GiB. */
    private boolean isFarFromFull() {
        return plan.liveBytes() - kept.count() * kept.retainedBytesPerRecord() > 3L << 30;
    }

    private CompletableFuture<Void> send(Producer<Long, byte[]> producer, NumberedTopic topic, int records) {
        List<CompletableFuture<?>> sent = new ArrayList<>();
        long bytes = 0;
        for (int count = 0; count < records; count++) {
            var record = topic.next();
            bytes += record.value() == null ? 0 : topic.writtenBytesPerRecord();
            sent.add(producer.send(record));
        }
        roundBytes += bytes;
        long sentBytes = bytes;
        return CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> acknowledgedBytes.addAndGet(sentBytes));
    }

    /** Reads every retained record from the current leaders and checks it. Only after {@link #write} has returned. */
    public void verify() {
        assertThat(keptRecordsDue())
                .as("records that are missing from the planned size")
                .isZero();
        kept.verifyNewest(client, Long.MAX_VALUE);
        idle.verifyNewest(client, Long.MAX_VALUE);
        busy.verifyNewest(client, MIN_BUSY_BYTES_PER_PARTITION);
        compacted.verifyTable(client);
    }
}
