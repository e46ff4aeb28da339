package io.thalweg.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.thalweg.cli.local.EmbeddedBroker;
import io.thalweg.cli.local.LocalBroker;
import io.thalweg.cli.local.LocalCluster;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.ThalwegClientBuilder;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.security.Profile;
import io.thalweg.client.api.serde.Serdes;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** The source or the target of a copy. */
final class CopiedCluster implements AutoCloseable {

    static final Path HOME = Path.of("../..").toAbsolutePath().normalize();
    static final Duration PATIENCE = Duration.ofMinutes(5);

    private final Path folder;
    private final boolean secure;
    private final Runnable stop;
    private final String bootstrap;
    private final ThalwegClient client;

    /** One secured broker in this process. */
    CopiedCluster(Path folder) {
        this(folder, Map.of());
    }

    /** The same with further settings. */
    CopiedCluster(Path folder, Map<String, String> settings) {
        this(folder, true, settings);
    }

    private CopiedCluster(Path folder, boolean secure, Map<String, String> settings) {
        var broker = new EmbeddedBroker(folder, secure, settings);
        this.folder = folder;
        this.secure = secure;
        stop = broker::close;
        bootstrap = broker.bootstrap();
        client = builder().connect();
    }

    /** Open brokers as processes. */
    CopiedCluster(Path folder, int brokers) {
        System.setProperty("thalweg.home", HOME.toString());
        this.folder = folder;
        secure = false;
        stop = this::discard;
        bootstrap = local("up --base-port 0 --brokers " + brokers)
                .json()
                .valueStream()
                .map(broker -> broker.get("client").asString())
                .collect(Collectors.joining(","));
        client = builder().connect();
    }

    /** One open broker in this process. */
    static CopiedCluster open(Path folder, Map<String, String> settings) {
        return new CopiedCluster(folder, false, settings);
    }

    ThalwegClientBuilder builder() {
        ThalwegClientBuilder builder =
                ThalwegClient.builder().connectTimeout(PATIENCE).requestTimeout(PATIENCE);
        return secure ? builder.profile(Profile.read(Path.of(name()))) : builder.bootstrap(bootstrap);
    }

    ThalwegClient client() {
        return client;
    }

    String bootstrap() {
        return bootstrap;
    }

    /** As the mirror takes it. */
    String name() {
        return secure ? folder.resolve("security/admin.properties").toString() : bootstrap;
    }

    CommandRun local(String words) {
        return CommandRun.of(arguments("local " + words + " -o json --dir", folder))
                .ended(0);
    }

    /** An orderly stop would spend seconds on handing over data that is about to be deleted. */
    private void discard() {
        var cluster = new LocalCluster(folder, HOME);
        cluster.status().stream().filter(LocalBroker::running).forEach(broker -> cluster.kill(broker.id()));
        local("down --delete");
    }

    /** The words of a command for this cluster, then arguments that may have spaces. */
    String[] command(String words, Object... more) {
        return Stream.concat(
                        Stream.of(arguments(words, more)),
                        Stream.of(secure ? "--profile" : "-b", name(), "--timeout=5m", "-o", "json"))
                .toArray(String[]::new);
    }

    CommandRun run(String words, Object... more) {
        return CommandRun.of(command(words, more));
    }

    static String[] arguments(String words, Object... more) {
        return Stream.concat(Stream.of(words.split(" ", -1)), Stream.of(more).map(String::valueOf))
                .toArray(String[]::new);
    }

    /** Sends records of all shapes to partitions 0 and 1, and waits until they are acknowledged. */
    void produce(String topic, int from, int count, Compression compression) {
        try (var producer = client.producer(Serdes.bytes(), Serdes.bytes())
                .compression(compression)
                .batchSize(2_048)
                .deliveryTimeout(PATIENCE)
                .build()) {
            IntStream.range(from, from + count)
                    .mapToObj(i -> producer.send(ProducerRecord.of(
                                    topic,
                                    i % 5 == 0 ? null : new byte[] {(byte) i, -1},
                                    i % 7 == 0 ? null : ("line\n" + i).getBytes(UTF_8))
                            .toPartition(i % 2)
                            .header("n", "" + i)
                            .header("n", "")
                            .createdAt(Instant.ofEpochMilli(1_000_000 + i))))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    /** All that a consumer sees of a partition, by offset. */
    NavigableMap<Long, String> records(String topic, int index) {
        var partition = new TopicPartition(topic, index);
        long end = locate(partition, Position.latest());
        var records = new TreeMap<Long, String>();
        try (Consumer<byte[], byte[]> consumer =
                client.consumer(Serdes.bytes(), Serdes.bytes()).build()) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, Position.earliest());
            Awaitility.await()
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(PATIENCE)
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(20))
                                .forEach(record -> records.put(record.offset(), text(record)));
                        return consumer.position(partition) >= end;
                    });
        }
        return records;
    }

    private static String text(ConsumerRecord<byte[], byte[]> record) {
        return Arrays.toString(record.key()) + Arrays.toString(record.value())
                + record.headers().asList().stream()
                        .map(header -> header.name() + Arrays.toString(header.value()))
                        .toList()
                + record.timestamp() + " " + record.appendTimestamp();
    }

    long locate(TopicPartition partition, Position position) {
        return requireNonNull(client.admin()
                        .listOffsets(Map.of(partition, position))
                        .join()
                        .get(partition))
                .offset();
    }

    LogName log(String topic, int partition) {
        return new LogName(
                new TopicPartition(topic, partition),
                client.admin().describeTopic(topic).join().topicId());
    }

    /** In partition 0. */
    void commit(String group, String topic, long offset) {
        commit(group, topic, new CommittedOffset(offset, -1, "note"));
    }

    void commit(String group, String topic, CommittedOffset position) {
        LogName log = log(topic, 0);
        client.copying().place(group, Map.of(log.partition(), position), Map.of(topic, log.topicId()));
    }

    /** In partition 0; offset 0 if there is none. */
    CommittedOffset committed(String group, String topic) {
        LogName log = log(topic, 0);
        return client.copying()
                .positions(group, Map.of(topic, log.topicId()))
                .getOrDefault(log.partition(), CommittedOffset.of(0));
    }

    @Override
    public void close() {
        client.close();
        stop.run();
    }
}
