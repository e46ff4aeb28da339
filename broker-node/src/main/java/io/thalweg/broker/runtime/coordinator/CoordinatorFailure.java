package io.thalweg.broker.runtime.coordinator;

import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.metadata.model.LeaderEpoch;
import io.thalweg.metadata.model.PartitionId;
import org.jspecify.annotations.Nullable;

/**
 * Why a coordinator partition, rather than the rules of a feature, failed a request. Each feature translates this into
 * the error codes of its protocols.
 *
 * @param cause null if this broker is not, or no longer, the serving coordinator
 * @param inDoubtEpoch the leader epoch in which rows of the request may have been appended; null if it stored nothing
 */
public record CoordinatorFailure(
        PartitionId partition,
        @Nullable Refusal cause,
        @Nullable LeaderEpoch inDoubtEpoch) {}
