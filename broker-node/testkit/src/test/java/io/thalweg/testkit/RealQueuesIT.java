package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.TopicAlteration;
import io.thalweg.client.api.admin.queue.QueueAdmin;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerBuilder;
import io.thalweg.client.api.listener.ListenerBuilder;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.serde.Serdes;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Test;

/** The contract of the fakes, and listeners that share one partition, on a real broker. */
@ThalwegTest(topics = "declared.dead")
final class RealQueuesIT extends QueueContract {

    private ThalwegClient client;

    @BeforeEach
    void connect(ThalwegClient given) {
        client = given;
    }

    @Override
    void create(String name) {
        client.admin().createTopic(NewTopic.named(name).partitions(1)).join();
    }

    @Override
    Producer<String, String> producer() {
        return client.producer(Serdes.string(), Serdes.string()).build();
    }

    @Override
    Consumer<byte[], byte[]> consumer(UnaryOperator<ConsumerBuilder<byte[], byte[]>> settings) {
        return settings.apply(client.consumer(Serdes.bytes(), Serdes.bytes())).build();
    }

    @Override
    ListenerBuilder<String, String> listener() {
        return client.listener(Serdes.string(), Serdes.string());
    }

    @Override
    Instant now() {
        return Instant.now();
    }

    @Override
    void step() {}

    /** The extension recreates its topics before the second repetition. */
    @RepeatedTest(2)
    void shouldRecreateADeclaredTopicThatAQueueUsesForDeadLetters(RepetitionInfo repetition) {
        if (repetition.getCurrentRepetition() == 2) {
            assertThat(client.admin().describeTopic("declared.dead").join().config())
                    .containsEntry(QueueAdmin.ACCEPTS_DEAD_LETTERS, "true");
        }
        QueueAdmin queues = client.admin().queues();
        client.admin()
                .alterTopic(TopicAlteration.of("declared.dead").config(QueueAdmin.ACCEPTS_DEAD_LETTERS, "true"))
                .join();
        queues.create("declared", Map.of(QueueAdmin.DEAD_LETTER_TOPIC, "declared.dead"))
                .join();

        assertThat(queues.describeStored("declared").join().settings())
                .containsEntry(QueueAdmin.DEAD_LETTER_TOPIC, "declared.dead")
                .containsEntry("share.delivery.count.limit", "5");
    }

    @Test
    void shouldReadALaterTopicFromItsStartDespiteLatest() {
        QueueAdmin queues = client.admin().queues();
        queues.create(topic, Map.of("order", "key", "share.auto.offset.reset", "latest"))
                .join();
        create(topic);
        var listener = queue().topics(topic, "later").start((record, out) -> {});
        try (listener) {
            until(() -> queues.describeStored(topic).join().startOffsets().size() == 1);
        }

        create("later");

        until(() -> queues.describeStored(topic).join().startOffsets().size() == 2);
    }

    @Test
    void shouldShareOnePartitionAndOutlastARestartOfTheBroker(ThalwegCluster cluster) {
        fill("a1", "b1", "c1", "a2", "b2", "c2");
        CountDownLatch restarted = new CountDownLatch(1);
        for (int instance = 0; instance < 3; instance++) {
            queue().concurrency(1).start((record, out) -> {
                seen.add(String.valueOf(record.value()));
                restarted.await();
            });
        }
        until(() -> seen.size() == 3);
        assertThat(seen).containsExactlyInAnyOrder("a1", "b1", "c1");

        cluster.broker(1).kill();
        restarted.countDown();
        cluster.broker(1).start();

        until(() -> seen.size() >= 6);
        assertThat(seen).containsExactlyInAnyOrder("a1", "b1", "c1", "a2", "b2", "c2");
    }
}
