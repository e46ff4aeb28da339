package io.thalweg.objectstore;

import io.thalweg.objectstore.ObjectStoreException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.xml.stream.XMLStreamException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.ResponseBytes;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.DeletedObject;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Objects in an S3 bucket. Transient failures are retried. */
final class S3Store implements ObjectStore {

    private static final int MAX_REGION_CHANGES = 2;
    private static final int MAX_PAGE_KEYS = 1000;
    private static final int MAX_PRESIZED_BYTES = 4 << 20;
    private static final int BAD_REQUEST = 400;
    private static final int RANGE_NOT_SATISFIABLE = 416;
    private static final int SERVER_ERROR = 500;

    /** AWS rejects a key with the status 403, and some other servers with 401. */
    private static final Set<Integer> DENIED_STATUSES = Set.of(401, 403);

    /** AWS sends these with the status 400. */
    private static final Set<String> TOKEN_CODES = Set.of("ExpiredToken", "InvalidToken", "TokenRefreshRequired");

    /** Sent with the status 403, although the credentials are accepted. */
    private static final String ARCHIVED_CODE = "InvalidObjectState";

    private final Map<String, S3Client> clientsByRegion = new HashMap<>();
    private final AwsCredentialsProvider credentials;
    private final RequestLimits limits;
    private final URI endpoint;
    private final String bucket;
    private final String root;
    private final S3Options options;
    private volatile String region;
    private volatile boolean deletesBatches = true;

    /** @param root empty, or ends with a slash */
    S3Store(
            URI endpoint,
            String region,
            AwsCredentialsProvider credentials,
            String bucket,
            String root,
            RequestLimits limits,
            S3Options options) {
        this.options = options;
        this.region = region;
        this.credentials = credentials;
        this.limits = limits;
        this.endpoint = endpoint;
        this.bucket = bucket;
        this.root = root;
        var unused = client(region); // Rejects an invalid endpoint before the command begins its work.
    }

    static ObjectStore open(
            StoreLocation resolved, Environment environment, @Nullable String credentialsFile, RequestLimits limits) {
        URI place = URI.create(resolved.place() + "/");
        if (place.getAuthority().endsWith("--x-s3")) {
            throw new IllegalArgumentException("directory buckets (S3 Express One Zone) are not supported, because"
                    + " they do not list keys in order; use a general purpose bucket");
        }
        S3Options options = S3Options.find(URI.create(resolved.endpoint()), environment, credentialsFile);
        S3Credentials found = S3Credentials.find(environment, credentialsFile);
        String region = resolved.region().isEmpty()
                ? S3Regions.ofEndpoint(resolved.endpoint())
                        .orElse(Objects.requireNonNullElse(found.region(), "us-east-1"))
                : resolved.region();
        return new S3Store(
                URI.create(resolved.endpoint()),
                region,
                found.provider(),
                place.getAuthority(),
                place.getPath().substring(1),
                limits,
                options);
    }

    private synchronized S3Client client(String signedRegion) {
        return clientsByRegion.computeIfAbsent(
                signedRegion, name -> S3Clients.create(endpoint, name, credentials, limits, options));
    }

    /** Repeats a request that timed out or was signed for the wrong region. The SDK retries the other failures. */
    private <T> T call(Function<S3Client, T> request) {
        int stalls = 0;
        int regionChanges = 0;
        while (stalls < limits.stalledAttempts()) {
            String signed = region;
            try {
                return request.apply(client(signed));
            } catch (BoundedHttpClient.StalledException e) {
                stalls++; // The next attempt uses another connection.
            } catch (S3Exception e) {
                String expected = S3Regions.ofError(e).orElse(signed);
                if (e.statusCode() != BAD_REQUEST || expected.equals(signed) || ++regionChanges > MAX_REGION_CHANGES) {
                    throw e;
                }
                region = expected;
            }
        }
        throw new ObjectStoreException(
                Kind.UNREACHABLE,
                "no response from " + route() + ": a request for " + this + " timed out after "
                        + limits.timeout().toSeconds() + " s" + (stalls > 1 ? " (" + stalls + " attempts)" : ""),
                "check the S3 server, the network and any proxy; then try again");
    }

