package io.thalweg.client.api.consumer;

import io.thalweg.client.api.Position;
import io.thalweg.client.api.RecordDeserializationException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * Reads committed records from partitions that are assigned manually or by a consumer group. A background thread keeps
 * the group session alive, regardless of how long processing takes, unless the polling thread has
 * {@linkplain ConsumerBuilder#leaveOnThreadExit ended} or a {@linkplain ConsumerBuilder#maxPollInterval limit} is set.
 *
 * <p>The consumer is not thread-safe: concurrent access throws {@code IllegalStateException}. The exceptions are
 * {@link #wakeup()}, {@link #assignment()}, {@link #paused()}, {@link #committed}, {@link #lag()}, commits of explicit
 * offsets and {@link #close()}, which any thread may call.
 *
 * <p>Calling {@link #poll} marks the records of earlier polls as processed. Offsets belong to a topic, not to its name:
 * if a topic is deleted and recreated, the consumer reads the new topic from its start.
 */
public interface Consumer<K, V> extends AutoCloseable {
    /**
     * Manually assigns these partitions, replacing the previous assignment. The consumer starts at the committed
     * offsets if it has a group, and otherwise according to the reset policy. If a partition does not exist,
     * {@link #poll} fails.
     */
    void assign(Collection<TopicPartition> partitions);

    /**
     * Joins the group and subscribes to these topics. A topic does not have to exist yet; missing topics are logged.
     */
    default void subscribe(Collection<String> topics) {
        subscribe(topics, new RebalanceListener() {});
    }

    /** Like {@link #subscribe(Collection)}, with a listener that is notified of assignment changes. */
    void subscribe(Collection<String> topics, RebalanceListener listener);

    /**
     * Joins the group and subscribes to all current and future topics whose whole name matches the pattern. The broker
     * evaluates the pattern, with its flags, as an RE2 expression. Internal topics never match.
     *
     * @throws IllegalArgumentException if RE2 would interpret the pattern differently, for example with the flag
     *     {@code COMMENTS}
     */
    void subscribe(Pattern topics, RebalanceListener listener);

    /** Leaves the group, or clears the manual assignment. */
    void unsubscribe();

    /** Returns the partitions that are currently assigned to this consumer. */
    Set<TopicPartition> assignment();

    /**
     * Returns the next records as soon as any are available, up to {@code maxPollRecords}. Returns an empty result if
     * the timeout expires. This method also runs the rebalance listener and the automatic commit.
     *
     * <p>If the thread is interrupted, the poll returns immediately with the records that it has. Further polls of that
     * thread fail with {@code INTERRUPTED} while the flag is set. No poll clears the flag.
     *
     * @throws RecordDeserializationException if the next record cannot be deserialized; the records before it are
     *     returned first. See {@link #skip}
     * @throws ThalwegException on a failure that the application must handle; transient failures are retried
     *     internally. Later polls throw again until the cause is resolved, for example by a {@code seek} past a corrupt
     *     batch
     */
    ConsumerRecords<K, V> poll(Duration timeout);

    /**
     * Makes the current poll, or the next poll if none is running, return immediately with the records that it has. Any
     * thread may call this method.
     */
    void wakeup();

    /** Sets the position from which the next poll reads. Earliest, latest and timestamps are resolved lazily. */
    void seek(TopicPartition partition, Position position);

    /** Sets the offset from which the next poll reads. */
    default void seek(TopicPartition partition, long offset) {
        seek(partition, Position.offset(offset));
    }

    /** Seeks past a poison record. */
    default void skip(RecordDeserializationException poison) {
        seek(poison.topicPartition(), poison.nextOffset());
    }

    /**
     * Returns the offset of the next record that a poll will return. If the position is not resolved yet, this method
     * blocks for up to the request timeout.
     *
     * @throws IllegalStateException if the partition is not assigned
     */
    long position(TopicPartition partition);

    /** Stops returning records from these partitions until they are resumed. The assignment does not change. */
    void pause(Collection<TopicPartition> partitions);

    /** Resumes partitions that were paused with {@link #pause}. */
    void resume(Collection<TopicPartition> partitions);

    Set<TopicPartition> paused();

    /**
     * Synchronously commits the offsets of the records returned so far, for all assigned partitions. If the thread is
     * interrupted, it waits at most 5 s more.
     *
     * <p>The records of the last poll are excluded if this method is called during {@link #close()} or
     * {@link #unsubscribe()}, or by a thread other than the one that polled last, because they may not have been
     * processed.
     *
     * @throws io.thalweg.client.api.PartitionsLostException if other members now own the partitions; continue polling
     * @throws ThalwegException if the commit fails for another reason
     */
    void commit();

    /**
     * Synchronously commits these offsets. Any thread may call this method, for example a worker that finishes records
     * out of order.
     */
    void commit(Map<TopicPartition, CommittedOffset> offsets);

    /** Like {@link #commit()}, but asynchronous. The callbacks of one consumer run in order, on a virtual thread. */
    CompletableFuture<Void> commitAsync();

    /** Like {@link #commit(Map)}, but asynchronous. Any thread may call this method. */
    CompletableFuture<Void> commitAsync(Map<TopicPartition, CommittedOffset> offsets);

    /**
     * Returns the group's committed offsets for these partitions, omitting partitions that have none. Any thread may
     * call this method.
     */
    Map<TopicPartition, CommittedOffset> committed(Collection<TopicPartition> partitions);

    /**
     * Returns the number of records in the assigned partitions that no poll has returned yet, which is the sum of
     * {@link #lagByPartition()}. It is 0 if no partitions are assigned.
     */
    default long lag() {
        return lagByPartition().values().stream().mapToLong(Long::longValue).sum();
    }

    /**
     * Returns the number of records that no poll has returned yet for each assigned partition, including paused ones.
     * This method queries the leaders, so it counts every record that was committed before the call. Records of open
     * transactions count until they are aborted. Any thread may call it.
     *
     * @throws ThalwegException if a broker does not respond within the request timeout
     */
    default Map<TopicPartition, Long> lagByPartition() {
        throw new UnsupportedOperationException(getClass().getName() + " does not know its lag");
    }

    /**
     * Returns the broker's error message for each assigned partition whose next records cannot be read from tiered
     * storage. Polls do not fail for such a partition: it keeps its position, and retries until records arrive. Any
     * thread may call this method. It does not contact a broker.
     */
    default Map<TopicPartition, String> tierErrors() {
        return Map.of();
    }

    /**
     * Returns the id of the topic to which the position in each assigned partition belongs, as far as it is known. The
     * id changes no later than in the poll that returns the first record of a recreated topic. Any thread may call this
     * method. It does not contact a broker.
     */
    default Map<TopicPartition, UUID> topicIds() {
        return Map.of();
    }

    /**
     * Completes pending commits, leaves the group so that other members take over immediately, and releases all
     * resources. Waits at most {@code timeout}. The automatic commit excludes the records of the last poll, because
     * their processing may have failed. They are redelivered unless the application has committed them.
     *
     * <p>Any thread may call this method, and may call it again. It never throws. A poll in another thread fails with
     * {@code CLOSED}. The rebalance listener runs on the closing thread.
     */
    default void close(Duration timeout) {
        close();
    }

    /** Closes within the client's close timeout, by default 10 s. */
    @Override
    void close();
}
