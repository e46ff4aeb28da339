package io.thalweg.system.chaos;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.TopicAlteration;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.ListenerBuilder;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.system.chaos.cluster.BrokerSet;
import io.thalweg.system.chaos.cluster.Patience;
import io.thalweg.system.chaos.history.Sight;
import io.thalweg.system.chaos.load.Dump;
import io.thalweg.system.chaos.load.Topic;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two topics grow twice under load, while a listener and an ordered queue lag behind. During the second growth, the
 * leader of a parent is killed. Only the topic with {@code key.order=none} may be handled out of order.
 */
final class GrowthIT {
    private static final String ORDERED = "orders";
    private static final String WAIVED = "clicks";
    private static final int KEYS = 40;
    private static final int BACKLOG = 3_000;
    private static final int RECORDS_PER_PHASE = 300;
    private static final Duration SEND_INTERVAL = Duration.ofMillis(5);
    private static final Duration SLOW_HANDLING = Duration.ofMillis(300);
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong acknowledged = new AtomicLong();
    private final AtomicLong longestPauseNanos = new AtomicLong();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private volatile boolean loaded = true;

    /** Counts the records whose first delivery follows that of a later record of the same key. */
    private static final class Reader {
        private final Set<Long> handled = new HashSet<>();
        private final Map<Long, Long> highest = new HashMap<>();
        private int reordered;

        synchronized void handle(long number) {
            if (handled.add(number) && highest.merge(number % KEYS, number, Math::max) > number) {
                reordered++;
            }
        }

        synchronized int handled() {
            return handled.size();
        }

        synchronized int reordered() {
            return reordered;
        }
    }

    @Test
    void shouldKeepTheOrderOfEachKey(@TempDir Path folder) throws Exception {
        Path home = Path.of("../../..").toAbsolutePath().normalize();
        try (BrokerSet brokers = BrokerSet.of(home, folder, "3s")) {
            brokers.heal();
            await("start", brokers::areReady);
            try (ThalwegClient client = Applications.connect(brokers)) {
                Admin admin = client.admin();
                admin.createTopic(NewTopic.named(ORDERED).partitions(1).replicas(3))
                        .join();
                admin.createTopic(
                                NewTopic.named(WAIVED).partitions(1).replicas(3).config("key.order", "none"))
                        .join();
                run(brokers, client);
            }
        }
    }

    private void run(BrokerSet brokers, ThalwegClient client) {
        List<Reader> ordered = List.of(new Reader(), new Reader());
        List<Reader> waived = List.of(new Reader(), new Reader());
        try (var _ = listen(client, ORDERED, false, ordered.getFirst());
                var _ = listen(client, ORDERED, true, ordered.getLast());
                var _ = listen(client, WAIVED, false, waived.getFirst());
                var _ = listen(client, WAIVED, true, waived.getLast())) {
            var load = CompletableFuture.supplyAsync(() -> write(client), Thread::startVirtualThread);
            try {
                await(
                        "backlog",
                        () -> acknowledged.get() > BACKLOG
                                && ordered.stream().allMatch(reader -> reader.handled() > 0));
                measure("no growth", () -> {});
                measure("growth to 2", () -> grow(client.admin(), 2));
                await(
                        "fence",
                        () -> client.admin().listTopicSplits(ORDERED).join().stream()
                                .anyMatch(split -> split.fenceOf(1) >= 0));
                int leader = client.admin()
                        .describeTopic(ORDERED)
                        .join()
                        .partitions()
                        .getFirst()
                        .leader();
                measure("growth to 6, with a crash", () -> {
                    grow(client.admin(), 6);
                    brokers.broker(leader).kill();
                });
            } finally {
                loaded = false;
            }
            long total = load.join();
            assertThat(failures).isEmpty();
            await(
                    "all records",
                    () -> ordered.stream().allMatch(reader -> reader.handled() == total)
                            && waived.stream().allMatch(reader -> reader.handled() == total));
            System.out.println(total + " records; reordered without key order: "
                    + waived.stream().map(Reader::reordered).toList());

            assertThat(Dump.of(client, "dump", new Topic(ORDERED, 6)))
                    .map(Sight::value)
                    .doesNotHaveDuplicates()
                    .hasSize(Math.toIntExact(total));
            assertThat(ordered).map(Reader::reordered).containsExactly(0, 0);
            assertThat(waived).map(Reader::reordered).doesNotContain(0);
        }
    }

    private Listener listen(ThalwegClient client, String topic, boolean queue, Reader reader) {
        ListenerBuilder<String, Long> builder = client.listener(Serdes.string(), Serdes.longs())
                .group(topic + (queue ? "-queue" : "-listener"))
                .topics(topic);
        return (queue ? builder.queue() : builder).start((record, _) -> {
            if (loaded) {
                LockSupport.parkNanos(SLOW_HANDLING.toNanos());
            }
            reader.handle(requireNonNull(record.value()));
        });
    }

    /** The ordered topic is last, so that a crash can follow at once. */
    private static void grow(Admin admin, int partitions) {
        admin.alterTopic(TopicAlteration.of(WAIVED).partitions(partitions)).join();
        admin.alterTopic(TopicAlteration.of(ORDERED).partitions(partitions)).join();
    }

    /** Prints the longest time that a record of the ordered topic has waited for its acknowledgement. */
    private void measure(String phase, Runnable change) {
        longestPauseNanos.set(0);
        change.run();
        long until = sent.get() + RECORDS_PER_PHASE;
        await(phase, () -> acknowledged.get() >= until || !failures.isEmpty());
        System.out.println(phase + ": the longest pause was "
                + Duration.ofNanos(longestPauseNanos.get()).toMillis() + " ms");
    }

    /** Returns the number of records in each topic. */
    private long write(ThalwegClient client) {
        try (Producer<String, Long> producer =
                client.producer(Serdes.string(), Serdes.longs()).build()) {
            while (loaded) {
                long number = sent.getAndIncrement();
                long startNanos = System.nanoTime();
                String key = "key-" + number % KEYS;
                var _ = producer.send(WAIVED, key, number);
                var _ = producer.send(ORDERED, key, number).whenComplete((_, failure) -> {
                    if (failure != null) {
                        failures.add(failure);
                    }
                    longestPauseNanos.accumulateAndGet(System.nanoTime() - startNanos, Math::max);
                    acknowledged.incrementAndGet();
                });
                if (number > BACKLOG) {
                    LockSupport.parkNanos(SEND_INTERVAL.toNanos());
                }
            }
        }
        return sent.get();
    }

    private static void await(String what, BooleanSupplier condition) {
        Patience.await(what, PATIENCE, condition);
    }
}
