package io.thalweg.benchmark.thalweg;

import io.thalweg.benchmark.driver.LoadKeys;
import io.thalweg.benchmark.driver.LoadProducer;
import io.thalweg.benchmark.driver.ProducerSpec;
import io.thalweg.client.api.KeyConflictException;
import io.thalweg.client.api.keys.Expected;
import io.thalweg.client.api.keys.Keys;
import io.thalweg.client.api.serde.Serdes;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Calls by key on the driver's client. */
final class ThalwegKeys implements LoadKeys {
    private final ThalwegDriver driver;
    private final Keys<byte[], byte[]> keys;

    ThalwegKeys(ThalwegDriver driver, String topic) {
        this.driver = driver;
        this.keys = driver.client().keys(topic, Serdes.bytes(), Serdes.bytes());
    }

    @Override
    public byte[] latest(byte[] key) {
        return Objects.requireNonNull(keys.latest(key).orElseThrow().value());
    }

    @Override
    public OptionalLong append(byte[] key, long expectedVersion, byte[] value) {
        try {
            return OptionalLong.of(
                    keys.append(key, expected(expectedVersion), value).offset());
        } catch (KeyConflictException conflict) {
            return OptionalLong.empty();
        }
    }

    private static Expected expected(long version) {
        return version == ABSENT ? Expected.absent() : Expected.last(version);
    }

    @Override
    public List<byte[]> latestAll(List<byte[]> wanted) {
        return keys.latestAll(wanted).values().stream()
                .map(record -> Objects.requireNonNull(record.value()))
                .toList();
    }

    @Override
    public CompletableFuture<OptionalLong> appendAsync(byte[] key, long expectedVersion, byte[] value) {
        return keys.async()
                .append(key, expected(expectedVersion), value)
                .thenApply(stored -> OptionalLong.of(stored.offset()));
    }

    @Override
    public LoadProducer producer(ProducerSpec spec) {
        return driver.producer(spec);
    }

    @Override
    public void close() {}
}
