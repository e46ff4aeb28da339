package io.thalweg.client.internal.runtime.port;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.internal.retry.BrokerError;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The calls of a queue's worker. Any broker accepts them. Each method makes one attempt. */
public interface QueueCalls {

    /** Creates the share group with these settings unless it exists. Returns its effective settings. */
    CompletableFuture<Map<String, String>> create(
            BrokerAddress broker, String group, Map<String, String> settings, List<String> topics);

    /**
     * Locks and returns available records, or none if the wait ends first. The group must exist.
     *
     * @param preferLocal whether the broker should prefer its own partitions; this starves those of a leader that the
     *     caller never asks
     */
    CompletableFuture<List<LockedRecord>> receive(
            BrokerAddress broker,
            String group,
            List<String> topics,
            int maxRecords,
            int waitMillis,
            boolean preferLocal);

    /** Returns the errors of the acknowledgements that failed, by their index. */
    CompletableFuture<Map<Integer, BrokerError>> acknowledge(BrokerAddress broker, String group, List<QueueAck> acks);
}
