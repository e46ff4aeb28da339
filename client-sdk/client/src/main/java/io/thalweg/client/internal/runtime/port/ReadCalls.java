package io.thalweg.client.internal.runtime.port;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.Backlog;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.consumer.Isolation;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Single questions to the leader of a partition. */
public interface ReadCalls {
    /**
     * Where a position is. A given offset is answered as it is, with the ends of the log.
     *
     * @param topicId the topic that is meant, or null for the one that has the name now
     */
    CompletableFuture<Backlog> listOffset(
            BrokerAddress leader,
            @Nullable UUID topicId,
            TopicPartition partition,
            Position position,
            Isolation isolation);

    /** As {@link #listOffset}, but the broker does not count the records, for which it may have to read its disk. */
    CompletableFuture<ListedOffset> locate(
            BrokerAddress leader, UUID topicId, TopicPartition partition, Position position, Isolation isolation);

    /** Resolves the position for a reader of committed records. */
    default CompletableFuture<Backlog> listOffset(
            BrokerAddress leader, @Nullable UUID topicId, TopicPartition partition, Position position) {
        return listOffset(leader, topicId, partition, position, Isolation.READ_COMMITTED);
    }

    /** As the other, in the topic that has the name now. */
    default CompletableFuture<Backlog> listOffset(BrokerAddress leader, TopicPartition partition, Position position) {
        return listOffset(leader, null, partition, position);
    }
}
