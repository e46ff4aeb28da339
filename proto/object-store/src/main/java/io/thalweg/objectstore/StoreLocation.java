package io.thalweg.objectstore;

import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where objects are stored. Contains no secret. An invalid location causes an {@link IllegalArgumentException}.
 *
 * @param place a directory, or {@code s3://BUCKET[/PREFIX]}
 * @param endpoint the URL of the S3 server, or empty
 * @param region the S3 region to try first, or empty
 */
public record StoreLocation(String place, String endpoint, String region) {

    private static final String SCHEME = "s3://";
    private static final Pattern BUCKET = Pattern.compile(SCHEME + "[\\w.-]+(?:/[\\w-][\\w.-]*)*+/?");
    private static final Pattern ENDPOINT = Pattern.compile("https?://[^\\s/@?#]+(/[\\w./-]*)?");
    private static final Pattern OTHER_SCHEME = Pattern.compile("\\w+:/.*");

    public StoreLocation {
        if (BUCKET.matcher(place).matches()) {
            if (!endpoint.isEmpty() && !ENDPOINT.matcher(endpoint).matches()) {
                throw noEndpoint();
            }
        } else if (place.isBlank() || OTHER_SCHEME.matcher(place).matches()) {
            throw new IllegalArgumentException("the store must be a directory, or s3://BUCKET/PREFIX with"
                    + " only letters, digits, dots, underscores and dashes");
        } else if (!endpoint.isEmpty()) {
            throw notABucket(place);
        }
    }

    public boolean isBucket() {
        return place.startsWith(SCHEME);
    }

    /** With a canonical place, and with the endpoint and region of the AWS variables where none is specified. */
    public StoreLocation resolved(Map<String, String> variables) {
        if (!isBucket()) {
            return new StoreLocation(Path.of(place).toAbsolutePath().normalize().toString(), "", "");
        }
        var environment = new Environment(variables);
        return new StoreLocation(
                place.replaceFirst("/$", ""),
                endpoint.isEmpty()
                        ? environment
                                .first("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL")
                                .orElseThrow(StoreLocation::noEndpoint)
                        : endpoint,
                region.isEmpty()
                        ? environment.first("AWS_REGION", "AWS_DEFAULT_REGION").orElse("")
                        : region);
    }

    /**
     * Resolves the credentials for a bucket, but does not access the store yet. A directory needs no AWS class.
     *
     * @param credentialsFile replaces the AWS credential chain
     */
    public ObjectStore open(Map<String, String> variables, @Nullable String credentialsFile, RequestLimits limits) {
        if (isBucket()) {
            return S3Store.open(resolved(variables), new Environment(variables), credentialsFile, limits);
        }
        if (credentialsFile != null) {
            throw notABucket(place);
        }
        return new FolderStore(Path.of(place));
    }

    private static IllegalArgumentException notABucket(String place) {
        return new IllegalArgumentException(place + " is a directory; for a bucket, use s3://BUCKET/PREFIX");
    }

    private static IllegalArgumentException noEndpoint() {
        return new IllegalArgumentException(
                "specify the S3 server as https://HOST[:PORT] with --s3-endpoint or AWS_ENDPOINT_URL");
    }
}
