package io.thalweg.client.api.admin.statistics;

/**
 * Where the records of a tiered partition are. Records from {@code localStart} to {@code remoteEnd} are in both tiers.
 *
 * @param localStart the first offset that the leader reads from its disk
 * @param localBytes the size of the batches on the leader's disk
 * @param remoteEnd the offset below which all retained records are in the bucket
 * @param remoteBytes the size of the batches in the bucket
 */
public record PartitionTiers(long localStart, long localBytes, long remoteEnd, long remoteBytes) {}
