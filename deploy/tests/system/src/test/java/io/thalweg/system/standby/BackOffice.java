package io.thalweg.system.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.system.chaos.cluster.Patience;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The load beside the {@link Bank}: a queue, a compacted topic, and a topic with many partitions. It notes when each
 * write was acknowledged, and when each of the bank's records was readable.
 */
final class BackOffice implements AutoCloseable {

    private static final int KEYS = 10;
    private static final int MAX_STEPS = 100_000;
    private static final int STEPS_PER_ROUND = 50;
    private static final Duration STEP = Duration.ofMillis(100);
    private static final TopicPartition JOBS = new TopicPartition("jobs", 0);

    private record Stored(
            TopicPartition partition, long offset, @Nullable String value) {
        static Stored of(ConsumerRecord<String, String> record) {
            return new Stored(record.topicPartition(), record.offset(), record.value());
        }
    }

    private final ThalwegClient client;
    private final int widePartitions;
    private final Map<Stored, Instant> acknowledged = new ConcurrentHashMap<>();

    /** The offset below which all jobs were finished, by the time at which that was known. */
    private final NavigableMap<Instant, Long> finished = new ConcurrentSkipListMap<>();

    private final Set<Long> worked;
    private final Producer<String, String> producer;
    private final CompletableFuture<Void> running;
    private volatile boolean closed;

    BackOffice(ThalwegClient client, int widePartitions) {
        this.client = client;
        this.widePartitions = widePartitions;
        Stream.of(
                        NewTopic.named("wide").partitions(widePartitions),
                        NewTopic.named("jobs").partitions(1),
                        NewTopic.named("quiet").partitions(1),
                        NewTopic.named("rates").partitions(1).config("cleanup.policy", "compact"))
                .forEach(topic -> client.admin().createTopic(topic).join());
        producer = client.producer(Serdes.string(), Serdes.string())
                .deliveryTimeout(Sites.PATIENCE)
                .build();
        send("quiet", 0, "only", "record").join();
        send("rates", 0, "deleted", "0").join();
        send("rates", 0, "deleted", null).join();
        worked = work(client);
        send("jobs", 0, "first", "first").join();
        Patience.await("the first job", Sites.PATIENCE, () -> !worked.isEmpty());
        running = CompletableFuture.runAsync(this::run, task -> new Thread(task, "back-office").start());
    }

    /** Starts a worker, and returns the offsets that it receives. */
    private static Set<Long> work(ThalwegClient client) {
        Set<Long> done = ConcurrentHashMap.newKeySet();
        client.listener(Serdes.string(), Serdes.string())
                .group("clerks")
                .topics("jobs")
                .queue()
                .start((job, out) -> done.add(job.offset()));
        return done;
    }

    private void run() {
        try (var observer = client.consumer(Serdes.string(), Serdes.string()).build()) {
            observer.assign(Bank.TOPICS.stream()
                    .flatMap(topic ->
                            IntStream.range(0, Bank.PARTITIONS).mapToObj(index -> new TopicPartition(topic, index)))
                    .toList());
            for (int step = 0; step < MAX_STEPS && !closed; step++) {
                List<CompletableFuture<?>> sent = new ArrayList<>();
                sent.add(send("jobs", 0, "job-" + step, "job-" + step));
                sent.add(send("rates", 0, "rate-" + step % KEYS, Integer.toString(step)));
                for (int index = step % STEPS_PER_ROUND; index < widePartitions; index += STEPS_PER_ROUND) {
                    sent.add(send("wide", index, "key", step + " " + index));
                }
                sent.forEach(CompletableFuture::join);
                long start = client.admin()
                        .queues()
                        .describeStored("clerks")
                        .join()
                        .startOffsets()
                        .getOrDefault(JOBS, 0L);
                finished.put(Instant.now(), start);
                observer.poll(Duration.ZERO).forEach(record -> acknowledged.put(Stored.of(record), Instant.now()));
                Patience.until(STEP, () -> closed);
            }
        }
    }

    private CompletableFuture<?> send(String topic, int index, String key, @Nullable String value) {
        return producer.send(ProducerRecord.of(topic, key, value).toPartition(index))
                .thenAccept(stored -> acknowledged.put(
                        new Stored(new TopicPartition(topic, index), stored.offset(), value), Instant.now()));
    }

    /** Whether every kind of work was acknowledged before a time. Fails if the load has failed. */
    boolean hasWorkedBefore(Instant time) {
        assertThat(running).isNotDone();
        return finished.headMap(time).values().stream().anyMatch(start -> start > KEYS)
                && before(time, "wide").stream()
                                .map(Stored::partition)
                                .distinct()
                                .count()
                        == widePartitions
                && before(time, "statements").stream()
                                .filter(line -> String.valueOf(line.value()).startsWith("-"))
                                .count()
                        > KEYS;
    }

    private List<Stored> before(Instant time, String topic) {
        return acknowledged.entrySet().stream()
                .filter(write -> write.getValue().isBefore(time))
                .map(Map.Entry::getKey)
                .filter(write -> write.partition().topic().equals(topic))
                .toList();
    }

    /** Checks that a cluster has each record that was acknowledged before a time, once, and returns their number. */
    long checkRecords(ThalwegClient restored, Instant time) {
        long count = 0;
        for (String topic : Stream.concat(Bank.TOPICS.stream(), Stream.of("quiet", "wide", "jobs"))
                .toList()) {
            Set<Stored> found =
                    BankAudit.read(restored, topic).stream().map(Stored::of).collect(Collectors.toSet());
            assertThat(before(time, topic)).as(topic).isNotEmpty().allMatch(found::contains);
            assertThat(found.stream().map(Stored::value).distinct().count())
                    .as("distinct records in %s", topic)
                    .isEqualTo(found.size());
            count += before(time, topic).size();
        }
        Map<String, Long> rates = new HashMap<>();
        BankAudit.read(restored, "rates")
                .forEach(rate -> rates.compute(rate.key(), (key, old) -> rate.value() == null ? null : rate.offset()));
        long last =
                before(time, "rates").stream().mapToLong(Stored::offset).max().orElseThrow();
        assertThat(rates.values())
                .as("the last offsets of the keys")
                .hasSize(KEYS)
                .allMatch(offset -> offset > last - KEYS);
        return count;
    }

    /** Checks that a worker gets the jobs that the source never finished, and none that were finished before a time. */
    void checkQueue(ThalwegClient restored, Instant time) {
        long start = restored.admin()
                .queues()
                .describeStored("clerks")
                .join()
                .startOffsets()
                .getOrDefault(JOBS, 0L);
        assertThat(start).isGreaterThanOrEqualTo(finished.lowerEntry(time).getValue());
        int kept = BankAudit.read(restored, "jobs").size();
        long last = restored.producer(Serdes.string(), Serdes.string())
                .build()
                .send("jobs", "last", "last")
                .join()
                .offset();
        Set<Long> done = work(restored);
        Patience.await(
                "all jobs",
                Sites.PATIENCE,
                () -> done.contains(last)
                        && LongStream.range(0, kept)
                                .allMatch(offset -> worked.contains(offset) || done.contains(offset)));
        assertThat(worked).as("the offsets of the lost cluster").allMatch(offset -> offset < last);
        assertThat(done).allMatch(offset -> offset >= start);
    }

    /** Does not wait for the lost cluster. */
    @Override
    public void close() {
        closed = true;
        var closer = new Thread(client::close, "back-office-close");
        closer.setDaemon(true);
        closer.start();
    }
}
