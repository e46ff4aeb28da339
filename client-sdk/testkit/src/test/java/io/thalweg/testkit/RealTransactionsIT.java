package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerBuilder;
import io.thalweg.client.api.consumer.Isolation;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.TransactionalProducer;
import io.thalweg.client.api.serde.Serdes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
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
