package io.thalweg.system.chaos.liveness;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Every kind of client operation, on one protocol and a topic of its own. The methods are called in the order of their
 * declaration. Each may be repeated after a failure, and ends when its thread is interrupted.
 */
interface Operations extends AutoCloseable {
    int PARTITIONS = 3;
    Duration POLL = Duration.ofMillis(100);
    Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    void createTopic() throws Exception;

    /** Writes the value {@code p} to each partition {@code p}. */
    void produce() throws Exception;

    /** Commits a transaction that writes {@code PARTITIONS + p} to each partition {@code p}. */
    void transact() throws Exception;

    /** Joins a group, fetches all values, and commits the offsets. */
    void consume() throws Exception;

    /** Receives all values from a queue. */
    void receive() throws Exception;

    void deleteTopic() throws Exception;

    @Override
    void close();

    /** Returns a thread-safe set of the values that {@link #produce} and {@link #transact} write. */
    static Set<Long> values() {
        return LongStream.range(0, 2L * PARTITIONS)
                .boxed()
                .collect(Collectors.toCollection(ConcurrentHashMap::newKeySet));
    }
}
