package io.thalweg.objectstore;

import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.Supplier;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.client.config.ClientOverrideConfiguration;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.DefaultRetryStrategy;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3Configuration;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Configures the AWS SDK to use only the part of the S3 protocol that S3-compatible servers implement too. */
final class S3Clients {

    private static final List<String> PROFILE_PROPERTIES = List.of("aws.configFile", "aws.sharedCredentialsFile");
    private static final Set<Integer> TRANSIENT_STATUSES = Set.of(408, 500, 502, 503, 504);
    private static final Set<String> TRANSIENT_CODES = Set.of("RequestTimeout", "InternalError");
    private static final Duration FIRST_DELAY = Duration.ofMillis(100);
    private static final Duration THROTTLED_DELAY = Duration.ofMillis(500);
    private static final Duration MAX_DELAY = Duration.ofSeconds(20);

    private S3Clients() {}

    /** The client holds no threads or sockets of its own, so it need not be closed. */
    static S3Client create(
            URI endpoint, String region, AwsCredentialsProvider credentials, RequestLimits limits, S3Options options) {
        try {
            return build(endpoint, region, credentials, limits, options);
        } catch (RuntimeException e) {
            // A failure with another cause than a profile file occurs again.
            return withoutProfileFiles(() -> build(endpoint, region, credentials, limits, options));
        }
    }

    /**
     * The SDK parses the standard profile files even if it is given another, and fails on a file that {@link
     * AwsProfile} accepts or does not need. Only system properties redirect it. They affect the whole process, so they
     * are set only after such a failure, and by one thread at a time.
     */
    private static synchronized S3Client withoutProfileFiles(Supplier<S3Client> build) {
        Properties properties = System.getProperties();
        Map<String, Object> before = new HashMap<>();
        for (String name : PROFILE_PROPERTIES) {
            Object value = properties.put(name, "/dev/null");
            if (value != null) {
                before.put(name, value);
            }
        }
        try {
            return build.get();
        } finally {
            PROFILE_PROPERTIES.forEach(properties::remove);
            properties.putAll(before);
        }
    }

    private static S3Client build(
            URI endpoint, String region, AwsCredentialsProvider credentials, RequestLimits limits, S3Options options) {
        URI accepted = withoutUnderscores(endpoint);
        ClientOverrideConfiguration.Builder settings = ClientOverrideConfiguration.builder()
                .defaultProfileFile(ProfileFile.aggregator().build())
                .retryStrategy(retries(limits.attempts()));
        if (endpoint.getHost() == null) {
            settings.addExecutionInterceptor(
                    new RestoreHost(endpoint.getRawAuthority().replaceFirst(":.*", "")));
        }
        return S3Client.builder()
                .endpointOverride(accepted)
                .region(Region.of(region))
                .credentialsProvider(credentials)
                // Settings meant for other AWS tools would conflict with the endpoint, or query instance metadata.
                .defaultsMode(DefaultsMode.STANDARD)
                .fipsEnabled(false)
                .dualstackEnabled(false)
                // Many servers reject CRC trailers and aws-chunked bodies. S3Store sends Content-MD5 instead.
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                // Older servers require it for DeleteObjects too.
                .addPlugin(LegacyMd5Plugin.create())
                .serviceConfiguration(S3Configuration.builder()
                        // The SDK would drop the bucket from a host that RestoreHost has changed.
                        .pathStyleAccessEnabled(!options.virtualHosted() || endpoint.getHost() == null)
                        .chunkedEncodingEnabled(false)
                        // HttpURLConnection discards the error code of a response to "Expect: 100-continue".
                        .expectContinueEnabled(false)
                        .build())
                .overrideConfiguration(settings.build())
                .httpClient(new BoundedHttpClient(
                        UrlConnectionHttpClient.create(options.connections()::open), limits.timeout()))
                .build();
    }

    /** Not {@code AwsRetryStrategy}, which parses the AWS profile files and fails if it cannot. */
    private static RetryStrategy retries(int attempts) {
        return DefaultRetryStrategy.standardStrategyBuilder()
                .useClientDefaults(false)
                .maxAttempts(attempts)
                .retryOnException(S3Clients::isTransient)
                .retryOnExceptionOrCauseInstanceOf(IOException.class)
                .treatAsThrottling(failure -> failure instanceof S3Exception e && e.isThrottlingException())
                .backoffStrategy(BackoffStrategy.exponentialDelayHalfJitter(FIRST_DELAY, MAX_DELAY))
                .throttlingBackoffStrategy(BackoffStrategy.exponentialDelayHalfJitter(THROTTLED_DELAY, MAX_DELAY))
                // One failed request fails the whole backup, so retries are not rationed.
                .circuitBreakerEnabled(false)
                .build();
    }

    static boolean isTransient(Throwable failure) {
        return failure instanceof S3Exception response
                && (TRANSIENT_STATUSES.contains(response.statusCode())
                        || response.isThrottlingException()
                        || response.isClockSkewException()
                        || TRANSIENT_CODES.contains(S3Store.code(response)));
    }

    /** The SDK rejects an endpoint with an underscore in its host, which the name of a container may have. */
    private static URI withoutUnderscores(URI endpoint) {
        URI accepted = URI.create(
                endpoint.getScheme() + "://" + endpoint.getRawAuthority().replace('_', 'x') + endpoint.getRawPath());
        if (accepted.getHost() == null) {
            throw new IllegalArgumentException("the S3 endpoint " + endpoint + " has no valid host and port");
        }
        return accepted;
    }

    /** Puts the real host back before a request is signed. */
    private record RestoreHost(String host) implements ExecutionInterceptor {
        @Override
        public SdkHttpRequest modifyHttpRequest(Context.ModifyHttpRequest context, ExecutionAttributes attributes) {
            return context.httpRequest().toBuilder().host(host).build();
        }
    }
}
