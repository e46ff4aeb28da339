package io.thalweg.broker.kafka.fetch;

import io.thalweg.broker.kafka.KafkaErrors;
import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RefusalMapper;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.proto.v1.ErrorReason;
import thalweg.shaded.kafka.common.Uuid;
import thalweg.shaded.kafka.common.protocol.Errors;

/** Finds the partitions that a request names, and checks that this broker leads them. Thread-safe. */
final class LedPartitions {

    /** A partition cannot be served; the others of the request can. */
    static final class Refused extends Exception {
        private final Errors error;

        Refused(Errors error) {
            super(null, null, false, false);
            this.error = error;
        }

        Errors error() {
            return error;
        }
    }

    private final KafkaParts parts;

    LedPartitions(KafkaParts parts) {
        this.parts = parts;
    }

    Topic topic(Caller caller, Operation operation, String name) throws Refused {
        if (!caller.admits(Right.topic(operation, name))) {
            throw new Refused(Errors.TOPIC_AUTHORIZATION_FAILED);
        }
        Topic topic = parts.view().image().topic(name);
        if (topic == null || topic.hidden()) {
            throw new Refused(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        return topic;
    }

    Topic topic(Caller caller, Operation operation, Uuid id) throws Refused {
        Topic topic = parts.view().image().topic(KafkaIds.topicId(id));
        if (topic == null || topic.hidden()) {
            throw new Refused(Errors.UNKNOWN_TOPIC_ID);
        }
        if (!caller.admits(Right.topic(operation, topic.name()))) {
            throw new Refused(Errors.TOPIC_AUTHORIZATION_FAILED);
        }
        return topic;
    }

    /** @param leaderEpoch in which the client believes the partition to be; negative if it does not say */
    PartitionPositions positions(Topic topic, int index, int leaderEpoch) throws Refused {
        PartitionId partition = partition(topic, index);
        PartitionPositions positions = found(parts.partitions().positions(partition), partition);
        if (!positions.leading()) {
            throw new Refused(Errors.NOT_LEADER_OR_FOLLOWER);
        }
        return inEpoch(positions, leaderEpoch);
    }

    /** As {@link #positions}, but also of a follower that may serve a consumer at the offset. */
    PartitionPositions replicaPositions(Topic topic, int index, int leaderEpoch, long offset) throws Refused {
        PartitionId partition = partition(topic, index);
        PartitionPositions positions = found(parts.partitions().positions(partition), partition);
        if (!positions.leading()) {
            positions = found(parts.partitions().followerPositions(partition, offset), partition);
        }
        return inEpoch(positions, leaderEpoch);
    }

    static PartitionId partition(Topic topic, int index) throws Refused {
        if (index < 0 || index >= topic.partitions().size()) {
            throw new Refused(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        return new PartitionId(topic.id(), index);
    }

    private static PartitionPositions inEpoch(PartitionPositions positions, int leaderEpoch) throws Refused {
        int own = KafkaIds.leaderEpoch(positions.leaderEpoch());
        if (leaderEpoch >= 0 && own >= 0 && leaderEpoch != own) {
            throw new Refused(leaderEpoch < own ? Errors.FENCED_LEADER_EPOCH : Errors.UNKNOWN_LEADER_EPOCH);
        }
        return positions;
    }

    <T> T found(Outcome<T> outcome, PartitionId partition) throws Refused {
        return outcome.orElseThrow(refusal -> refused(RefusalMapper.failure(refusal, partition, parts.hints())));
    }

    /** A replica that is damaged gives its place to another, so the client is to ask again. */
    Refused refused(Failure failure) {
        parts.listener().onError(failure.reason());
        if (failure.details().equals(RefusalMapper.OBJECT_STORAGE)) {
            return new Refused(Errors.KAFKA_STORAGE_ERROR);
        }
        if (failure.details().equals(RefusalMapper.DAMAGED_OBJECT)) {
            // Consumers keep their position after both errors, but report only this one.
            return new Refused(Errors.UNKNOWN_SERVER_ERROR);
        }
        boolean faulted = failure.reason() == ErrorReason.ERROR_REASON_INTERNAL;
        return new Refused(faulted ? Errors.NOT_LEADER_OR_FOLLOWER : KafkaErrors.of(failure));
    }
}
