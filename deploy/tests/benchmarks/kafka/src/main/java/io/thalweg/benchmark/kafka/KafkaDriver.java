package io.thalweg.benchmark.kafka;

import io.thalweg.benchmark.driver.Driver;
import io.thalweg.benchmark.driver.Durability;
import io.thalweg.benchmark.driver.LoadConsumer;
import io.thalweg.benchmark.driver.LoadLoop;
import io.thalweg.benchmark.driver.LoadProducer;
import io.thalweg.benchmark.driver.LoopSpec;
import io.thalweg.benchmark.driver.ProducerSpec;
import io.thalweg.benchmark.driver.TopicSpec;
import io.thalweg.benchmark.driver.WorkerSpec;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.NoReassignmentInProgressException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Kafka's client library with its defaults, but for what is set alike for all systems. */
final class KafkaDriver implements Driver {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final long ASK_MILLIS = 100;

    private final String bootstrap;
    private final Map<String, Object> connection;
    private final Admin admin;

    KafkaDriver(String bootstrap, Map<String, Object> security) {
        this.bootstrap = bootstrap;
        this.connection = new HashMap<>(security);
        connection.put("bootstrap.servers", bootstrap);
        this.admin = Admin.create(connection);
    }

    @Override
    public void awaitBrokers(int count) {
        await(() -> get(admin.describeCluster().nodes()).size() >= count, "fewer than " + count + " brokers serve");
    }

    private interface Condition {
        boolean holds();
    }

    /** Until a condition holds; one that can't be told does not. */
    private static void await(Condition condition, String otherwise) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!holds(condition)) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException(otherwise + " after " + PATIENCE);
            }
            try {
                TimeUnit.MILLISECONDS.sleep(ASK_MILLIS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted", e);
            }
        }
    }

    private static boolean holds(Condition condition) {
        try {
            return condition.holds();
        } catch (IllegalStateException e) {
            return false;
        }
    }

    private static <T> T get(KafkaFuture<T> future) {
        try {
            return future.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void createTopic(TopicSpec topic) {
        Map<String, String> config = new HashMap<>(topic.config());
        config.put("min.insync.replicas", Integer.toString(topic.minInSync()));
        if (topic.durability() == Durability.FSYNC) {
            config.put("flush.messages", "1");
        }
        if (topic.retentionBytes() > 0) {
            config.put("retention.bytes", Long.toString(topic.retentionBytes()));
            config.put("segment.bytes", Long.toString(topic.retentionBytes() / 2));
        }
        NewTopic wanted = new NewTopic(topic.name(), topic.partitions(), (short) topic.replicas()).configs(config);
        change(admin.createTopics(List.of(wanted)).all(), TopicExistsException.class);
        await(
                () -> description(topic.name()).partitions().stream().allMatch(each -> hasLeader(each)),
                "partitions without a leader");
        awaitLeaders(topic);
    }

    /**
     * A leader that is not ready yet can reject a producer's first batch and accept the second. The first then fails
     * with an out-of-order sequence until its delivery timeout.
     */
    private void awaitLeaders(TopicSpec topic) {
        Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
        for (int partition = 0; partition < topic.partitions(); partition++) {
            ends.put(new TopicPartition(topic.name(), partition), OffsetSpec.latest());
        }
        await(() -> get(admin.listOffsets(ends).all()).size() == ends.size(), "leaders that do not serve");
    }

    private static boolean hasLeader(TopicPartitionInfo partition) {
        Node leader = partition.leader();
        return leader != null && !leader.isEmpty();
    }

    private TopicDescription description(String topic) {
        return Objects.requireNonNull(
                get(admin.describeTopics(List.of(topic)).allTopicNames()).get(topic));
    }

    @Override
    public void deleteTopic(String topic) {
        change(admin.deleteTopics(List.of(topic)).all(), UnknownTopicOrPartitionException.class);
    }

    /** The client repeats a request that a busy controller answers late, and then fails with {@code alreadyDone}. */
    private static void change(KafkaFuture<Void> request, Class<? extends Exception> alreadyDone) {
        try {
            get(request);
        } catch (IllegalStateException e) {
            if (!(e.getCause() instanceof ExecutionException failed && alreadyDone.isInstance(failed.getCause()))) {
                throw e;
            }
        }
    }

    @Override
    public List<Integer> leaders(String topic) {
        return description(topic).partitions().stream()
                .map(partition -> partition.leader().id())
                .toList();
    }

    @Override
    public boolean isInSync(String topic) {
        return holds(() -> description(topic).partitions().stream()
                .allMatch(partition ->
                        partition.isr().size() == partition.replicas().size()));
    }

    @Override
    public void reassign(String topic, List<Integer> partitions, List<Integer> replicas) {
        Map<TopicPartition, Optional<NewPartitionReassignment>> moves = new HashMap<>();
        for (int index : partitions) {
            moves.put(new TopicPartition(topic, index), Optional.of(new NewPartitionReassignment(replicas)));
        }
        get(admin.alterPartitionReassignments(moves).all());
    }

    @Override
    public void cancelReassignments() {
        Map<TopicPartition, Optional<NewPartitionReassignment>> moves = new HashMap<>();
        reassigning().forEach(partition -> moves.put(partition, Optional.empty()));
        change(admin.alterPartitionReassignments(moves).all(), NoReassignmentInProgressException.class);
    }

    @Override
    public boolean isReassigning() {
        return !reassigning().isEmpty();
    }

    private Set<TopicPartition> reassigning() {
        return get(admin.listPartitionReassignments().reassignments()).keySet();
    }

    @Override
    public int controller() {
        return get(admin.describeMetadataQuorum().quorumInfo()).leaderId();
    }

    @Override
    public LoadProducer producer(ProducerSpec spec) {
        Map<String, Object> config = new HashMap<>(connection);
        config.put("acks", "all");
        config.put("batch.size", spec.batchBytes());
        config.put("linger.ms", spec.lingerMillis());
        config.put("compression.type", spec.codec().name().toLowerCase(Locale.ROOT));
        config.put("buffer.memory", ProducerSpec.BUFFER_BYTES);
        config.put("delivery.timeout.ms", ProducerSpec.DELIVERY_MILLIS);
        config.put("max.block.ms", ProducerSpec.DELIVERY_MILLIS);
        return new KafkaLoadProducer(new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer()));
    }

    @Override
    public LoadConsumer consumer(String topic, List<Integer> indexes) {
        Map<String, Object> config = new HashMap<>(connection);
        config.put("max.poll.records", LoadConsumer.POLL_RECORDS);
        config.put("max.partition.fetch.bytes", 2 << 20);
        config.put("receive.buffer.bytes", -1);
        config.put("enable.auto.commit", false);
        config.put("auto.offset.reset", "earliest");
        List<TopicPartition> partitions =
                indexes.stream().map(index -> new TopicPartition(topic, index)).toList();
        KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.assign(partitions);
        consumer.seekToEnd(partitions);
        partitions.forEach(consumer::position);
        return new KafkaLoadConsumer(consumer, partitions);
    }

    @Override
    public LoadLoop loop(LoopSpec spec) {
        return new KafkaLoop(bootstrap, spec);
    }

    @Override
    public LoadLoop workers(WorkerSpec spec) {
        ConfigEntry earliest = new ConfigEntry("share.auto.offset.reset", "earliest");
        get(admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.GROUP, spec.group()),
                        List.of(new AlterConfigOp(earliest, AlterConfigOp.OpType.SET))))
                .all());
        return new KafkaWorkers(bootstrap, spec);
    }

    @Override
    public void close() {
        admin.close();
    }
}
