package io.thalweg.metadata.controller;

/**
 * The circumstances in which a voter became the metadata leader. Times are monotonic.
 *
 * @param self the broker id of this voter
 * @param predecessor the broker id of the previous leader, 0 if unknown
 * @param listeningSinceMillis sessions count from this time, after which no earlier leader proved its leadership
 */
public record TermStart(int self, int predecessor, long nowMillis, long listeningSinceMillis, long imageIndex) {}
