package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerBuilder;
import io.thalweg.client.api.consumer.Isolation;
import io.thalweg.client.api.copy.ClusterCut;
import io.thalweg.client.api.copy.Copying;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.SourceBatch;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.TransactionalProducer;
import io.thalweg.client.api.serde.Serdes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The contract of the fakes, the exactly-once listener and the example of the guide on a real broker. */
@ThalwegTest
final class RealTransactionsIT extends TransactionContract {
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
    TransactionalProducer<String, String> transactional(String id, Duration timeout) {
        return client.producer(Serdes.string(), Serdes.string()).transactional(id, timeout);
    }

    @Override
    Consumer<String, String> consumer(UnaryOperator<ConsumerBuilder<String, String>> settings) {
        return settings.apply(client.consumer(Serdes.string(), Serdes.string())).build();
    }

    @Override
    void advance(Duration time) {}

    @Test
    void shouldTellWhichBatchesACutContains() {
        create(output);
        Copying copying = client.copying();
        Map<String, UUID> topics = idOf(output);
        var log = new LogName(
                new TopicPartition(output, 0), topics.values().iterator().next());
        var other = transactional(input, Duration.ofMinutes(1));
        List<ClusterCut> cuts = new ArrayList<>();
        transactional(output, Duration.ofMinutes(1)).inTransaction(open -> {
            open.send(output, "key", "excluded").join();
            other.inTransaction(inner -> inner.send(output, "key", "included"));
            cuts.add(copying.cut(topics).orElseThrow());
        });
        producer().send(output, "key", "later").join();
        read(reader(output, Isolation.READ_COMMITTED), 3);

        List<SourceBatch> batches = copying.readSource(log, 0, -1, 0).batches().stream()
                .filter(each -> !each.batch().control())
                .toList();
        assertThat(batches).map(SourceBatch::isTransactional).containsExactly(true, true, false);
        assertThat(batches).map(each -> cuts.get(0).contains(log, each)).containsExactly(false, true, false);
    }

    @Test
    void shouldReadPastAnOpenTransactionOnlyIfTheCutExcludesIt() {
        create(output);
        Copying copying = client.copying();
        Map<String, UUID> topics = idOf(output);
        var log = new LogName(
                new TopicPartition(output, 0), topics.values().iterator().next());
        var other = transactional(input, Duration.ofMinutes(1));
        transactional(output, Duration.ofMinutes(1)).inTransaction(open -> {
            open.send(output, "key", "excluded").join();
            assertThatThrownBy(() -> other.inTransaction(inner -> {
                        inner.send(output, "key", "aborted").join();
                        throw new IllegalStateException("abort");
                    }))
                    .hasMessageContaining("abort");
            other.inTransaction(inner -> inner.send(output, "key", "included"));
            producer().send(output, "key", "plain").join();
            ClusterCut cut = copying.cut(topics).orElseThrow();

            // The markers follow the responses.
            Awaitility.await()
                    .atMost(Duration.ofSeconds(30))
                    .untilAsserted(
                            () -> assertThat(copying.readCut(cut, log, 0, 0).batches())
                                    .filteredOn(each -> !each.batch().control())
                                    .map(each -> cut.contains(log, each))
                                    .containsExactly(false, true, true));
            var decided = new ClusterCut(0, topics, cut.logs(), Map.of(), Map.of());
            assertThat(copying.readCut(decided, log, 0, 0).batches()).isEmpty();
        });
    }

    @Test
    void shouldReturnAllPagesOfTheOffsetsOfACut() {
        client.admin().createTopic(NewTopic.named(input).partitions(10)).join();
        Map<String, UUID> topics = idOf(input);
        Map<TopicPartition, CommittedOffset> offsets = new HashMap<>();
        for (int index = 0; index < 10; index++) {
            offsets.put(new TopicPartition(input, index), new CommittedOffset(0, -1, "m".repeat(4_000)));
        }
        for (int group = 0; group < 15; group++) {
            client.copying().place(input + "-" + group, offsets, topics);
        }

        assertThat(client.copying().cut(topics).orElseThrow().positions().values())
                .hasSize(15)
                .containsOnly(offsets);
    }

    private Map<String, UUID> idOf(String topic) {
        return Map.of(
                topic,
                Objects.requireNonNull(
                        client.copying().cut(Map.of()).orElseThrow().topics().get(topic)));
    }

    @Test
    void shouldCopyEachRecordOnceAcrossRebalancesAndARestartOfTheBroker(ThalwegCluster cluster) {
        client.admin().createTopic(NewTopic.named(input).partitions(4)).join();
        create(output);
        var producer = producer();
        var reader = reader(output, Isolation.READ_COMMITTED);
        List<String> sent = new ArrayList<>();
        List<String> copied = new ArrayList<>();
        List<Listener> listeners = new ArrayList<>();

        for (int round = 0; round < 3; round++) {
            for (int index = 0; index < 2_000; index++) {
                sent.add(round + "-" + index);
                producer.send(input, "k" + index % 50, round + "-" + index);
            }
            listeners.add(client.listener(Serdes.string(), Serdes.string())
                    .group(input)
                    .topics(input)
                    .maxInFlight(200)
                    .exactlyOnce()
                    .start((record, out) -> out.send(producer, output, record.key(), record.value())));
            copied.addAll(read(reader, 1));
            if (round == 1) {
                cluster.broker(1).kill();
                cluster.broker(1).start();
                listeners.get(0).close();
            }
        }
        copied.addAll(read(reader, sent.size() - copied.size()));
        listeners.forEach(Listener::close);

        assertThat(copied.stream().sorted().toList())
                .isEqualTo(sent.stream().sorted().toList());
        assertThat(reader.lag()).isZero();
    }

    @Test
    void shouldRunTheExampleOfTheGuide(ThalwegCluster cluster) throws IOException {
        String source = Files.readString(Path.of("src/test/java/io/thalweg/testkit/TransactionExample.java"));
        assertThat(Files.readString(Path.of("../../docs/transactions.md")))
                .contains(source.substring(source.indexOf("/**")));

        TransactionExample.main(new String[] {cluster.bootstrap()});

        var invoices = reader("invoices", Isolation.READ_COMMITTED);
        assertThat(read(invoices, 1)).containsExactly("invoice for 2 teas");
        assertThat(invoices.lag()).isZero();
    }
}
