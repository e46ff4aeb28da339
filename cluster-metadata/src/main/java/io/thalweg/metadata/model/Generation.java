package io.thalweg.metadata.model;

/**
 * Tells apart the clusters that have one cluster id.
 *
 * @param value the number of quorum recoveries in the high half, and a random number in the low half
 */
public record Generation(long value) {
    /** Of a cluster that several voters have formed, or release 0.4.0 or an earlier one. */
    public static final Generation FIRST = new Generation(0);

    public static Generation of(int recoveries, int random) {
        return new Generation(((long) recoveries << Integer.SIZE) | Integer.toUnsignedLong(random | 1));
    }

    public int recoveries() {
        return (int) (value >>> Integer.SIZE);
    }
}
