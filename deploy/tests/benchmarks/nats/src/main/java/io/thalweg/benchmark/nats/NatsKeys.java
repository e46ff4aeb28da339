package io.thalweg.benchmark.nats;

import io.nats.client.Connection;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.KeyValue;
import io.nats.client.KeyValueManagement;
import io.nats.client.KeyValueOptions;
import io.nats.client.Message;
import io.nats.client.PublishOptions;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.StorageType;
import io.thalweg.benchmark.driver.LoadKeys;
import io.thalweg.benchmark.driver.LoadProducer;
import io.thalweg.benchmark.driver.ProducerSpec;
import io.thalweg.benchmark.driver.TopicSpec;
import io.thalweg.benchmark.nats.NatsDriver.Calls;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A key-value bucket with the library's defaults: one value per key, and direct gets, which any replica may serve. */
final class NatsKeys implements LoadKeys {
    private static final int WRONG_LAST_SEQUENCE = 10_071;

    private final Supplier<Connection> connect;
    private final Connection connection;
    private final JetStream stream;
    private final String name;
    private final KeyValueManagement management;
    private final KeyValue bucket;

    /** Creates the bucket, which {@link #close} deletes. */
    NatsKeys(Connection connection, KeyValueOptions options, Supplier<Connection> connect, TopicSpec topic) {
        this.connect = connect;
        this.connection = connection;
        stream = Calls.get(connection::jetStream);
        name = topic.name();
        management = Calls.get(() -> connection.keyValueManagement(options));
        KeyValueConfiguration wanted = KeyValueConfiguration.builder()
                .name(name)
                .replicas(topic.replicas())
                .storageType(StorageType.File)
                .build();
        if (!Calls.get(() -> management.create(wanted))
                .getBackingStreamInfo()
                .getConfiguration()
                .getAllowDirect()) {
            throw new IllegalStateException("the bucket has no direct gets; use NATS 2.9 or later");
        }
        bucket = Calls.get(() -> connection.keyValue(name, options));
    }

    private static String text(byte[] key) {
        return new String(key, StandardCharsets.US_ASCII);
    }

    @Override
    public byte[] latest(byte[] key) {
        return Calls.get(() -> Objects.requireNonNull(bucket.get(text(key)).getValue()));
    }

    @Override
    public OptionalLong append(byte[] key, long expectedVersion, byte[] value) {
        return Calls.get(() -> {
            try {
                return OptionalLong.of(
                        bucket.update(text(key), value, expectedVersion == ABSENT ? 0 : expectedVersion));
            } catch (JetStreamApiException e) {
                if (e.getApiErrorCode() != WRONG_LAST_SEQUENCE) {
                    throw e;
                }
                return OptionalLong.empty();
            }
        });
    }

    /** The bucket's interface waits for each key, so this sends its direct gets all at once. */
    @Override
    public List<byte[]> latestAll(List<byte[]> keys) {
        List<CompletableFuture<Message>> responses = keys.stream()
                .map(key -> connection.request("$JS.API.DIRECT.GET.KV_" + name + "." + subject(key), new byte[0]))
                .toList();
        return responses.stream().map(response -> response.join().getData()).toList();
    }

    @Override
    public CompletableFuture<OptionalLong> appendAsync(byte[] key, long expectedVersion, byte[] value) {
        PublishOptions condition = PublishOptions.builder()
                .expectedLastSubjectSequence(expectedVersion == ABSENT ? 0 : expectedVersion)
                .build();
        return stream.publishAsync(subject(key), value, condition).thenApply(ack -> OptionalLong.of(ack.getSeqno()));
    }

    private String subject(byte[] key) {
        return "$KV." + name + "." + text(key);
    }

    /** Publishes to the bucket's subjects, because its {@code put} waits for each value. */
    @Override
    public LoadProducer producer(ProducerSpec spec) {
        return new NatsLoadProducer(connect.get(), this::subject, topic -> 1);
    }

    @Override
    public void close() {
        Calls.get(() -> {
            management.delete(name);
            return true;
        });
    }
}
