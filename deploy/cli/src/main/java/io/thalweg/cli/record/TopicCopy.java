package io.thalweg.cli.record;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.TopicDescription;
import io.thalweg.client.api.admin.TopicSplit;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.keys.ErasureStatus;
import io.thalweg.client.api.producer.BufferFull;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.client.api.producer.Partitioner;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.metadata.model.ThrottledReplicas;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicDefaults;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg topic copy}. It reads the source twice, so that it can reject the copy before it creates a topic. */
@Command(name = "copy", description = "Copy a topic's settings and records to a new topic, and partition them by key.")
public final class TopicCopy implements Callable<Integer> {
    private static final Duration POLL = Duration.ofMillis(100);

    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(index = "0", paramLabel = "TOPIC", description = "the topic to copy; stop its producers first")
    private String source = "";

    @Parameters(index = "1", paramLabel = "NEW_TOPIC", description = "the topic to create")
    private String target = "";

    @Option(names = "--partitions", paramLabel = "N", required = true, description = "the partition count of the copy")
    private int partitions;

    @Option(
            names = "--config",
            paramLabel = "KEY=VALUE",
            description = "a setting in which the copy differs; may be repeated")
    private Map<String, String> config = new LinkedHashMap<>();

    @Option(
            names = "--compression",
            paramLabel = "CODEC",
            defaultValue = "none",
            description = "none (default), lz4, zstd, snappy or gzip")
    private Compression compression = Compression.NONE;

    @Option(
            names = "--force",
            description = "copy even if producers still write, or keys are not in their murmur2 partitions")
    private boolean force;

    public TopicCopy(Terminal terminal) {
        this.terminal = terminal;
    }

    private interface RecordHandler {
        void handle(ConsumerRecord<byte[], byte[]> record) throws InterruptedException;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (partitions < 1) {
            throw new IllegalArgumentException("--partitions must be at least 1");
        }
        try (ThalwegClient client = cluster.connect("topic-copy")) {
            Admin admin = client.admin();
            TopicDescription.WithDefaults described = cluster.await(admin.describeTopicWithDefaults(source));
            NewTopic copy = newTopic(described);
            cluster.await(admin.validateTopic(copy));
            int count = described.topic().partitions().size();
            SortedMap<TopicPartition, Long> ends = ends(admin, count);
            boolean indexed = "true".equals(described.topic().config().get(TopicConfig.KEY_INDEX));
            List<TopicSplit> splits = cluster.await(admin.listTopicSplits(source));
            if (!force || indexed) {
                read(client, ends, record -> {
                    if (!force) {
                        requirePlaced(record, countAt(record, splits, count));
                    }
                    if (indexed && record.value() == null) {
                        requireNoPendingErasure(client, record);
                    }
                });
            }
            if (!force) {
                requireNoLaterRecords(admin, ends);
            }
            cluster.await(admin.createTopic(copy));
            long records = fill(client, ends);
            output.print(
                    terminal,
                    () -> Json.object("name", target, "partitions", partitions, "records", records),
                    () -> "%s of %s copied to %s, which has %s\n"
                            .formatted(
                                    Amount.of(records, "record"), source, target, Amount.of(partitions, "partition")));
        }
        return 0;
    }

    private NewTopic newTopic(TopicDescription.WithDefaults described) {
        // The cluster's present defaults could delete records that the source keeps.
        Map<String, String> settings = new TreeMap<>(described.topic().config());
        var inherited = new TopicDefaults(described.defaults());
        for (String name : TopicDefaults.NAMES) {
            settings.put(TopicDefaults.entryOf(name), inherited.valueOf(name));
            if (!inherited.valueOf(name).equals(TopicDefaults.NONE.valueOf(name))) {
                settings.putIfAbsent(name, TopicDefaults.NONE.valueOf(name));
            }
        }
        settings.keySet().removeIf(name -> ThrottledReplicas.isSetting(name) || name.equals(TopicConfig.KEY_ORDER));
        settings.putAll(config);
        int replicas = described.topic().partitions().stream()
                .mapToInt(partition -> partition.replicas().size())
                .min()
                .orElse(0);
        return new NewTopic(target, partitions, replicas, settings);
    }

    private SortedMap<TopicPartition, Long> ends(Admin admin, int count) {
        var ends = new StableEnds(
                asked -> cluster.await(admin.listOffsets(
                        asked.stream().collect(Collectors.toMap(Function.identity(), _ -> Position.latest())))),
                pause -> LockSupport.parkNanos(pause.toNanos()),
                terminal::note);
        return new TreeMap<>(ends.of(TopicPartitions.select(source, TopicPartitions.ALL, count)));
    }

