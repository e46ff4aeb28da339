package io.thalweg.benchmark.driver;

import java.util.List;

/** A system's client. Its calls wait until they are done and fail with an unchecked exception. Used by one thread. */
public interface Driver extends AutoCloseable {
    /** Waits until so many brokers serve. */
    void awaitBrokers(int count);

    /** Creates a topic and waits until every partition has a leader. */
    void createTopic(TopicSpec topic);

    void deleteTopic(String topic);

    /** Broker ids of the leaders, in the order of the partitions. */
    List<Integer> leaders(String topic);

    /** Whether all replicas of all partitions of the topic are in sync. */
    default boolean isInSync(String topic) {
        throw new UnsupportedOperationException("this system has no in-sync replicas");
    }

    /** Starts to move all partitions of a topic to these brokers. */
    default void reassign(TopicSpec topic, List<Integer> replicas) {
        reassign(topic.name(), topic.allPartitions(), replicas);
    }

    /** Starts to move some partitions of a topic to these brokers, all at the same time. */
    default void reassign(String topic, List<Integer> partitions, List<Integer> replicas) {
        throw new UnsupportedOperationException("this system has no reassignments");
    }

    /** Starts to cancel all reassignments. */
    default void cancelReassignments() {}

    default boolean isReassigning() {
        return false;
    }

    /** Returns the number of brokers that are demoted, in a system that demotes slow ones. */
    default int demotedBrokers() {
        return 0;
    }

    /** Broker id of the one that leads the metadata. */
    int controller();

    LoadProducer producer(ProducerSpec spec);

    /** Returns a producer that shares no connection with others, as if it ran in its own process. */
    default LoadProducer separateProducer(ProducerSpec spec) {
        return producer(spec);
    }

    /** Reads these partitions without a group, starting at their current ends. */
    LoadConsumer consumer(String topic, List<Integer> partitions);

    /** Starts a loop, in a system that can run it. */
    default LoadLoop loop(LoopSpec spec) {
        throw new UnsupportedOperationException("this system has no transactions");
    }

    /** Starts the workers of a queue, in a system that has share groups. */
    default LoadLoop workers(WorkerSpec spec) {
        throw new UnsupportedOperationException("this system has no share groups");
    }

    /** Returns a transactional producer. */
    default LoadTransactions transactions(String transactionalId) {
        throw new UnsupportedOperationException("this driver has no transactional producer");
    }

    /** Returns a driver with its own client, for this cluster or another. Thread-safe. */
    default Driver connect(String bootstrap) {
        throw new UnsupportedOperationException("this driver has only one client");
    }

    /** Returns the calls by key for a topic, in a system that has them. */
    default LoadKeys keys(TopicSpec topic) {
        throw new UnsupportedOperationException("this system has no reads by key");
    }

    /** Returns the administration of tiered storage, in a system that has it. */
    default Tiers tiers() {
        throw new UnsupportedOperationException("this system has no tiered storage");
    }

    @Override
    void close();
}
