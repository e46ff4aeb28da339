package io.thalweg.client.internal.runtime.port;

import io.thalweg.client.api.consumer.Isolation;
import java.util.UUID;

/**
 * Begin to push a partition.
 *
 * @param subscription unique in the life of the stream
 * @param topicId the topic
 * @param partition the partition
 * @param offset the first offset wanted
 * @param positionEpoch leader epoch of the record before it, -1 if unknown
 * @param isolation which records of transactions are wanted
 * @param rack the consumer's rack, if the leader may redirect it; otherwise empty
 * @param fromFollower whether the leader has redirected the consumer to this broker
 * @param asStored whether the broker sends Kafka records without converting them
 * @param allowUnverified whether the broker may leave the checksums to the client
 */
public record OpenCommand(
        int subscription,
        UUID topicId,
        int partition,
        long offset,
        long positionEpoch,
        Isolation isolation,
        String rack,
        boolean fromFollower,
        boolean asStored,
        boolean allowUnverified) {}
