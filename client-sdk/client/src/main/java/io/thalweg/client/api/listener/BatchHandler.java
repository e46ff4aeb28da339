package io.thalweg.client.api.listener;

import io.thalweg.client.api.consumer.ConsumerRecord;
import java.util.List;

/** Processes several records in one call. Called by several worker threads at once; it may block. */
@FunctionalInterface
public interface BatchHandler<K, V> {
    /**
     * Handles one batch. The thread is interrupted if the partition goes to another member before this returns.
     *
     * @param records one or more records of one partition, in offset order
     * @param out collects the output records of the batch
     * @throws Exception to fail this attempt: the batch is retried, and after the last attempt each of its records is
     *     handled as a batch of its own
     */
    void handle(List<ConsumerRecord<K, V>> records, Output out) throws Exception;
}
