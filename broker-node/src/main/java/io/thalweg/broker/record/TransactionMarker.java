package io.thalweg.broker.record;

/** The end of one transaction in one partition. It has no effect on transactions with other numbers. */
public record TransactionMarker(long producerId, long number, boolean committed) {
    public TransactionMarker {
        if (producerId < 0 || number <= 0) {
            throw new IllegalArgumentException("a marker of producer id " + producerId + " with number " + number);
        }
    }
}
