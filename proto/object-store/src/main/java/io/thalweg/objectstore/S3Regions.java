package io.thalweg.objectstore;

import java.util.Optional;
import java.util.regex.Pattern;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Finds the region for which requests must be signed. */
final class S3Regions {
    private static final Pattern IN_ENDPOINT =
            Pattern.compile("[.-]([a-z]{2}(?:-[a-z]+)+-\\d+)(?:\\.vpce)?\\.amazonaws\\.com(?:\\.cn)?(?:[:/]|$)");
    private static final Pattern IN_ERROR = Pattern.compile("expecting '([\\w-]+)");

    private S3Regions() {}

    /** The region in the URL of an AWS endpoint. */
    static Optional<String> ofEndpoint(String url) {
        return find(IN_ENDPOINT, url);
    }

    /** The region that an error response names. AWS sends a header; some other servers use only the message. */
    static Optional<String> ofError(S3Exception response) {
        AwsErrorDetails details = response.awsErrorDetails();
        if (details == null || details.sdkHttpResponse() == null) {
            return Optional.empty();
        }
        return details.sdkHttpResponse()
                .firstMatchingHeader("x-amz-bucket-region")
                .or(() -> Optional.ofNullable(details.errorMessage()).flatMap(message -> find(IN_ERROR, message)))
                .filter(region -> region.matches("[\\w-]{1,40}"));
    }

    private static Optional<String> find(Pattern pattern, String text) {
        return pattern.matcher(text).results().findFirst().map(match -> match.group(1));
    }
}
