package io.thalweg.broker.share;

import java.util.List;

/**
 * The records that {@link SharePartition#acquire} has locked for one request.
 *
 * @param ranges in offset order
 * @param ticket the write that must be stored before the records are delivered; 0 if they need not wait
 */
public record LockGrant(List<Locked> ranges, int lockMillis, long ticket) {

    /**
     * Consecutive records with the same counts, from {@code first} to {@code last}, inclusive.
     *
     * @param attempt the failed deliveries plus one
     * @param suspect whether the record may have crashed its workers; the grant then has no other record
     */
    public record Locked(long first, long last, int deliveryCount, int attempt, boolean suspect) {}
}
