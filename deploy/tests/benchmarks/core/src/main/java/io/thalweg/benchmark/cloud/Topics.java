package io.thalweg.benchmark.cloud;

import io.thalweg.benchmark.cluster.Site;
import io.thalweg.benchmark.driver.Driver;
import io.thalweg.benchmark.driver.Durability;
import io.thalweg.benchmark.driver.LoadConsumer;
import io.thalweg.benchmark.driver.TopicSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Creates and reads the topics of the measurements, with a system's default durability. */
record Topics(Driver driver, Durability durability) {
    static final Duration POLL = Duration.ofMillis(50);

    TopicSpec replicated(String name, int partitions) {
        TopicSpec topic = new TopicSpec(name, partitions, Site.BROKERS, durability, 0);
        driver.createTopic(topic);
        return topic;
    }

    /** Creates a topic whose only replicas are on one broker. */
    TopicSpec on(int broker, String name, int partitions, Map<String, String> config) throws InterruptedException {
        TopicSpec topic = new TopicSpec(name, partitions, 1, durability, 0, config);
        driver.createTopic(topic);
        move(topic, broker);
        return topic;
    }

    void move(TopicSpec topic, int broker) throws InterruptedException {
        driver.reassign(topic, List.of(broker));
        Deadline.require("the reassignment of " + topic.name(), () -> !driver.isReassigning() && leads(broker, topic));
        // Looking up the ends waits until the new leader serves.
        driver.consumer(topic.name(), topic.allPartitions()).close();
    }

    private boolean leads(int broker, TopicSpec topic) {
        try {
            return driver.leaders(topic.name()).stream().allMatch(id -> id == broker);
        } catch (IllegalStateException unknownToSomeBroker) {
            return false;
        }
    }

    /** Reads from the beginning until it has so many records or the time is up, and returns their number. */
    static long replay(LoadConsumer consumer, long records, Deadline deadline) {
        consumer.toBegin();
        long read = 0;
        while (read < records && deadline.isAhead()) {
            read += consumer.poll(POLL, value -> {});
        }
        return read;
    }
}
