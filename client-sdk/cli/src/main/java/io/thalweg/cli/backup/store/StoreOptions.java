package io.thalweg.cli.backup.store;

import io.thalweg.cli.connection.Invocation;
import java.net.URI;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The argument and the options that say where backups lie. */
public final class StoreOptions {

    private static final Pattern BUCKET = Pattern.compile("s3://([\\w.-]+)((?:/[\\w-][\\w.-]*)*)/?");
    private static final Pattern ENDPOINT = Pattern.compile("https?://[^\\s/@?#]+(/[\\w./-]*)?");
    private static final Pattern OTHER_SCHEME = Pattern.compile("\\w+:/.*");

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
        Matcher bucket = BUCKET.matcher(place);
        if (bucket.matches()) {
            return bucket(bucket.group(1), (bucket.group(2) + "/").substring(1));
        }
        if (place.isBlank() || OTHER_SCHEME.matcher(place).matches()) {
            throw new IllegalArgumentException("the store must be a directory, or s3://BUCKET/PREFIX with"
                    + " only letters, digits, dots, underscores and dashes");
        }
        if (endpoint != null || credentials != null) {
            throw new IllegalArgumentException(place + " is a directory; for a bucket, use s3://BUCKET/PREFIX");
        }
        return new FolderStore(Path.of(place));
    }

    private ObjectStore bucket(String name, String root) {
        String url = first(endpoint, "AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL").orElse("");
        if (!ENDPOINT.matcher(url).matches()) {
            throw new IllegalArgumentException(
                    "specify the S3 server as https://HOST[:PORT] with --s3-endpoint or AWS_ENDPOINT_URL");
        }
        S3Credentials found = S3Credentials.find(Invocation.of(command), credentials);
        String signedRegion = first(region, "AWS_REGION", "AWS_DEFAULT_REGION")
                .or(() -> S3Regions.ofEndpoint(url))
                .orElse(Objects.requireNonNullElse(found.region(), "us-east-1"));
        return new S3Store(URI.create(url), signedRegion, found.provider(), name, root);
    }

    private Optional<String> first(@Nullable String option, String variable, String otherVariable) {
        Invocation invocation = Invocation.of(command);
        return Optional.ofNullable(option)
                .or(() -> Optional.ofNullable(invocation.variable(variable)))
                .or(() -> Optional.ofNullable(invocation.variable(otherVariable)));
    }
}
