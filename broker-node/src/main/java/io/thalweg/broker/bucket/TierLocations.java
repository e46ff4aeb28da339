package io.thalweg.broker.bucket;

import io.thalweg.metadata.model.TierLocation;
import io.thalweg.objectstore.StoreLocation;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/** Completes the location that an operator requests, so that the stored one means the same on every broker. */
public final class TierLocations {

    private TierLocations() {}

    /**
     * The default endpoint is that of the AWS variables, or else that of AWS in the region.
     *
     * @throws IllegalArgumentException if the location is invalid or incomplete
     */
    public static TierLocation resolve(TierLocation requested, Map<String, String> variables) {
        Map<String, String> environment = Buckets.variables(variables, requested.envPrefix());
        var location = new StoreLocation(requested.place(), requested.endpoint(), requested.region());
        String prefix = requested.envPrefix();
        if (!prefix.isEmpty() && variables.keySet().stream().noneMatch(name -> name.startsWith(prefix + "AWS_"))) {
            throw new IllegalArgumentException(
                    "this broker has no variable that starts with " + prefix + "AWS_; restart the brokers with them");
        }
        if (location.isBucket()) {
            String region = orVariable(location.region(), environment, "AWS_REGION", "AWS_DEFAULT_REGION");
            String endpoint = orVariable(location.endpoint(), environment, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL");
            if (!region.matches("[\\w-]{0,40}")) {
                throw new IllegalArgumentException("the region must be a name such as eu-west-1");
            }
            location = new StoreLocation(location.place(), endpoint.isEmpty() ? awsEndpoint(region) : endpoint, region);
        } else if (!Path.of(location.place()).isAbsolute() || !location.region().isEmpty()) {
            throw new IllegalArgumentException("the location must be s3://BUCKET/PATH or, without a region, the"
                    + " absolute path of a directory that all brokers share");
        }
        StoreLocation canonical = location.resolved(Map.of());
        return new TierLocation(canonical.place(), canonical.endpoint(), canonical.region(), requested.envPrefix());
    }

    private static String awsEndpoint(String region) {
        if (region.isEmpty()) {
            throw new IllegalArgumentException("specify the bucket's AWS region with --s3-region or AWS_REGION, or"
                    + " another S3 server with --s3-endpoint or AWS_ENDPOINT_URL");
        }
        return "https://s3." + region + (region.startsWith("cn-") ? ".amazonaws.com.cn" : ".amazonaws.com");
    }

    private static String orVariable(String value, Map<String, String> environment, String first, String second) {
        return Stream.of(value, environment.getOrDefault(first, ""), environment.getOrDefault(second, ""))
                .filter(text -> !text.isBlank())
                .findFirst()
                .orElse("");
    }
}
