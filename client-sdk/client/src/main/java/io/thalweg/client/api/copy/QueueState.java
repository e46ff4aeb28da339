package io.thalweg.client.api.copy;

/**
 * The complete progress of a queue in one partition.
 *
 * @param startOffset the lowest unfinished offset, or the read position if there is none
 * @param readPosition the first offset that the queue has not examined; -1 if it has not read the partition
 * @param epoch changes when the queue is reset; 0 if unknown
 * @param encoded the unfinished records below the read position, in Base64; empty if there are none
 */
public record QueueState(long startOffset, long readPosition, long epoch, String encoded) {
    /** Returns the state in which exactly the records below the offset are finished. */
    public static QueueState at(long offset) {
        return new QueueState(offset, offset, 0, "");
    }
}
