package io.thalweg.broker.tier;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BackupState;
import java.util.Optional;

/**
 * Writes the continuous backup during one {@link Term}. It is a client of the cluster, so it lives beside the command
 * line. One thread calls its methods, and is interrupted when the term ends. The message of an exception appears in the
 * cluster's health.
 */
public interface BackupWriter extends AutoCloseable {

    /** Begins the {@link #defect} of a cut whose objects are missing. */
    String DAMAGED = "the continuous backup cannot be restored in full: ";

    /** Begins the {@link #defect} of a cut in which some partitions are behind. */
    String PARTIAL = "the continuous backup is partial: ";

    /** Begins the {@link #defect} of a cut that may lack records of an earlier one. */
    String RETAINING = "the continuous backup keeps an earlier cut: ";

    /** Stores and commits a cut. Called once per interval while the backup is on. */
    void write() throws InterruptedException;

    /** Deletes what has expired. Called after each write; a failure does not affect the next one. */
    void sweep();

    /** Names a limit that the backup is about to reach, and the remedy. Called after each successful sweep. */
    Optional<String> warning();

    /** What is wrong with the last cut. Called after each sweep, even one that has failed. */
    Optional<String> defect();

    /** Deletes what has expired, and returns whether nothing is left. Called instead while the backup is off. */
    boolean expire() throws InterruptedException;

    /** A number that changes while a call does not hang. For any thread. */
    long progress();

    @Override
    void close();

    /** What the broker provides to its writer. The methods block, and throw {@link TierFailure}. */
    interface Term {

        /** The tier's location. Requests fail once the broker knows that the term has ended. */
        TierStore store();

        /** An image that has every change before this call. Fails if the term has ended. */
        ClusterImage currentImage();

        /** Records a stored cut, unless the term has ended or the last cut has another sequence number. */
        boolean commit(long previousSequence, BackupState.Cut next);
    }
}
