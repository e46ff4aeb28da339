package io.thalweg.metadata.command;

import io.thalweg.metadata.model.LeaderEpoch;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierRoot;

/**
 * The next root of a partition, valid only while the proposer leads in that epoch.
 *
 * @param root its version must be that of the current root plus one
 * @param logStart raises the partition's log start; a lower value has no effect
 */
public record TierProposal(PartitionUid partition, LeaderEpoch leaderEpoch, TierRoot root, long logStart) {}
