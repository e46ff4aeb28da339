package io.thalweg.metadata.controller;

import io.thalweg.metadata.model.BrokerId;
import java.util.List;

/**
 * The circumstances in which a voter became the metadata leader. Times are monotonic.
 *
 * @param self the broker id of this voter
 * @param predecessor the broker id of the previous leader, 0 if unknown
 * @param listeningSinceMillis sessions count from this time, after which no earlier leader proved its leadership
 * @param extendedLeases the brokers that may have an extended lease from an earlier leader
 */
public record TermStart(
        int self,
        int predecessor,
        long nowMillis,
        long listeningSinceMillis,
        long imageIndex,
        List<BrokerId> extendedLeases) {

    /** A term that inherits no extended leases. */
    public TermStart(int self, int predecessor, long nowMillis, long listeningSinceMillis, long imageIndex) {
        this(self, predecessor, nowMillis, listeningSinceMillis, imageIndex, List.of());
    }
}
