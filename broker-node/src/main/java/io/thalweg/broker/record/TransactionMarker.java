package io.thalweg.broker.record;

/** The end of one transaction in one partition. It has no effect on transactions with other numbers. */
public record TransactionMarker(long producerId, long number, boolean committed) {}
