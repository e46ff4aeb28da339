package io.thalweg.broker.app.kafka;

import io.thalweg.broker.app.TestCluster;
import io.thalweg.broker.net.FreePorts;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.CreateTopicRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Real brokers in this JVM, each with a Kafka port, and Kafka's own clients for them. */
public final class KafkaCluster implements AutoCloseable {

    private final TestCluster brokers;
    private final List<Integer> ports;

    private KafkaCluster(TestCluster brokers, List<Integer> ports) {
        this.brokers = brokers;
        this.ports = ports;
    }

    public static KafkaCluster start(Path folder, int size) {
        return start(folder, size, id -> Map.of());
    }

    /** @param further settings of the broker with that id */
    public static KafkaCluster start(Path folder, int size, IntFunction<Map<String, String>> further) {
        KafkaCluster cluster = new KafkaCluster(TestCluster.unstarted(folder, size), FreePorts.find(size));
        for (int id = 1; id <= size; id++) {
            Map<String, String> settings = new HashMap<>(further.apply(id));
            settings.put("listener.kafka.bind", "127.0.0.1:" + cluster.port(id));
            cluster.brokers.set(id, settings);
        }
        cluster.brokers.startOrClose();
        return cluster;
    }

    /** To stop and start brokers, and to reach their client ports. */
    public TestCluster brokers() {
        return brokers;
    }

    /** The Kafka port of a broker. */
    public int port(int id) {
        return ports.get(id - 1);
    }

    /** Creates a topic by our own protocol, and returns when all its partitions are served. */
    public void createTopic(String name, int partitions, Map<String, String> settings) {
        CreateTopicRequest request = CreateTopicRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .putAllConfig(settings)
                .build();
        AdminServiceGrpc.newBlockingStub(brokers.channel(1)).createTopic(request);
        brokers.awaitServed(name);
    }

    /** Settings of any client, with further ones as key, value, key, value. */
    public Map<String, Object> settings(String... further) {
        Map<String, Object> settings = new HashMap<>();
        settings.put(
                "bootstrap.servers",
                ports.stream().map(port -> "127.0.0.1:" + port).toList());
        settings.put("enable.metrics.push", "false");
        settings.put("metric.reporters", "");
        for (int i = 0; i < further.length; i += 2) {
            settings.put(further[i], further[i + 1]);
        }
        return settings;
    }

    public Admin admin(String... further) {
        return Admin.create(settings(further));
    }

    public KafkaProducer<String, String> producer(String... further) {
        return new KafkaProducer<>(settings(further), new StringSerializer(), new StringSerializer());
    }

    /** Begins at the earliest offset and commits nothing by itself, unless the settings say otherwise. */
    public KafkaConsumer<String, String> consumer(String... further) {
        Map<String, Object> settings = settings(further);
        settings.putIfAbsent("auto.offset.reset", "earliest");
        settings.putIfAbsent("enable.auto.commit", "false");
        settings.putIfAbsent("fetch.max.wait.ms", "100");
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    /** The sum of a broker's series of that name whose labels contain the text. */
    public double metric(int id, String name, String label) {
        URI page = URI.create("http://127.0.0.1:" + brokers.node(id).ports().http() + "/metrics");
        try (var in = page.toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line ->
                            (line.startsWith(name + "{") || line.startsWith(name + " ")) && line.contains(label))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .reduce(Double::sum)
                    .orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A bare connection to one broker. */
    public RawKafka raw(int id) {
        return new RawKafka(port(id));
    }

    @Override
    public void close() {
        brokers.close();
    }
}
