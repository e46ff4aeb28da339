package io.thalweg.system.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.Ordering;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.harness.ReleaseOnly;
import io.thalweg.system.chaos.cluster.BrokerSet;
import io.thalweg.system.chaos.cluster.Patience;
import io.thalweg.system.chaos.network.NetworkKind;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Ten million scheduled jobs in one partition, on three brokers with the default heap. Two queues read them, one with
 * order by key and one without. Prints how long a job that is due takes.
 */
@ReleaseOnly("takes minutes; ShareScheduleTest checks the cost per job")
final class ScheduledJobsIT {
    private static final Path HOME = Path.of("../../..").toAbsolutePath().normalize();
    private static final String TOPIC = "reminders";
    private static final int JOBS = 10_000_000;
    private static final List<Ordering> QUEUES = List.of(Ordering.NONE, Ordering.BY_KEY);

    /** The time of the first delivery, by queue and value. */
    private final Map<String, Long> deliveredNanos = new ConcurrentHashMap<>();

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void shouldDeliverDueJobsBeforeAndAfterAFailover(@TempDir Path directory) {
        try (BrokerSet brokers = BrokerSet.of(HOME, directory, "6s", BrokerSet.SIZE, NetworkKind.LOOPBACK)) {
            brokers.heal();
            Patience.await("ready brokers", Duration.ofMinutes(2), brokers::areReady);
            try (ThalwegClient client = Applications.connect(brokers);
                    Producer<String, String> producer =
                            client.producer(Serdes.string(), Serdes.string()).build()) {
                client.admin().createTopic(new NewTopic(TOPIC, 1, 3, Map.of())).join();
                schedule(producer);
                List<Listener> listeners =
                        QUEUES.stream().map(order -> listen(client, order)).toList();
                try {
                    check(brokers, client, producer);
                } finally {
                    listeners.forEach(Listener::close);
                }
            }
            assertThat(brokers.alarms()).isEmpty();
        }
    }

    private void check(BrokerSet brokers, ThalwegClient client, Producer<String, String> producer) {
        deliver(producer, "first read", Duration.ofMinutes(3));
        deliver(producer, "steady state", Duration.ofSeconds(10));
        var leader = brokers.broker(
                client.admin().describeTopic(TOPIC).join().partitions().get(0).leader());
        leader.metrics()
                .lines()
                .filter(line -> line.matches("thalweg.*(queue|share).*") && line.contains("bytes"))
                .forEach(System.out::println);

        leader.kill();
        producer.sendAndWait(ProducerRecord.of(TOPIC, "user-7", "behind"));
        deliver(producer, "new leader", Duration.ofSeconds(10));

        assertThat(deliveredNanos).doesNotContainKeys("BY_KEY behind", "BY_KEY later", "NONE later");
        var queues = client.admin().queues();
        var partition = new TopicPartition(TOPIC, 0);
        assertThat(queues.listScheduled("BY_KEY", partition, JOBS - 5, 10).join())
                .hasSize(5);
        assertThat(queues.cancelScheduled("BY_KEY", partition, 7).join()).isTrue();
        // Only this job waits for the new leader's whole index.
        Patience.await(
                "the next job of the key", Duration.ofSeconds(80), () -> deliveredNanos.containsKey("BY_KEY behind"));
    }

    private static void schedule(Producer<String, String> producer) {
        Random random = new Random(1);
        Instant tomorrow = Instant.now().plus(Duration.ofDays(1));
        List<CompletableFuture<?>> sent = new ArrayList<>();
        for (int job = 1; job <= JOBS; job++) {
            sent.add(producer.send(ProducerRecord.of(TOPIC, "user-" + (job - 1), "later")
                    .createdAt(tomorrow.plusMillis(random.nextInt(86_400_000)))));
            if (job % 100_000 == 0) {
                sent.forEach(CompletableFuture::join);
                sent.clear();
            }
        }
    }

    private Listener listen(ThalwegClient client, Ordering order) {
        return client.listener(Serdes.string(), Serdes.string())
                .group(order.name())
                .topics(TOPIC)
                .queue()
                .scheduled()
                .ordered(order)
                .start((job, out) -> deliveredNanos.putIfAbsent(order + " " + job.value(), System.nanoTime()));
    }

    private void deliver(Producer<String, String> producer, String value, Duration limit) {
        long startNanos = System.nanoTime();
        producer.sendAndWait(ProducerRecord.of(TOPIC, value, value));
        for (Ordering order : QUEUES) {
            String name = order + " " + value;
            Patience.await(name, limit, () -> deliveredNanos.containsKey(name));
            System.out.println(name + ": " + (deliveredNanos.getOrDefault(name, 0L) - startNanos) / 1_000_000 + " ms");
        }
    }
}
