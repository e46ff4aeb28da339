package io.thalweg.broker.keys;

/** Keeps the indexes that are far behind their logs from filling or saturating the disk. */
public interface BuildLimit {
    boolean hasDiskSpace();

    /** Whether the rate allows another read of old records. */
    boolean isOpen();

    /** Accounts for a read of old records. */
    void spend(int bytes);
}
