package io.thalweg.client.api.admin.recovery;

/**
 * A past recovery of a partition, as stored in the metadata.
 *
 * @param epoch the leader epoch that the recovery started
 * @param leader the broker that was made leader
 * @param forced true if an operator requested it, false if the cluster recovered a {@code durability=os} topic
 *     automatically
 * @param reason the reason that the operator gave
 */
public record RecoveryRecord(long epoch, int leader, boolean forced, String reason) {}
