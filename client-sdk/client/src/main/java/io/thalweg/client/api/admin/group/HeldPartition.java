package io.thalweg.client.api.admin.group;

import io.thalweg.client.api.TopicPartition;

/**
 * An added partition that no member gets until the group has finished the older records of its keys.
 *
 * @param waitsFor the partition of the same topic that has those records
 * @param fence the offset that the group must reach there; -1 while that partition still accepts the keys
 */
public record HeldPartition(TopicPartition partition, int waitsFor, long fence) {}
