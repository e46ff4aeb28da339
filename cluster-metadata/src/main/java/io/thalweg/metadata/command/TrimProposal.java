package io.thalweg.metadata.command;

import io.thalweg.metadata.model.LeaderEpoch;
import io.thalweg.metadata.model.PartitionUid;

/** The offset below which a leader wants the records of a partition deleted, if it still leads in that epoch. */
public record TrimProposal(PartitionUid partition, LeaderEpoch leaderEpoch, long offset) {}
