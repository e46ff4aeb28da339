package io.thalweg.system.chaos.history;

/** Where a record is. */
record Place(int partition, long offset) {
    @Override
    public String toString() {
        return partition + "@" + offset;
    }
}
