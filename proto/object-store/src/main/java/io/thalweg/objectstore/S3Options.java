package io.thalweg.objectstore;

import java.net.URI;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.utils.Logger;

/**
 * The settings of one process for its S3 requests. None of them changes which object a key names.
 *
 * @param virtualHosted whether the bucket is part of the host name, provided that both names allow it
 * @param encryption the server-side encryption of uploads; null for the bucket's default, like the next two
 */
record S3Options(
        boolean virtualHosted,
        @Nullable String encryption,
        @Nullable String kmsKeyId,
        @Nullable String storageClass,
        S3Connections connections) {

    static final S3Options DEFAULT = new S3Options(false, null, null, null, S3Connections.DEFAULT);

    private static final Pattern NEEDS_VIRTUAL_HOST =
            Pattern.compile("(?i)(s3-fips[.-].*\\.amazonaws|.*\\.aliyuncs)\\.com(:\\d+)?");

    private static final Pattern AWS = Pattern.compile("(?i)s3(\\.dualstack)?([.-][\\w-]+)?\\.amazonaws\\.com(\\.cn)?");

    /** Throws {@link IllegalArgumentException} for an invalid value. */
    static S3Options find(URI endpoint, Environment environment, @Nullable String credentialsFile) {
        String style = environment.variable("AWS_S3_ADDRESSING_STYLE");
        if (style == null) {
            // A profile is shared with other tools, and another server may have no host names for its buckets.
            boolean virtual = AWS.matcher(endpoint.getRawAuthority()).matches()
                    && "virtual"
                            .equals(AwsProfile.setting(
                                    environment, credentialsFile, "AWS_S3_ADDRESSING_STYLE", "s3.addressing_style"));
            style = virtual ? "virtual" : "auto";
        } else if (!List.of("auto", "path", "virtual").contains(style)) {
            throw new IllegalArgumentException("AWS_S3_ADDRESSING_STYLE must be auto, path or virtual");
        }
        String kmsKeyId = environment.variable("AWS_S3_SSE_KMS_KEY_ID");
        String encryption = environment.variable("AWS_S3_SSE");
        if (encryption != null && !encryption.matches("AES256|aws:kms(:dsse)?")) {
            throw new IllegalArgumentException("AWS_S3_SSE must be AES256, aws:kms or aws:kms:dsse");
        }
        if (kmsKeyId != null && "AES256".equals(encryption)) {
            throw new IllegalArgumentException("AWS_S3_SSE_KMS_KEY_ID conflicts with AWS_S3_SSE=AES256");
        }
        String storageClass = environment.variable("AWS_S3_STORAGE_CLASS");
        if (storageClass != null && !storageClass.matches("(?i)(?!(GLACIER|DEEP_ARCHIVE)$)[\\w.-]+")) {
            throw new IllegalArgumentException(
                    "AWS_S3_STORAGE_CLASS must be a class that can be read immediately, such as STANDARD_IA");
        }
        boolean needed = NEEDS_VIRTUAL_HOST.matcher(endpoint.getRawAuthority()).matches();
        return new S3Options(
                style.equals("virtual") || (style.equals("auto") && needed),
                encryption == null && kmsKeyId != null ? "aws:kms" : encryption,
                kmsKeyId == null ? null : kmsKeyId.strip(),
                storageClass,
                new S3Connections(
                        HttpProxy.find(endpoint, environment),
                        sockets(
                                endpoint.getScheme().equals("https")
                                        ? AwsProfile.setting(environment, credentialsFile, "AWS_CA_BUNDLE", "ca_bundle")
                                        : null)));
    }

    /** The bundle may be meant for other tools. It only adds CAs, so ignoring it is safe. */
    private static AbortableTlsSockets sockets(@Nullable String bundle) {
        try {
            return AbortableTlsSockets.trusting(bundle);
        } catch (IllegalArgumentException | ObjectStoreException e) {
            Logger.loggerFor(S3Options.class).warn(() -> "Ignoring the CA bundle for S3: " + e.getMessage());
            return AbortableTlsSockets.trusting(null);
        }
    }
}
