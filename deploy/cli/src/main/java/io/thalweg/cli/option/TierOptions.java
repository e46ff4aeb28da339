package io.thalweg.cli.option;

import io.thalweg.cli.connection.Invocation;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that complete a location which the brokers use. */
public final class TierOptions {

    public static final String LOCATION =
            "s3://BUCKET[/PATH], or the absolute path of a directory that all brokers share";

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Option(
            names = "--s3-endpoint",
            paramLabel = "URL",
            description = "the S3 server, as the brokers reach it (default: AWS_ENDPOINT_URL_S3 or AWS_ENDPOINT_URL,"
                    + " here or on the broker, or else AWS in the region)")
    private @Nullable String endpoint;

    @Option(
            names = "--s3-region",
            paramLabel = "NAME",
            description = "the bucket's region (default: AWS_REGION or AWS_DEFAULT_REGION, here or on the broker)")
    private @Nullable String region;

    public boolean isGiven() {
        return endpoint != null || region != null;
    }

    public String endpoint(String location) {
        return endpoint == null ? variable(location, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL") : endpoint;
    }

    public String region(String location) {
        return region == null ? variable(location, "AWS_REGION", "AWS_DEFAULT_REGION") : region;
    }

    private String variable(String location, String name, String fallback) {
        Map<String, String> environment =
                location.startsWith("s3://") ? Invocation.of(command).environment() : Map.of();
        String value = environment.getOrDefault(name, "");
        return value.isBlank() ? environment.getOrDefault(fallback, "") : value;
    }
}
