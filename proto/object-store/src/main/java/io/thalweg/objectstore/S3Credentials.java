package io.thalweg.objectstore;

import io.thalweg.objectstore.ObjectStoreException.Kind;
import io.thalweg.stream.deadline.BoundedCall;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;

/**
 * The standard AWS credential chain: environment, web identity, profile, container role, instance role. An access key
 * in an explicitly named file precedes the web identity.
 *
 * <p>Unlike in the SDK's default chain, the first source that is configured is the only one used. If it fails, the
 * caller reports why instead of continuing under another identity.
 *
 * @param provider renews temporary credentials before they expire
 * @param region the region of the profile, wherever the credentials come from
 */
record S3Credentials(
        AwsCredentialsProvider provider, @Nullable String region) {

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String KEY = "AWS_ACCESS_KEY_ID";
    private static final String SECRET = "AWS_SECRET_ACCESS_KEY";
    private static final String USE_FILE = "name a credentials file in AWS_SHARED_CREDENTIALS_FILE";
    private static final String NONE = "no S3 credentials: set " + KEY + " and " + SECRET + ", or " + USE_FILE;

    /** @param option the file that {@code --s3-credentials} names */
    static S3Credentials find(Environment environment, @Nullable String option) {
        if (option == null && environment.variable(KEY) != null) {
            AwsCredentials key = accessKey(environment.variables());
            if (key == null) {
                throw new IllegalArgumentException(NONE);
            }
            return new S3Credentials(StaticCredentialsProvider.create(key), profileRegion(environment));
        }
        var profile = new AwsProfile(environment, option == null ? null : Path.of(option));
        AwsCredentials key = accessKey(profile.inNamedFile());
        if (key != null && !profile.assumesRole()) {
            return new S3Credentials(StaticCredentialsProvider.create(key), profile.region());
        }
        return new S3Credentials(chain(environment, profile, option != null), profile.region());
    }

    private static @Nullable String profileRegion(Environment environment) {
        try {
            return new AwsProfile(environment, null).region();
        } catch (ObjectStoreException unreadable) {
            return null; // A key in the environment works without the files.
        }
    }

    private static AwsCredentialsProvider chain(Environment environment, AwsProfile profile, boolean onlyProfile) {
        if (!onlyProfile && environment.variable("AWS_WEB_IDENTITY_TOKEN_FILE") != null) {
            return resolved("the web identity", WebIdentityTokenFileCredentialsProvider::create);
        }
        if (profile.hasCredentials()) {
            return resolved("the profile " + profile.name(), profile::provider);
        }
        if (onlyProfile || profile.isMissing()) {
            throw new IllegalArgumentException(profile.lackOfKey());
        }
        if (environment.variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI") != null
                || environment.variable("AWS_CONTAINER_CREDENTIALS_FULL_URI") != null) {
            return resolved("the container role", ContainerCredentialsProvider::create);
        }
        try {
            return resolved("the instance role", InstanceProfileCredentialsProvider::create);
        } catch (ObjectStoreException e) {
            throw new IllegalArgumentException(
                    NONE + "; " + profile.lackOfKey() + ", no web identity or container role is configured, and "
                            + e.getMessage(),
                    e);
        }
    }

    private static @Nullable AwsCredentials accessKey(Map<String, String> values) {
        String key = values.getOrDefault(KEY, "").strip();
        String secret = values.getOrDefault(SECRET, "").strip();
        String token = values.getOrDefault("AWS_SESSION_TOKEN", "").strip();
        if (key.isEmpty() || secret.isEmpty()) {
            return null;
        }
        return token.isEmpty()
                ? AwsBasicCredentials.create(key, secret)
                : AwsSessionCredentials.create(key, secret, token);
    }

    /** Resolves the credentials once now, so that a command fails before it begins its work. */
    private static AwsCredentialsProvider resolved(String source, Supplier<AwsCredentialsProvider> factory) {
        AwsCredentialsProvider provider = from(source, factory, TIMEOUT);
        from(source, provider::resolveCredentials, TIMEOUT);
        return () -> from(source, provider::resolveCredentials, TIMEOUT);
    }

    /**
     * The SDK's providers fail with many types of unchecked exceptions. They have no deadline for a slow response or a
     * {@code credential_process}, and no way to abort either.
     */
    static <T> T from(String source, Supplier<T> step, Duration timeout) {
        try {
            return new BoundedCall(timeout).run(step::get, () -> {});
        } catch (IOException | RuntimeException e) {
            Throwable cause = e.getCause();
            while (cause != null && !(cause instanceof IOException)) {
                cause = cause.getCause();
            }
            throw new ObjectStoreException(
                    Kind.DENIED,
                    source + " provides no credentials: " + e.getMessage() + (cause == null ? "" : " (" + cause + ")"),
                    "check the settings of " + source + ", or " + USE_FILE);
        }
    }

    /** The provider may print its secret. */
    @Override
    public String toString() {
        return "S3Credentials";
    }
}
