package io.thalweg.cli.backup.continuous;

import io.thalweg.metadata.image.ClusterImage;

/** What a {@link CutWriter} needs from its broker. Thread-safe. */
public interface BackupHost {

    /**
     * The last cut, as the metadata records it.
     *
     * @param cut its name; empty if there is no usable cut
     * @param timeMillis the cut has everything that was acknowledged before this time; 0 without a cut
     * @param imageIndex the tier must keep the segments of the images from this index on
     */
    record Commit(long sequence, String cut, long timeMillis, long imageIndex) {}

    /** Returns an image with every change that was committed before the call. Blocks. */
    ClusterImage image();

    Commit committed(ClusterImage image);

    /**
     * Replaces the commit, even if the backup is disabled. Blocks, and throws an exception if the outcome is unknown.
     *
     * @return false if the stored sequence is not {@code previousSequence}
     */
    boolean commit(long previousSequence, Commit next);

    long wallMillis();

    /** The earliest that the wall clock time can be. */
    long earliestMillis();

    long monotonicMillis();
}
