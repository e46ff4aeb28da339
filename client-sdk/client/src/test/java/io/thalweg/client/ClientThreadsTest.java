package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.client.api.observe.Metric;
import io.thalweg.client.api.observe.MetricListener;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeCluster;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How many threads clients have, and how often these wake up. */
@Timeout(120)
final class ClientThreadsTest {
    private static final String TIMER = "thalweg-timer";
    private static final String NETWORK = "thalweg-net-.*";
    private static final String FETCHES = "thalweg-net-fetch-.*";
    private static final String LOOP = "thalweg-\\d+-loop";
    private static final String SEND_LOOP = "thalweg-\\d+-producer.*";
    private static final int KEEPALIVES = 2;

    private final FakeCluster cluster;
    private final List<ThalwegClient> clients = new ArrayList<>();
    /** Separates the clients of this test, and their threads, from those of other tests. */
    private final ClassLoader application = new ClassLoader(getClass().getClassLoader()) {};

    ClientThreadsTest() throws Exception {
        cluster = FakeCluster.start(1);
        cluster.createTopic("orders", 1);
    }

    @AfterEach
    void stop() {
        clients.forEach(ThalwegClient::close);
        cluster.close();
    }

    @Test
    void shouldShareThreadsUntilTheLastClientCloses() {
        List<Producer<String, String>> producers = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            producers.add(startProducer(application));
        }

        assertThat(threads(TIMER)).hasSize(1);
        assertThat(threads(NETWORK))
                .hasSizeBetween(1, Math.max(4, Runtime.getRuntime().availableProcessors() / 2));

        clients.subList(0, 39).forEach(ThalwegClient::close);
        send(producers.get(39));
        assertThat(threads(TIMER)).hasSize(1);

        clients.get(39).close();
        await().atMost(Duration.ofSeconds(60)).until(() -> threads("thalweg-.*").isEmpty());
        send(startProducer(application));
    }

    @Test
    void shouldDialFetchesOnTheirOwnNetworkThreads() {
        startProducer(application);
        assertThat(threads(FETCHES)).isEmpty();

        var consumer = clients.get(0)
                .consumer(Serdes.string(), Serdes.string())
                .group("billing")
                .build();
        consumer.subscribe(List.of("orders"));

        assertThat(consumer.poll(Duration.ofSeconds(60))).hasSize(1);
        assertThat(threads(FETCHES)).isNotEmpty();
        clients.get(0).close();
        await().atMost(Duration.ofSeconds(60)).until(() -> threads(NETWORK).isEmpty());
    }

    @Test
    void shouldRunCallbacksWithTheClassLoaderOfTheirApplication() throws Exception {
        ClassLoader other = new ClassLoader(getClass().getClassLoader()) {};
        startProducer(other);
        startProducer(application);

        try (var producer = clients.get(1)
                .producer(Serdes.string(), Serdes.string())
                .linger(Duration.ofHours(1))
                .build()) {
            var loader = producer.send("orders", "k", "v")
                    .thenApply(stored -> Thread.currentThread().getContextClassLoader());
            producer.flush();

            assertThat(loader.get()).isSameAs(application);
        }
    }

    /** A listener that waits, as for another client's send, would stop the sockets of all clients. */
    @Test
    void shouldKeepMetricListenersOffTheNetworkThreads() {
        Producer<String, String> producer = startProducer(application);
        ThalwegClient client = clients.get(0);
        Set<String> samples = ConcurrentHashMap.newKeySet();
        client.metrics().addListener(new MetricListener() {
            @Override
            public void onSample(Metric metric, double value) {
                samples.add(metric.name() + " on " + Thread.currentThread().getName());
            }
        });
        var consumer = client.consumer(Serdes.string(), Serdes.string())
                .group("billing")
                .build();
        consumer.subscribe(List.of("orders"));
        consumer.poll(Duration.ofSeconds(60));

        for (int i = 0; i < 10; i++) {
            send(producer);
            consumer.poll(Duration.ofSeconds(60));
            consumer.commit();
        }
        send(producer);
        await().until(() -> samples.stream().anyMatch(sample -> sample.startsWith("thalweg.consumer.commit.latency")));

        assertThat(samples)
                .noneMatch(sample -> sample.matches(".* on " + NETWORK))
                .anyMatch(sample -> sample.startsWith("thalweg.producer.send.latency"))
                .anyMatch(sample -> sample.startsWith("thalweg.consumer.commit.latency"));
    }

    /** With ticks, these threads woke 30 times for each keepalive. */
    @Test
    void shouldWakeOnlyForKeepalivesWhileIdle() {
        startProducer(application);
        awaitKeepalives(1, () -> {});
        long sendLoop = wakeUps(SEND_LOOP);
        long others = wakeUps(TIMER, LOOP);

        int keepalives = awaitKeepalives(KEEPALIVES, () -> {});

        assertThat(wakeUps(SEND_LOOP) - sendLoop).isLessThanOrEqualTo(keepalives);
        assertThat(wakeUps(TIMER, LOOP) - others).isLessThanOrEqualTo(6L * keepalives);
    }

    @Test
    void shouldNotTickForOccasionalRecords() {
        Producer<String, String> producer = startProducer(application);
        awaitKeepalives(1, () -> send(producer));
        long before = wakeUps(TIMER, LOOP, SEND_LOOP);

        int keepalives = awaitKeepalives(KEEPALIVES, () -> send(producer));

        assertThat(wakeUps(TIMER, LOOP, SEND_LOOP) - before).isLessThanOrEqualTo(18L * keepalives);
    }

    /** Runs the action five times a second meanwhile. Returns the number of keepalives, which may be higher. */
    private int awaitKeepalives(int count, Runnable action) {
        int before = cluster.broker(1).watchRequests();
        await().forever().pollInterval(Duration.ofMillis(200)).until(() -> {
            action.run();
            return cluster.broker(1).watchRequests() >= before + count;
        });
        return cluster.broker(1).watchRequests() - before;
    }

    /** Returns a producer with a client of its own, after its first record. */
    private Producer<String, String> startProducer(ClassLoader loader) {
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            ThalwegClient client = cluster.client().connect();
            clients.add(client);
            Producer<String, String> producer =
                    client.producer(Serdes.string(), Serdes.string()).build();
            send(producer);
            return producer;
        } finally {
            thread.setContextClassLoader(previous);
        }
    }

    private static void send(Producer<String, String> producer) {
        producer.sendAndWait(ProducerRecord.of("orders", "k", "v"));
    }

    private List<Thread> threads(String namePattern) {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> application.equals(thread.getContextClassLoader()))
                .filter(thread -> thread.getName().matches(namePattern))
                .toList();
    }

    /** A thread that has woken up waits again, which the JVM counts. */
    private long wakeUps(String... namePatterns) {
        List<Thread> threads = threads(String.join("|", namePatterns));
        assertThat(threads).isNotEmpty();
        return threads.stream()
                .map(thread -> ManagementFactory.getThreadMXBean().getThreadInfo(thread.threadId()))
                .mapToLong(info -> info == null ? 0 : info.getWaitedCount())
                .sum();
    }
}
