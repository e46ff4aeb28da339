package io.thalweg.broker.membership;

import io.thalweg.metadata.model.Vitals;

/** What a heartbeat tells of this broker. Asked on the session's thread; must not block. */
public interface HeartbeatSource {

    /** Returns the index of the image that every partition of this broker has acted on. */
    long appliedImageIndex();

    /** Returns the highest storage sequence that is synced. */
    long storageSynced();

    /** Returns the highest storage sequence that is written. */
    long storageWritten();

    /** Returns how many partitions this broker leads. */
    int leaders();

    /** Returns the delays of this broker's disk and links. */
    Vitals vitals();
}
