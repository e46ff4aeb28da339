package io.thalweg.benchmark.thalweg;

import io.thalweg.benchmark.driver.LoadKeys;
import io.thalweg.benchmark.driver.LoadProducer;
import io.thalweg.benchmark.driver.ProducerSpec;
import io.thalweg.client.api.KeyConflictException;
import io.thalweg.client.api.keys.Expected;
import io.thalweg.client.api.keys.Keys;
import io.thalweg.client.api.serde.Serdes;
import java.util.Objects;
import java.util.OptionalLong;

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
        Expected expected = expectedVersion == ABSENT ? Expected.absent() : Expected.last(expectedVersion);
        try {
            return OptionalLong.of(keys.append(key, expected, value).offset());
        } catch (KeyConflictException conflict) {
            return OptionalLong.empty();
        }
    }

    @Override
    public LoadProducer producer(ProducerSpec spec) {
        return driver.producer(spec);
    }

    @Override
    public void close() {}
}
