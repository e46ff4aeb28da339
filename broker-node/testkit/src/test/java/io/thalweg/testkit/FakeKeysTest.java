package io.thalweg.testkit;

import io.thalweg.client.api.keys.Keys;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.TransactionalProducer;
import io.thalweg.client.api.serde.Serde;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.testing.FakeTopics;

final class FakeKeysTest extends KeysContract {
    private final FakeTopics topics = new FakeTopics();

    @Override
    void create(int partitions, boolean indexed) {
        topics.create(topic, partitions);
        if (indexed) {
            enableIndex();
        }
    }

    @Override
    void enableIndex() {
        topics.indexKeys(topic);
    }

    @Override
    Keys<String, String> keys(Serde<String> values) {
        return topics.keys(topic, Serdes.string(), values);
    }

    @Override
    Keys<String, String> impatientKeys() {
        return keys(Serdes.string());
    }

    @Override
    Producer<String, String> producer() {
        return topics.producer(Serdes.string(), Serdes.string());
    }

    @Override
    TransactionalProducer<String, String> transactional() {
        return topics.transactional(Serdes.string(), Serdes.string(), topic);
    }
}
