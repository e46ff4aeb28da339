package io.thalweg.client.api.admin.statistics;

import java.util.List;

/**
 * One broker's share of tiered storage. Sizes cover the partitions that the broker leads, so their sum over all brokers
 * is the size in the cluster.
 *
 * @param location {@code s3://BUCKET/PATH}, or a directory
 * @param tierId the name of the cluster's prefix in the location
 * @param remoteBytes the size of the batches in the bucket
 * @param backlogBytes the size of the batches that are not uploaded yet, including those that are not yet due
 * @param requests the broker's requests to the bucket since it started
 * @param warnings the conditions that need attention; each is a sentence that includes the remedy
 */
public record TierStatistics(
        String location,
        String tierId,
        long remoteBytes,
        long backlogBytes,
        List<Requests> requests,
        List<String> warnings) {

    /** Copies the lists. */
    public TierStatistics {
        requests = List.copyOf(requests);
        warnings = List.copyOf(warnings);
    }

    /**
     * The requests of one kind.
     *
     * @param operation {@code put}, {@code get}, {@code list} or {@code delete}; more may be added
     * @param count the number of requests, including those that failed
     * @param failures the number of requests that failed
     * @param bytes the size of the transferred objects and ranges
     */
    public record Requests(String operation, long count, long failures, long bytes) {}
}
