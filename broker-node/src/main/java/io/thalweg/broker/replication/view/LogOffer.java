package io.thalweg.broker.replication.view;

/**
 * The log with which a replica would lead after a recovery.
 *
 * @param lastEpoch the adopted epoch or that of the last batch, whichever is newer; 0 if the log lacks its clean
 *     section, so that a recovery prefers every log that has one
 * @param durable whether the whole log is durable
 */
public record LogOffer(
        long lastEpoch, long logStart, long highWatermark, long logEnd, boolean durable, boolean damaged) {}
