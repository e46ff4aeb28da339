package io.thalweg.benchmark.thalweg;

import io.thalweg.benchmark.driver.Driver;
import io.thalweg.benchmark.driver.Durability;
import io.thalweg.benchmark.driver.LoadConsumer;
import io.thalweg.benchmark.driver.LoadKeys;
import io.thalweg.benchmark.driver.LoadLoop;
import io.thalweg.benchmark.driver.LoadProducer;
import io.thalweg.benchmark.driver.LoadTransactions;
import io.thalweg.benchmark.driver.LoopSpec;
import io.thalweg.benchmark.driver.ProducerSpec;
import io.thalweg.benchmark.driver.Tiers;
import io.thalweg.benchmark.driver.TopicSpec;
import io.thalweg.benchmark.driver.WorkerSpec;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.ThalwegClientBuilder;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.BrokerState;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.PartitionDescription;
import io.thalweg.client.api.admin.undo.ChangeOption;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.OffsetReset;
import io.thalweg.client.api.producer.BufferFull;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.TransactionalProducer;
import io.thalweg.client.api.serde.Serdes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.awaitility.Awaitility;

/** Thalweg's client library. */
class ThalwegDriver implements Driver {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Supplier<ThalwegClient> connect;
    private final ThalwegClient client;

    ThalwegDriver(Supplier<ThalwegClient> connect) {
        this.connect = connect;
        this.client = connect.get();
    }

    ThalwegClient client() {
        return client;
    }

    /** For a client that waits for brokers which have just been started. */
    static ThalwegClientBuilder builder(String bootstrap) {
        return ThalwegClient.builder()
                .bootstrap(bootstrap)
                .connectTimeout(PATIENCE)
                .requestTimeout(PATIENCE);
    }

    @Override
    public void awaitBrokers(int count) {
        Awaitility.await(count + " active brokers")
                .pollDelay(Duration.ZERO)
                .atMost(PATIENCE)
                .until(() -> active() >= count);
    }

    private long active() {
        return client.admin().describeCluster().join().brokers().stream()
                .filter(broker -> broker.state() == BrokerState.ACTIVE)
                .count();
    }

    @Override
    public void createTopic(TopicSpec topic) {
        client.admin()
                .createTopic(new NewTopic(topic.name(), topic.partitions(), topic.replicas(), topic.config())
                        .config("min.insync.replicas", Integer.toString(topic.minInSync()))
                        .config("durability", topic.durability() == Durability.FSYNC ? "fsync" : "os")
                        .config(
                                "retention.bytes",
                                Long.toString(topic.retentionBytes() == 0 ? -1 : topic.retentionBytes())))
                // The outcome is unknown if the metadata leader changes during the request.
                .thenRun(() -> {})
                .exceptionallyCompose(failure -> client.admin()
                        .describeTopic(topic.name())
                        .thenRun(() -> {})
                        .exceptionallyCompose(missing -> CompletableFuture.failedFuture(failure)))
                .join();
    }

    @Override
    public void deleteTopic(String topic) {
        try {
            client.admin().undo().deleteTopic(topic, ChangeOption.NOW).join();
        } catch (NoSuchMethodError withoutUndo) {
            // A comparison runs this class with the client of 0.6.0, whose deletions are final.
            client.admin().deleteTopic(topic).join();
        }
    }

    @Override
    public List<Integer> leaders(String topic) {
        return client.admin().describeTopic(topic).join().partitions().stream()
                .map(PartitionDescription::leader)
                .toList();
    }

    @Override
    public boolean isInSync(String topic) {
        return client.admin().describeTopic(topic).join().partitions().stream()
                .allMatch(partition -> partition.inSync().containsAll(partition.replicas()));
    }

    @Override
    public void reassign(String topic, List<Integer> partitions, List<Integer> replicas) {
        partitions.stream()
                .map(index -> client.admin().reassign(new TopicPartition(topic, index), replicas))
                .toList()
                .forEach(CompletableFuture::join);
    }

    @Override
    public void cancelReassignments() {
        client.admin().listReassignments().join().stream()
                .map(each -> client.admin().cancelReassignment(each.move().partition()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    @Override
    public boolean isReassigning() {
        return !client.admin().listReassignments().join().isEmpty();
    }

    @Override
    public int demotedBrokers() {
        return client.admin().listDegradedBrokers().join().size();
    }

    @Override
    public int controller() {
        return client.admin().describeCluster().join().metadataLeader();
    }

    @Override
    public LoadProducer producer(ProducerSpec spec) {
        return new ThalwegLoadProducer(open(client, spec), () -> {});
    }

    @Override
    public LoadProducer separateProducer(ProducerSpec spec) {
        ThalwegClient own = connect.get();
        return new ThalwegLoadProducer(open(own, spec), own::close);
    }

    private static Producer<byte[], byte[]> open(ThalwegClient client, ProducerSpec spec) {
        Duration delivery = Duration.ofMillis(ProducerSpec.DELIVERY_MILLIS);
        return client.<byte[], byte[]>producer(Serdes.bytes(), Serdes.bytes())
                .batchSize(spec.batchBytes())
                .linger(Duration.ofMillis(spec.lingerMillis()))
                .compression(
                        switch (spec.codec()) {
                            case NONE -> Compression.NONE;
                            case LZ4 -> Compression.LZ4;
                            case ZSTD -> Compression.ZSTD;
                        })
                .bufferMemory(ProducerSpec.BUFFER_BYTES)
                .bufferFull(BufferFull.block(delivery))
                .deliveryTimeout(delivery)
                .build();
    }

    @Override
    public LoadConsumer consumer(String topic, List<Integer> indexes) {
        List<TopicPartition> partitions =
                indexes.stream().map(index -> new TopicPartition(topic, index)).toList();
        Consumer<byte[], byte[]> consumer = client.<byte[], byte[]>consumer(Serdes.bytes(), Serdes.bytes())
                .reset(OffsetReset.EARLIEST)
                .maxPollRecords(LoadConsumer.POLL_RECORDS)
                .build();
        consumer.assign(partitions);
        partitions.forEach(partition -> consumer.seek(partition, Position.latest()));
        partitions.forEach(consumer::position);
        return new ThalwegLoadConsumer(consumer, partitions);
    }

    @Override
    public LoadLoop loop(LoopSpec spec) {
        return new ThalwegLoop(client, spec);
    }

    @Override
    public LoadLoop workers(WorkerSpec spec) {
        return new ThalwegWorkers(client, spec);
    }

    @Override
    public LoadTransactions transactions(String transactionalId) {
        TransactionalProducer<byte[], byte[]> producer =
                client.<byte[], byte[]>producer(Serdes.bytes(), Serdes.bytes()).transactional(transactionalId);
        return new LoadTransactions() {
            @Override
            @SuppressWarnings("FutureReturnValueIgnored") // A failed send fails the commit.
            public void commit(String topic, byte[] value) {
                producer.inTransaction(transaction -> transaction.send(topic, null, value));
            }

            @Override
            public void close() {
                producer.close();
            }
        };
    }

    @Override
    public Driver connect(String bootstrap) {
        return new ThalwegDriver(() -> builder(bootstrap).connect());
    }

    @Override
    public LoadKeys keys(TopicSpec topic) {
        return new ThalwegKeys(this, topic.name());
    }

    @Override
    public Tiers tiers() {
        return new ThalwegTiers(client.admin());
    }

    @Override
    public void close() {
        client.close();
    }
}
