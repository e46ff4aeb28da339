package io.thalweg.client.api.admin;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The tier of a cluster, and its continuous backup.
 *
 * @param location the bucket and path, or the directory; empty if tiering is off
 * @param endpoint the URL of the S3 server; empty for a directory
 * @param tierId identifies this cluster's objects at the location
 * @param nextLocation the location after the move that is in progress; empty if there is none
 * @param nextEndpoint the endpoint after that move
 * @param backupEnabled whether the continuous backup is on
 * @param backupWriter the broker that writes it; 0 for none
 * @param backupTime the backup has everything that was acknowledged before this time; empty if it cannot be restored
 * @param now the time of the broker that responded
 * @param metadataIndex is higher in a response that knows later changes
 */
public record TieringState(
        String location,
        String endpoint,
        String tierId,
        String nextLocation,
        String nextEndpoint,
        boolean backupEnabled,
        int backupWriter,
        Optional<Instant> backupTime,
        Instant now,
        long metadataIndex) {

    /** How much a loss of the cluster would lose; empty if the backup cannot be restored. */
    public Optional<Duration> backupAge() {
        return backupTime.map(time -> Duration.between(time, now).abs());
    }
}
