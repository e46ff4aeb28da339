package io.thalweg.client.api.admin.trim;

/**
 * The offsets that a trim deletes in one partition.
 *
 * @param partition the partition number
 * @param from the log start offset before the trim
 * @param to the log start offset after the trim; equal to {@code from} if there is nothing to delete
 * @param highWatermark the end of the readable records
 */
public record PartitionTrim(int partition, long from, long to, long highWatermark) {
    public PartitionTrim {
        if (from < 0 || to < from) {
            throw new IllegalArgumentException("a log start cannot go from " + from + " to " + to);
        }
    }
}
