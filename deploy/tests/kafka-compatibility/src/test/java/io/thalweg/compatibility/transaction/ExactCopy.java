package io.thalweg.compatibility.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.Running;
import io.thalweg.system.chaos.cluster.Patience;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * The input and the output of a program that must copy each value exactly once. A {@code read_committed} consumer
 * follows the output for the whole test, so it also notices a record that is visible only for a moment.
 *
 * <p>The value {@code k2=17} is the 17th with the prefix {@code k2}. A program that counts the values of each prefix
 * therefore has the same output as one that copies them.
 */
final class ExactCopy implements AutoCloseable {
    static final int BROKERS = 3;
    static final int PARTITIONS = 3;

    private static final int PREFIXES = 5;
    private static final int VALUES_PER_WRITE = 10;
    private static final int WRITES_AROUND_KILL = 10;

    private final Cluster cluster;
    private final String name;
    private final Consumer<List<String>> input;
    private final KafkaConsumer<String, String> reader;
    private final List<String> written = new ArrayList<>();
    private final List<String> copied = new ArrayList<>();

    /** The input is the topic {@link #source}. */
    ExactCopy(Cluster cluster, String name) {
        this(
                cluster,
                name,
                values -> cluster.write(IntStream.range(0, values.size())
                        .mapToObj(at -> ProducerRecord.<String, String>of(name + "-in", values.get(at))
                                .toPartition(at % PARTITIONS))
                        .toList()));
        cluster.createTopic(source(), PARTITIONS);
    }

    /** @param input gives values to the program */
    ExactCopy(Cluster cluster, String name, Consumer<List<String>> input) {
        this.cluster = cluster;
        this.name = name;
        this.input = input;
        cluster.createTopic(target(), PARTITIONS);
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", cluster.bootstrap(),
                "isolation.level", "read_committed",
                "auto.offset.reset", "earliest");
        reader = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        reader.assign(IntStream.range(0, PARTITIONS)
                .mapToObj(index -> new TopicPartition(target(), index))
                .toList());
    }

    String source() {
        return name + "-in";
    }

    String target() {
        return name + "-out";
    }

    void write(int count) {
        List<String> values = IntStream.range(written.size(), written.size() + count)
                .mapToObj(at -> "k" + at % PREFIXES + "=" + (at / PREFIXES + 1))
                .toList();
        input.accept(values);
        written.addAll(values);
    }

    /** Reads what is committed, and returns the number of values that were written and not copied yet. */
    int missing() {
        for (var records = reader.poll(Duration.ofMillis(50));
                !records.isEmpty();
                records = reader.poll(Duration.ZERO)) {
            records.forEach(record -> copied.add(record.value()));
        }
        return written.size() - new HashSet<>(copied).size();
    }

    void awaitCopied(Running program) {
        program.await("a copy of " + written.size() + " values", () -> missing() <= 0);
        assertThat(copied).containsExactlyInAnyOrderElementsOf(written);
    }

    /** Gives the program some values, and waits for their copies. */
    void copySome(Running program) {
        write(VALUES_PER_WRITE);
        awaitCopied(program);
    }

    /** Kills one broker after the other while the program works, so that every coordinator and leader fails. */
    void killEachBroker(Running program) {
        copySome(program);
        for (int broker = 1; broker <= BROKERS; broker++) {
            int id = broker;
            write(VALUES_PER_WRITE);
            CompletableFuture<Void> kill = CompletableFuture.runAsync(() -> cluster.kill(id));
            for (int writes = 0; writes < WRITES_AROUND_KILL; writes++) {
                write(VALUES_PER_WRITE);
            }
            kill.join();
            awaitCopied(program);
            cluster.heal();
        }
        copySome(program);
    }

    /** Thalweg's client must see the same values as Kafka's. */
    void assertExact() {
        Patience.until(Running.LIMIT, () -> missing() <= 0);
        assertThat(copied).isNotEmpty().containsExactlyInAnyOrderElementsOf(written);
        assertThat(cluster.values(target())).containsExactlyInAnyOrderElementsOf(written);
    }

    @Override
    public void close() {
        reader.close();
    }
}
