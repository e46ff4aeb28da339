package io.thalweg.cli.backup.store;

import io.thalweg.cli.connection.Invocation;
import io.thalweg.objectstore.ObjectStore;
import io.thalweg.objectstore.RequestLimits;
import io.thalweg.objectstore.StoreLocation;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The argument and the options that say where backups lie. */
public final class StoreOptions {

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Parameters(index = "0", paramLabel = "STORE", description = "a directory, or s3://BUCKET[/PREFIX]")
    private String place = "";

    @Option(
            names = "--s3-endpoint",
            paramLabel = "URL",
            description = "the S3 server (default: AWS_ENDPOINT_URL_S3 or AWS_ENDPOINT_URL)")
    private @Nullable String endpoint;

    @Option(
            names = "--s3-region",
            paramLabel = "NAME",
            description = "the S3 region to try first (default: AWS_REGION, AWS_DEFAULT_REGION,"
                    + " the region in an AWS endpoint, the AWS profile or us-east-1)")
    private @Nullable String region;

    @Option(
            names = "--s3-credentials",
            paramLabel = "FILE",
            description = "an AWS credentials file (default: the AWS credential chain of"
                    + " environment, web identity, profile, container role and instance role)")
    private @Nullable String credentials;

    /** Resolves the credentials for a bucket, but does not access the store yet. */
    public ObjectStore open() {
        return location().open(Invocation.of(command).environment(), credentials, RequestLimits.COMMAND);
    }

    public Map<String, String> environment() {
        return Invocation.of(command).environment();
    }

    public StoreLocation location() {
        return new StoreLocation(
                        place, Objects.requireNonNullElse(endpoint, ""), Objects.requireNonNullElse(region, ""))
                .resolved(Invocation.of(command).environment());
    }
}
