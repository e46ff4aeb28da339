package io.thalweg.metadata.model;

import java.util.UUID;

/**
 * The partition, usually of another cluster, under whose keys inherited segments are stored.
 *
 * @param version that of the inherited root; later segments belong to the origin alone
 */
public record TierOrigin(TierLocation location, UUID tierId, PartitionUid uid, long version) {}
