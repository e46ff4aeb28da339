package io.thalweg.testkit;

import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerBuilder;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerBuilder;
import io.thalweg.client.api.schema.SchemaRegistry;
import io.thalweg.client.api.serde.Deserializer;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.api.serde.Serializer;
import io.thalweg.client.testing.FakeTopics;
import java.util.function.UnaryOperator;

final class FakeClientTest extends ClientContract {
    private final FakeTopics topics = new FakeTopics();

    @Override
    void create(String name, int partitions) {
        topics.create(name, partitions);
    }

    @Override
    SchemaRegistry schemas() {
        return topics.schemas();
    }

    @Override
    void createValidated(String name) {
        topics.create(name, 1).validateKeys(name).validateValues(name);
    }

    @Override
    void createCompacted(String name) {
        topics.createCompacted(name, 1);
    }

    @Override
    Producer<String, String> producer(
            Serializer<String> values, UnaryOperator<ProducerBuilder<String, String>> settings) {
        return topics.producer(Serdes.string(), values, settings);
    }

    @Override
    <V> Consumer<String, V> consumer(Deserializer<V> values, UnaryOperator<ConsumerBuilder<String, V>> settings) {
        return topics.consumer(Serdes.string(), values, settings);
    }
}