    /** A bucket with Object Lock requires a checksum, and Content-MD5 is the one that every server knows. */
    @Override
    public void put(String key, long length, byte[] md5, Supplier<InputStream> content) {
        try {
            call(client -> client.putObject(
                    request -> request.bucket(bucket)
                            .key(root + key)
                            .serverSideEncryption(options.encryption())
                            .ssekmsKeyId(options.kmsKeyId())
                            .storageClass(options.storageClass())
                            .contentMD5(Base64.getEncoder().encodeToString(md5)),
                    RequestBody.fromContentProvider(content::get, length, "application/octet-stream")));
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

    @Override
    public byte @Nullable [] get(String key, long position, int length) {
        String range = "bytes=" + position + "-" + (position + length - 1);
        try {
            ResponseBytes<GetObjectResponse> read = call(client -> client.getObject(
                    request -> request.bucket(bucket).key(root + key).range(range),
                    (response, body) -> ResponseBytes.fromByteArrayUnsafe(response, readWhole(response, body))));
            byte[] content = read.asByteArrayUnsafe();
            // A response without this header has the whole object.
            String returned = Objects.requireNonNullElse(read.response().contentRange(), "bytes 0-");
            if (content.length > length || (content.length > 0 && !returned.startsWith("bytes " + position + "-"))) {
                throw new ObjectStoreException(
                        Kind.FAILED,
                        "cannot read " + this + key + ": " + endpoint + " did not return the requested range",
                        "check that the S3 server and any proxy support the Range header");
            }
            return content;
        } catch (SdkException e) {
            if (isAbsent(e)) {
                return null;
            }
            if (e instanceof S3Exception response && response.statusCode() == RANGE_NOT_SATISFIABLE) {
                return new byte[0];
            }
            throw failure("read", key, e);
        }
    }

    /** A truncated response is retried. Otherwise it would look like a damaged object. */
    private static byte[] readWhole(GetObjectResponse response, InputStream body) {
        try {
            long length = Objects.requireNonNullElse(response.contentLength(), -1L);
            boolean presized = length >= 0 && length <= MAX_PRESIZED_BYTES;
            byte[] content = presized ? new byte[(int) length] : body.readAllBytes();
            int received = presized ? body.readNBytes(content, 0, content.length) : content.length;
            if (received < length) {
                throw new IOException("the response ended after " + received + " bytes");
            }
            return content;
        } catch (IOException e) {
            throw RetryableException.create("cannot read the response", e);
        }
    }

    @Override
    public SortedMap<String, Long> list(String prefix, String after, int limit) {
        SortedMap<String, Long> found = new TreeMap<>();
        Set<String> tokens = new HashSet<>();
        var request = ListObjectsV2Request.builder().bucket(bucket).prefix(root + prefix);
        if (!after.isEmpty()) {
            request.startAfter(root + after);
        }
        try {
            while (found.size() < limit) {
                request.maxKeys(Math.min(MAX_PAGE_KEYS, limit - found.size()));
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
                    String key = object.key().substring(root.length());
                    // Callers delete what they list, so they must not depend on the server's filter.
                    if (key.startsWith(prefix) && key.compareTo(after) > 0) {
                        found.put(key, object.size());
                    }
                }
                if (!page.isTruncated()) {
                    break;
                }
                request.startAfter(null).continuationToken(next);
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

    /** A key that a batch does not confirm is deleted alone, which retries it and reports its own error. */
    @Override
    public void deleteAll(List<String> keys, Runnable onRequest) {
        for (int from = 0; from < keys.size(); from += MAX_PAGE_KEYS) {
            List<String> batch = keys.subList(from, Math.min(keys.size(), from + MAX_PAGE_KEYS));
            Set<String> deleted = Set.of();
            if (deletesBatches && batch.size() > 1) {
                onRequest.run();
                deleted = deleteBatch(batch);
            }
            for (String key : batch) {
                if (deleted == null || !deleted.contains(root + key)) {
                    onRequest.run();
                    delete(key);
                }
            }
            if (deleted == null) {
                // The single requests have succeeded, so the server lacks only DeleteObjects.
                deletesBatches = false;
            }
        }
    }

    /** The full keys that are confirmed, or null if the server rejects the request. */
    private @Nullable Set<String> deleteBatch(List<String> keys) {
        List<ObjectIdentifier> objects = keys.stream()
                .map(key -> ObjectIdentifier.builder().key(root + key).build())
                .toList();
        try {
            return call(client -> client.deleteObjects(
                            request -> request.bucket(bucket).delete(all -> all.objects(objects))))
                    .deleted()
                    .stream()
                    .map(DeletedObject::key)
                    .collect(Collectors.toSet());
        } catch (SdkException e) {
            return e instanceof S3Exception response && !S3Clients.isTransient(response) ? null : Set.of();
        } catch (ObjectStoreException e) {
            // A slow server may time out on a batch, and still delete single keys.
            return Set.of();
        }
    }

    private String route() {
        HttpProxy proxy = options.connections().proxy();
        return endpoint + (proxy == null ? "" : " through the proxy " + proxy);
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
        return code != null && code.matches("[\\w.]{1,80}") ? code : "";
    }

    private ObjectStoreException failure(String verb, String key, SdkException failure) {
        String action = "cannot " + verb + " " + this + key + ": ";
        if (failure instanceof S3Exception response) {
            int status = response.statusCode();
            return new ObjectStoreException(
                    kind(response),
                    (action + "HTTP " + status + " " + code(response)).strip(),
                    S3Regions.ofError(response)
                            .filter(named -> status < BAD_REQUEST || !named.equals(region))
                            .map(named ->
                                    "the bucket is in the region " + named + "; specify that region and its endpoint")
                            .orElse(remedy(response)));
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof IOException) {
                return new ObjectStoreException(
                        Kind.UNREACHABLE,
                        "no response from " + route() + ": " + cause,
                        "check the endpoint, that the server is running, and that Java trusts its certificate"
                                + " or AWS_CA_BUNDLE has its CA; HTTPS_PROXY needs AWS_S3_USE_PROXY=true");
            }
            if (cause instanceof XMLStreamException) {
                return notS3();
            }
        }
        return new ObjectStoreException(
                Kind.FAILED, action + failure.getMessage(), "check the endpoint, region and bucket name");
    }

    private static Kind kind(S3Exception response) {
        if (code(response).equals(ARCHIVED_CODE)) {
            return Kind.ARCHIVED;
        }
        return DENIED_STATUSES.contains(response.statusCode()) || TOKEN_CODES.contains(code(response))
                ? Kind.DENIED
                : Kind.FAILED;
    }

    private static String remedy(S3Exception response) {
        if (kind(response) == Kind.ARCHIVED) {
            return "restore the object from its archive storage class, and remove the lifecycle rule that moved it";
        }
        if (TOKEN_CODES.contains(code(response))) {
            return "renew the session token in the credentials";
        }
        if (code(response).startsWith("KMS") || code(response).equals("InvalidStorageClass")) {
            return "check AWS_S3_STORAGE_CLASS, AWS_S3_SSE_KMS_KEY_ID, and the permissions on the KMS key";
        }
        int status = response.statusCode();
        if (DENIED_STATUSES.contains(status)) {
            return "check the credentials, their permissions on the bucket, and this machine's clock";
        }
        return status >= SERVER_ERROR
                ? "check the S3 server, its free space and any proxy in front of it; then try again"
                : "check that the bucket exists at this endpoint and in this region, and has free space";
    }

    private ObjectStoreException notS3() {
        return new ObjectStoreException(
                Kind.FAILED, endpoint + " did not return a valid S3 response", "check the endpoint and its port");
    }

    @Override
    public String toString() {
        return "s3://" + bucket + "/" + root;
    }
}
