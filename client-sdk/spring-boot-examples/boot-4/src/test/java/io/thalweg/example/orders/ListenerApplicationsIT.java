package io.thalweg.example.orders;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.spring.ThalwegBatch;
import io.thalweg.spring.ThalwegHeaders;
import io.thalweg.spring.ThalwegListener;
import io.thalweg.spring.ThalwegListeners;
import io.thalweg.testkit.ThalwegCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.messaging.handler.annotation.Header;

/** Small applications against one real broker. */
final class ListenerApplicationsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static ThalwegCluster cluster;
    private static Producer<String, String> producer;

    @BeforeAll
    static void start() {
        cluster = ThalwegCluster.start(1);
        producer = cluster.client().producer(Serdes.string(), Serdes.string()).build();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static void topic(String name, String... values) {
        cluster.client().admin().createTopic(NewTopic.named(name).partitions(1)).join();
        Stream.of(values)
                .map(value -> producer.send(name, "ada", value))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static List<String> read(String topic, int count) {
        List<String> values = new ArrayList<>();
        try (var consumer =
                cluster.client().consumer(Serdes.string(), Serdes.string()).build()) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            await().atMost(PATIENCE).pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(50)).forEach(record -> values.add(record.value()));
                return values.size() >= count;
            });
        }
        return values;
    }

    @EnableAutoConfiguration
    static class Application {}

    private static ConfigurableApplicationContext run(Class<?> bean, String... settings) {
        SpringApplication application = new SpringApplication(Application.class, bean);
        application.setDefaultProperties(Map.of("thalweg.bootstrap", cluster.bootstrap()));
        return application.run(settings);
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, property = "type")
    interface Event {}

    record Paid(int cents) implements Event {}

    record Refunded(int cents) implements Event {}

    interface Checkout {}

    static class Till implements Checkout {
        @ThalwegListener(topics = "baskets", group = "till-#{T(java.util.UUID).randomUUID()}")
        List<ProducerRecord<String, String>> split(String basket) {
            return Stream.of(basket.split(","))
                    .map(item -> ProducerRecord.of("items", item, item))
                    .toList();
        }

        @ThalwegListener(topics = "baskets", group = "payments", sendTo = "events")
        List<Event> pay(String basket) {
            return List.of(new Paid(5), new Refunded(5));
        }
    }

    static class Shop {
        @Bean
        Checkout checkout() {
            return new Till();
        }
    }

    static class Cashier {
        @ThalwegListener(topics = "carts", group = "cashier", sendTo = "receipts")
        List<Event> pay(String cart) {
            return List.of(new Paid(cart.length()));
        }
    }

    @Test
    void shouldWriteResultsInTransactionsIfExactlyOnceIsSet() {
        topic("carts", "apple");
        topic("receipts");
        TopicPartition receipts = new TopicPartition("receipts", 0);

        try (var context = run(Cashier.class, "--thalweg.listener.exactly-once=true")) {
            context.getBean(Cashier.class);

            assertThat(read("receipts", 1)).containsExactly("[{\"type\":\"Paid\",\"cents\":5}]");
            assertThat(cluster.client()
                            .admin()
                            .listOffsets(Map.of(receipts, Position.latest()))
                            .join())
                    .as("a commit marker follows the record")
                    .hasEntrySatisfying(
                            receipts, end -> assertThat(end.offset()).isEqualTo(2));
        }
    }

    @Test
    void shouldRunTheListenersOfALazyBeanAndSendTheirLists() {
        topic("baskets", "apple,bread");
        topic("items");
        topic("events");

        try (var context = run(Shop.class, "--spring.main.lazy-initialization=true")) {
            context.getBean(Checkout.class);

            assertThat(read("items", 2)).containsExactly("apple", "bread");
            assertThat(read("events", 1))
                    .containsExactly("[{\"type\":\"Paid\",\"cents\":5},{\"type\":\"Refunded\",\"cents\":5}]");
            assertThat(cluster.client().admin().listGroups().join().toString()).containsPattern("till-[-0-9a-f]{36}");
        }
    }

    static class Indexer {
        @ThalwegBatch(size = "2")
        @ThalwegListener(topics = "pages", attempts = "1", deadLetters = "pages.dead", sendTo = "index")
        String index(List<String> pages, @Header(ThalwegHeaders.OFFSET) List<Long> offsets) {
            if (pages.contains("bad")) {
                throw new IllegalArgumentException("cannot index " + pages);
            }
            return pages + " at " + offsets;
        }
    }

    @Test
    void shouldHandleBatchesAndGiveUpOnlyTheBadRecord() {
        topic("pages");
        topic("index");

        try (var context = run(Indexer.class)) {
            Listener listener = context.getBean(ThalwegListeners.class)
                    .all()
                    .values()
                    .iterator()
                    .next();
            listener.pause();
            List<Long> at = Stream.of("a", "b", "bad", "c")
                    .map(page -> producer.send("pages", "ada", page).join().offset())
                    .toList();
            await().atMost(PATIENCE).until(() -> listener.health().inFlight() == 4);
            listener.resume();

            assertThat(read("index", 2)).containsExactly("[a, b] at " + at.subList(0, 2), "[c] at " + at.subList(3, 4));
            assertThat(read("pages.dead", 1)).containsExactly("bad");
        }
    }

    static class Mailer {
        @ThalwegListener(topics = "mails", group = "mailer", sendTo = "sent-mails")
        String send(String mail) {
            return mail + " sent";
        }
    }

    @Test
    void shouldSwitchToAQueueThatAnOperatorHasTuned() {
        topic("mails", "welcome", "invoice");
        topic("sent-mails");
        cluster.client()
                .admin()
                .queues()
                .create("mailer", Map.of("order", "key", "retry.backoff.ms", "7"))
                .join();

        try (var context = run(Mailer.class, "--thalweg.listener.queue=true")) {
            assertThat(read("sent-mails", 2)).containsExactly("welcome sent", "invoice sent");
            assertThat(context.getBean(ThalwegListeners.class).all()).hasSize(1);
        }
    }

    /** Has a schema file. */
    record Parcel(int grams) {}

    static class Depot {
        @ThalwegListener(topics = "goods", group = "packers", sendTo = "parcels")
        Parcel pack(Parcel content) {
            return new Parcel(content.grams() + 20);
        }

        @ThalwegListener(topics = "parcels", group = "scales", queue = "true", sendTo = "labels")
        String weigh(Parcel parcel) {
            return parcel.grams() + " g";
        }
    }

    @Test
    void shouldUseTheRegistryOfTheClusterIfItIsEnabled() {
        topic("goods", "{\"grams\":500}");
        topic("labels");
        cluster.client()
                .admin()
                .createTopic(NewTopic.named("parcels").partitions(1).config("value.schema.validation", "id"))
                .join();

        try (var context = run(Depot.class, "--thalweg.schema-registry.enabled=true")) {
            context.getBean(Depot.class);

            assertThat(read("labels", 1)).containsExactly("520 g");
            assertThat(cluster.client()
                            .schemas()
                            .get("parcels-value", 1)
                            .join()
                            .schema()
                            .text())
                    .contains("grams");
        }
    }

    static class Misspelt {
        @ThalwegListener(topics = "odrers", group = "misspelt")
        void on(String order) {}
    }

    @Test
    void shouldBeDownWhileATopicDoesNotExist() {
        try (var context = run(Misspelt.class)) {
            HealthIndicator indicator = context.getBean("thalwegHealthIndicator", HealthIndicator.class);

            await().atMost(PATIENCE).untilAsserted(() -> {
                Health health = Objects.requireNonNull(indicator.health());
                assertThat(health.toString()).contains("WAITING_FOR_TOPIC", "odrers");
                assertThat(health.getStatus()).isEqualTo(Status.DOWN);
            });
            topic("odrers");
            await().atMost(PATIENCE)
                    .until(() -> Objects.requireNonNull(indicator.health())
                            .getStatus()
                            .equals(Status.UP));
        }
    }

    static class Failing {
        @ThalwegListener(topics = "refunds", group = "failing", attempts = "1")
        void on(String refund) {
            throw new IllegalStateException("the ledger is closed");
        }

        public static void main(String[] args) {
            SpringApplication.run(new Class<?>[] {Application.class, Failing.class}, args);
        }
    }

    @Test
    void shouldExitWithAnErrorCodeWhenItsOnlyListenerFails(@TempDir Path directory) throws Exception {
        topic("refunds", "tea");
        Path log = directory.resolve("log");
        Process worker = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Failing.class.getName(),
                        "--thalweg.bootstrap=" + cluster.bootstrap())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(worker.onExit()).succeedsWithin(PATIENCE.multipliedBy(3));
            assertThat(log).content().contains("the ledger is closed");
            assertThat(worker.exitValue()).isOne();
        } finally {
            worker.destroyForcibly();
        }
    }
}
