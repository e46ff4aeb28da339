package io.thalweg.client.internal.runtime.consume;

import io.thalweg.client.api.consumer.Isolation;
import java.util.UUID;

/**
 * Where a fetch goes on.
 *
 * @param topicId the topic
 * @param partition the partition
 * @param offset the next offset wanted
 * @param positionEpoch leader epoch of the record before it, -1 if unknown
 * @param isolation which records of transactions are wanted
 * @param asStored whether the broker sends Kafka records without converting them
 * @param allowUnverified whether the broker may leave the checksums to the client
 */
record OpenOffset(
        UUID topicId,
        int partition,
        long offset,
        long positionEpoch,
        Isolation isolation,
        boolean asStored,
        boolean allowUnverified) {}