    /** In ascending order: after a growth to a multiple, the older records of a key are in the lower partition. */
    private void read(ThalwegClient client, SortedMap<TopicPartition, Long> ends, RecordHandler handler)
            throws InterruptedException {
        try (var consumer = client.<byte[], byte[]>consumer(Serdes.bytes(), Serdes.bytes())
                .includeRedeliveries()
                .build()) {
            for (var end : ends.entrySet()) {
                List<TopicPartition> partition = List.of(end.getKey());
                consumer.assign(partition);
                var progress = new GroupProgress(partition, Position.earliest(), _ -> Map.of());
                var until =
                        new UntilEnd(Map.ofEntries(end), progress, false, cluster.deliveryTimeout(), System.nanoTime());
                while (!until.reached(consumer, System.nanoTime())) {
                    for (ConsumerRecord<byte[], byte[]> record : consumer.poll(POLL)) {
                        if (record.offset() < end.getValue()) {
                            handler.handle(record);
                        }
                    }
                }
            }
        }
    }

    /** The partition count by which the record was placed. */
    private static int countAt(ConsumerRecord<byte[], byte[]> record, List<TopicSplit> splits, int count) {
        int partition = record.partition();
        return splits.stream()
                .filter(split -> partition < split.formerCount())
                .filter(split -> split.fenceOf(partition) < 0 || record.offset() < split.fenceOf(partition))
                .mapToInt(TopicSplit::formerCount)
                .findFirst()
                .orElse(count);
    }

    private void requirePlaced(ConsumerRecord<byte[], byte[]> record, int count) {
        byte[] key = record.key();
        int partition = record.topicPartition().partition();
        if (key != null && Partitioner.murmur2().partition(source, key, count) != partition) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "WRONG_PARTITION",
                    "the record at offset " + record.offset() + " of " + record.topicPartition()
                            + " is not in the murmur2 partition of its key, so producers use another partitioner, or"
                            + " the topic has grown; nothing was copied",
                    "make the producers of the copy use murmur2 (librdkafka: partitioner=murmur2_random), and add"
                            + " --force; a key that is in several partitions gets the records of the lower one first");
        }
    }

    /** Consumers get erased records until the partition is rewritten, and the copy would keep them for good. */
    private void requireNoPendingErasure(ThalwegClient client, ConsumerRecord<byte[], byte[]> tombstone) {
        int partition = tombstone.topicPartition().partition();
        ErasureStatus status;
        try {
            status = client.keys(source, Serdes.bytes(), Serdes.bytes()).describeErasure(partition, tombstone.offset());
        } catch (ThalwegException e) {
            if (e.reason() == ErrorReason.INVALID_REQUEST || e.reason() == ErrorReason.FEATURE_LEVEL_UNSUPPORTED) {
                // An ordinary tombstone.
                return;
            }
            throw e;
        }
        if (status.brokers().stream().anyMatch(broker -> broker.stage() == ErasureStatus.Stage.IN_LOG)) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "ERASURE_PENDING",
                    "topic " + source + " still has the records of an erased key; nothing was copied",
                    "repeat the command when the partition is rewritten; see `thalweg erasure " + source + " "
                            + partition + " " + tombstone.offset() + "`");
        }
    }

    private void requireNoLaterRecords(Admin admin, Map<TopicPartition, Long> ends) {
        Map<TopicPartition, Position> positions = new TreeMap<>();
        ends.forEach((partition, end) -> positions.put(partition, Position.offset(end)));
        if (cluster.await(admin.backlog(positions)).values().stream().anyMatch(backlog -> backlog.records() > 0)) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "TOPIC_IN_USE",
                    "topic " + source + " has new records or an open transaction, which the copy would lack",
                    "stop its producers, or add --force to copy only the earlier records");
        }
    }

    /** Returns the number of records. */
    private long fill(ThalwegClient client, SortedMap<TopicPartition, Long> ends) throws InterruptedException {
        var delivery = new Delivery(() -> {});
        try (var producer = client.<byte[], byte[]>producer(Serdes.bytes(), Serdes.bytes())
                .compression(compression)
                .deliveryTimeout(cluster.deliveryTimeout())
                .bufferFull(BufferFull.block(cluster.deliveryTimeout()))
                .build()) {
            read(client, ends, record -> {
                requireNoFailure(delivery);
                delivery.begin();
                producer.send(new ProducerRecord<>(
                                target,
                                ProducerRecord.ANY_PARTITION,
                                record.key(),
                                record.value(),
                                record.headers(),
                                Math.max(record.timestamp(), ProducerRecord.NOW)))
                        .whenComplete((_, failure) -> delivery.outcome(record.offset(), failure));
            });
            producer.flush().join();
            requireNoFailure(delivery);
            if (!force) {
                requireNoLaterRecords(client.admin(), ends);
            }
            return delivery.delivered();
        } catch (ThalwegException | CommandFailure e) {
            terminal.note("topic " + target + " is incomplete; delete it before you repeat the copy");
            throw e;
        }
    }

    private static void requireNoFailure(Delivery delivery) {
        ThalwegException cause = delivery.cause();
        if (cause != null) {
            throw cause;
        }
    }
}
