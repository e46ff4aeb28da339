package io.thalweg.cli.backup.store;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import javax.xml.stream.XMLStreamException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.utils.Md5Utils;

/** Objects in an S3 bucket. Transient failures are retried. */
final class S3Store implements ObjectStore {

    private static final String FAILED = "STORE_FAILED";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int MAX_ATTEMPTS = 3;
    private static final int BAD_REQUEST = 400;
    private static final int FORBIDDEN = 403;
    private static final int SERVER_ERROR = 500;

    private final Map<String, S3Client> clientsByRegion = new HashMap<>();
    private final AwsCredentialsProvider credentials;
    private final Duration timeout;
    private final URI endpoint;
    private final String bucket;
    private final String root;
    private volatile String region;

    /** @param root empty, or ends with a slash */
    S3Store(URI endpoint, String region, AwsCredentialsProvider credentials, String bucket, String root) {
        this(endpoint, region, credentials, bucket, root, TIMEOUT);
    }

    S3Store(
            URI endpoint,
            String region,
            AwsCredentialsProvider credentials,
            String bucket,
            String root,
            Duration timeout) {
        this.region = region;
        this.credentials = credentials;
        this.timeout = timeout;
        this.endpoint = endpoint;
        this.bucket = bucket;
        this.root = root;
        var unused = client(region); // Rejects an invalid endpoint before the command begins its work.
    }

    private synchronized S3Client client(String signedRegion) {
        return clientsByRegion.computeIfAbsent(
                signedRegion, name -> S3Clients.create(endpoint, name, credentials, timeout));
    }

    /** Repeats a request that timed out or was signed for the wrong region. The SDK retries the other failures. */
    private <T> T call(Function<S3Client, T> request) {
        for (int attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
            String signed = region;
            try {
                return request.apply(client(signed));
            } catch (BoundedHttpClient.StalledException e) {
                // The next attempt uses another connection.
            } catch (S3Exception e) {
                String expected = S3Regions.ofError(e).orElse(signed);
                if (e.statusCode() != BAD_REQUEST || expected.equals(signed) || attempt == MAX_ATTEMPTS) {
                    throw e;
                }
                region = expected;
            }
        }
        throw new CommandFailure(
                ExitCode.UNREACHABLE,
                FAILED,
                "no response from " + endpoint + ": a request for " + this + " timed out after " + timeout.toSeconds()
                        + " s (" + MAX_ATTEMPTS + " attempts)",
                "check the S3 server, the network and any proxy; then run the command again");
    }

    /** A bucket with Object Lock requires a checksum, and Content-MD5 is the one that every server knows. */
    @Override
    public void put(String key, byte[] content) {
        try {
            call(client -> client.putObject(
                    request -> request.bucket(bucket).key(root + key).contentMD5(Md5Utils.md5AsBase64(content)),
                    RequestBody.fromContentProvider(
                            () -> new ByteArrayInputStream(content), content.length, "application/octet-stream")));
        } catch (SdkException e) {
            throw failure("write", key, e);
        }
    }

    @Override
    public byte @Nullable [] get(String key) {
        try {
            return call(
                    client -> client.getObject(request -> request.bucket(bucket).key(root + key), S3Store::readWhole));
        } catch (SdkException e) {
            if (isAbsent(e)) {
                return null;
            }
            throw failure("read", key, e);
        }
    }

    /** A truncated response is retried. Otherwise it would look like a damaged object. */
    private static byte[] readWhole(GetObjectResponse response, InputStream body) {
        try {
            byte[] content = body.readAllBytes();
            if (response.contentLength() != null && content.length < response.contentLength()) {
                throw new IOException("the response ended after " + content.length + " bytes");
            }
            return content;
        } catch (IOException e) {
            throw RetryableException.create("cannot read the response", e);
        }
    }

    @Override
    public SortedMap<String, Long> list(String prefix) {
        SortedMap<String, Long> found = new TreeMap<>();
        Set<String> tokens = new HashSet<>();
        var request = ListObjectsV2Request.builder().bucket(bucket).prefix(root + prefix);
        try {
            while (true) {
                ListObjectsV2Response page = call(client -> client.listObjectsV2(request.build()));
                // An incomplete list must not pass for a complete one, nor a web page for an empty bucket.
                String next = page.nextContinuationToken();
                if (page.isTruncated() == null
                        || (page.isTruncated() && (next == null || next.isEmpty() || !tokens.add(next)))) {
                    throw notS3();
                }
                for (S3Object object : page.contents()) {
                    if (object.key() == null || !object.key().startsWith(root) || object.size() == null) {
                        throw notS3();
                    }
                    found.put(object.key().substring(root.length()), object.size());
                }
                if (!page.isTruncated()) {
                    break;
                }
                request.continuationToken(next);
            }
        } catch (SdkException e) {
            throw failure("list", prefix, e);
        }
        return found;
    }

    @Override
    public void delete(String key) {
        try {
            call(client -> client.deleteObject(request -> request.bucket(bucket).key(root + key)));
        } catch (SdkException e) {
            if (!isAbsent(e)) {
                throw failure("delete", key, e);
            }
        }
    }

    private static boolean isAbsent(SdkException failure) {
        return failure instanceof NoSuchKeyException
                || (failure instanceof S3Exception response && code(response).equals("NoSuchKey"));
    }

    /** Only the code is shown, because the rest of an error response may repeat the session token. */
    static String code(S3Exception response) {
        String code = response.awsErrorDetails() == null
                ? null
                : response.awsErrorDetails().errorCode();
        return code != null && code.matches("\\w{1,80}") ? code : "";
    }

    private CommandFailure failure(String verb, String key, SdkException failure) {
        String action = "cannot " + verb + " " + this + key + ": ";
        if (failure instanceof S3Exception response) {
            int status = response.statusCode();
            return new CommandFailure(
                    status == FORBIDDEN ? ExitCode.REFUSED : ExitCode.FAILED,
                    FAILED,
                    (action + "HTTP " + status + " " + code(response)).strip(),
                    S3Regions.ofError(response)
                            .filter(named -> status < BAD_REQUEST || !named.equals(region))
                            .map(named ->
                                    "the bucket is in the region " + named + "; specify that region and its endpoint")
                            .orElse(remedy(status)));
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof IOException) {
                return new CommandFailure(
                        ExitCode.UNREACHABLE,
                        FAILED,
                        "no response from " + endpoint + ": " + cause,
                        "check the endpoint, that the server is running, and that Java trusts its certificate");
            }
            if (cause instanceof XMLStreamException) {
                return notS3();
            }
        }
        return new CommandFailure(
                ExitCode.FAILED, FAILED, action + failure.getMessage(), "check the endpoint, region and bucket name");
    }

    private static String remedy(int status) {
        if (status == FORBIDDEN) {
            return "check the credentials, their permissions on the bucket, and this machine's clock";
        }
        return status >= SERVER_ERROR
                ? "check the S3 server, its free space and any proxy in front of it; then run the command again"
                : "check that the bucket exists at this endpoint and in this region, and has free space";
    }

    private CommandFailure notS3() {
        return new CommandFailure(
                ExitCode.FAILED,
                FAILED,
                endpoint + " did not return a valid S3 response",
                "check the endpoint and its port");
    }

    @Override
    public String toString() {
        return "s3://" + bucket + "/" + root;
    }
}
