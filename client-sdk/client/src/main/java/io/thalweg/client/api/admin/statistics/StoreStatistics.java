package io.thalweg.client.api.admin.statistics;

/**
 * How a broker's store uses the disk.
 *
 * @param liveBytes size of the batches that the broker's replicas retain
 * @param deadBytes space in data files that garbage collection could free, as of its latest pass
 * @param reclaimedBytes space that garbage collection has freed since the broker started
 */
public record StoreStatistics(long liveBytes, long deadBytes, long reclaimedBytes) {}
