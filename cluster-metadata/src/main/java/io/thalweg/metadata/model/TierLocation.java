package io.thalweg.metadata.model;

/**
 * Where a cluster keeps its tiered data. Contains no credentials.
 *
 * @param place {@code s3://BUCKET/PATH}, or the absolute path of a directory that all brokers share
 * @param endpoint the URL of the S3 server; empty for each broker's default
 * @param region the S3 region to try first; empty for each broker's default
 * @param envPrefix a broker's AWS variables with this prefix replace those without it; empty for none
 */
public record TierLocation(String place, String endpoint, String region, String envPrefix) {

    private static final int MAX_LENGTH = 800;

    public TierLocation {
        Require.that(envPrefix.matches("\\w{0,40}"), "the prefix of the variables must be a name such as NEW_");
        Require.that(!place.isBlank(), "the location must not be empty");
        Require.that(
                place.length() + endpoint.length() + region.length() <= MAX_LENGTH,
                "location, endpoint and region must have at most " + MAX_LENGTH + " characters in total");
    }

    public TierLocation(String place, String endpoint, String region) {
        this(place, endpoint, region, "");
    }

    @Override
    public String toString() {
        return place + (endpoint.isEmpty() ? "" : " at " + endpoint) + (region.isEmpty() ? "" : " in " + region);
    }
}
