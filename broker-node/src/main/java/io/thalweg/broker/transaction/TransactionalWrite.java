package io.thalweg.broker.transaction;

/**
 * What a partition leader must know about a transactional batch, in addition to its header.
 *
 * @param kind {@link Enlistment.Kind#ADD} or {@link Enlistment.Kind#VERIFY}
 * @param shard the coordinator partition of the producer's transactional id
 * @param user the name of the authenticated sender
 */
public record TransactionalWrite(Enlistment.Kind kind, int shard, String user) {}
