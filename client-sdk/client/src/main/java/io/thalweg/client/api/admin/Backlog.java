package io.thalweg.client.api.admin;

/** The records that remain to be read from a position in a partition. Immutable. */
public final class Backlog {
    private final ListedOffset listed;
    private final long records;

    private Backlog(ListedOffset listed, long records) {
        this.listed = listed;
        this.records = records;
    }

    public static Backlog of(ListedOffset listed, long records) {
        return new Backlog(listed, records);
    }

    /** Creates a backlog in which every offset counts as a record, for a broker that does not report record counts. */
    public static Backlog of(ListedOffset listed) {
        return of(listed, Math.max(0, listed.highWatermark() - Math.max(listed.offset(), listed.logStart())));
    }

    /** Returns the resolved position and the start and end offsets of the log. */
    public ListedOffset listed() {
        return listed;
    }

    /**
     * Returns the number of records from the position to the high watermark, which is the lag of a group at that
     * position. Control records are excluded, so the number can be less than the difference between the offsets.
     */
    public long records() {
        return records;
    }

    @Override
    public String toString() {
        return records + " records from offset " + listed.offset();
    }
}
