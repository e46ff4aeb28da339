package io.thalweg.broker.group.transactional;

import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.metadata.model.PartitionId;
import java.util.Set;
import java.util.SortedMap;

/**
 * A group's committed offsets, for a reader that must not start before an open transaction's offsets.
 *
 * @param offsets as a plain fetch returns them, including those of unstable partitions
 * @param unstable the requested partitions for which a transaction has a pending offset
 */
public record StableOffsets(SortedMap<PartitionId, CommittedOffset> offsets, Set<PartitionId> unstable) {}
