package io.thalweg.broker.runtime.remote;

import io.thalweg.broker.record.BatchSeed;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierRoot;

/**
 * The part of one partition that is in object storage.
 *
 * @param name the partition's name in messages
 * @param wake wakes the partition's readers when a load has ended; must not block
 */
public record RemoteLog(PartitionUid uid, String name, BatchSeed seed, TierRoot root, Runnable wake) {}
