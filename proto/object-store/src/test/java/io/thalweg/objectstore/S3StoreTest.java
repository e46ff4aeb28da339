package io.thalweg.objectstore;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.thalweg.harness.Slow;
import io.thalweg.objectstore.ObjectStoreException.Kind;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.time.Duration;
import java.time.Year;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;

/** Against a loopback server that records the requests, or misbehaves. */
final class S3StoreTest {

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final AtomicInteger requests = new AtomicInteger();
    private final List<Headers> headers = new CopyOnWriteArrayList<>();
    private final List<String> bodies = new CopyOnWriteArrayList<>();

    S3StoreTest() throws IOException {}

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private S3Store storeAt(HttpHandler handler) {
        server.createContext("/", exchange -> {
            try (exchange) {
                requests.incrementAndGet();
                headers.add(exchange.getRequestHeaders());
                bodies.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                handler.handle(exchange);
            }
        });
        server.start();
        return store("http://127.0.0.1:" + server.getAddress().getPort());
    }

    private static S3Store store(String endpoint) {
        return new S3Store(
                URI.create(endpoint),
                "r",
                () -> AwsBasicCredentials.create("key", "secret"),
                "bucket",
                "",
                RequestLimits.COMMAND,
                S3Options.DEFAULT);
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
        exchange.getResponseBody().write(body.getBytes(UTF_8));
    }

    @Test
    void shouldSendAPlainBodyWithTheChecksumThatObjectLockRequires() {
        storeAt(exchange -> respond(exchange, 200, "")).put("a", "abc".getBytes(UTF_8));

        assertThat(bodies).containsExactly("abc");
        assertThat(headers.get(0).getFirst("Content-MD5")).isEqualTo("kAFQmDzST7DWlj99KOF/cg==");
        assertThat(headers.get(0).keySet())
                .map(name -> name.toLowerCase(Locale.ROOT))
                .noneMatch(name -> name.matches("expect|content-encoding|x-amz-(trailer|.*checksum.*)"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldGiveUpOnATransferThatStalls(boolean upload) {
        // The handler leaves each exchange open: it reads no upload, and never completes a download.
        server.createContext("/", exchange -> {
            if (!upload) {
                exchange.sendResponseHeaders(200, 2);
                exchange.getResponseBody().write(1);
                exchange.getResponseBody().flush();
            }
        });
        server.start();
        AwsCredentialsProvider counted = () -> AwsBasicCredentials.create("key" + requests.incrementAndGet(), "secret");
        URI endpoint = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        var store = new S3Store(
                endpoint,
                "r",
                counted,
                "bucket",
                "",
                new RequestLimits(Duration.ofMillis(100), 8, 3),
                S3Options.DEFAULT);

        assertThatThrownBy(upload ? () -> store.put("a", new byte[8 << 20]) : () -> store.get("a"))
                .isInstanceOf(ObjectStoreException.class)
                .hasMessageContaining("timed out");
        assertThat(requests).as("attempts").hasValue(3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "<Message>wrong; expecting 'eu-west-1'</Message>"})
    void shouldKeepSigningForTheRegionThatTheServerNames(String detail) {
        S3Store store = storeAt(exchange -> {
            if (detail.isEmpty()) {
                exchange.getResponseHeaders().add("x-amz-bucket-region", "eu-west-1");
            }
            boolean right =
                    exchange.getRequestHeaders().getFirst("Authorization").contains("/eu-west-1/");
            respond(exchange, right ? 200 : 400, right ? "" : "<Error><Code>Malformed</Code>" + detail + "</Error>");
        });

        store.put("a", "1".getBytes(UTF_8));
        store.put("b", "2".getBytes(UTF_8));

        assertThat(bodies).containsExactly("1", "1", "2");
    }

    @Test
    @Slow
    void shouldWaitLongerForAServerThatHasBufferedALargeUpload() {
        var limits = new RequestLimits(Duration.ofSeconds(3), 1, 1);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
                LockSupport.parkNanos(limits.timeout().plusSeconds(1).toNanos());
                requests.incrementAndGet();
                respond(exchange, 200, "");
            }
        });
        server.start();
        URI endpoint = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        var store = new S3Store(
                endpoint,
                "r",
                () -> AwsBasicCredentials.create("key", "secret"),
                "bucket",
                "",
                limits,
                S3Options.DEFAULT);

        store.put("a", new byte[48 << 20]);

        assertThat(requests).hasValue(1);
    }

    @Test
    void shouldFindTheRegionInAnAwsEndpoint() {
        assertThat(S3Regions.ofEndpoint("https://s3.eu-west-1.amazonaws.com")).hasValue("eu-west-1");
        assertThat(S3Regions.ofEndpoint("https://s3-fips.dualstack.us-gov-west-1.amazonaws.com/"))
                .hasValue("us-gov-west-1");
        assertThat(S3Regions.ofEndpoint("https://s3.cn-north-1.amazonaws.com.cn:443"))
                .hasValue("cn-north-1");
        assertThat(S3Regions.ofEndpoint("https://s3.amazonaws.com")).isEmpty();
    }

    @Test
    void shouldEndAListingThatRepeatsItsToken() {
        S3Store store = storeAt(exchange -> respond(
                exchange,
                requests.get() < 5 ? 200 : 403,
                "<ListBucketResult><IsTruncated>true</IsTruncated>"
                        + "<NextContinuationToken>t</NextContinuationToken></ListBucketResult>"));

        assertThatThrownBy(() -> store.list("")).hasMessageContaining("did not return a valid S3 response");
    }

    @ParameterizedTest
    @ValueSource(ints = {429, 500, 502, 503, 504})
    void shouldSendTheWholeObjectAgainAfterATransientError(int status) {
        S3Store store = storeAt(exchange ->
                respond(exchange, requests.get() == 1 ? status : 200, requests.get() == 1 ? "<html>later" : ""));

        store.put("a", "abc".getBytes(UTF_8));

        assertThat(bodies).containsExactly("abc", "abc");
    }

    @ParameterizedTest
    @ValueSource(strings = {"th-TH", "ar-EG", "tr-TR", "ja-JP-u-ca-japanese"})
    void shouldSignWithAGregorianDateInAnyLocale(String languageTag) {
        Locale before = Locale.getDefault();
        Year year = Year.now(ZoneOffset.UTC);
        Locale.setDefault(Locale.forLanguageTag(languageTag));
        try {
            storeAt(exchange -> respond(exchange, 204, "")).delete("a");
        } finally {
            Locale.setDefault(before);
        }

        assertThat(headers.get(0).getFirst("x-amz-date"))
                .matches("(" + year + "|" + year.plusYears(1) + ")[0-9]{4}T[0-9]{6}Z");
    }

    /** The server acts as the proxy, so no name is resolved and nothing needs to listen at the endpoint. */
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:80", "127.0.0.1:443", "s3_server.localhost:9000"})
    void shouldSignTheHostAsItIsSent(String authority) {
        storeAt(exchange -> respond(exchange, 204, ""));
        ProxySelector before = ProxySelector.getDefault();
        ProxySelector.setDefault(ProxySelector.of(server.getAddress()));
        try {
            store("http://" + authority).delete("a");
        } finally {
            ProxySelector.setDefault(before);
        }

        assertThat(headers.get(0).getFirst("Host")).isEqualTo(authority.replace(":80", ""));
        assertThat(Signatures.isValid("DELETE", "/bucket/a", headers.get(0), "secret"))
                .isTrue();
    }

    /** The server acts as the proxy, so no name is resolved. */
    @ParameterizedTest
    @CsvSource({"s3.localhost,bucket.s3.localhost,/a", "s3_server.localhost,s3_server.localhost,/bucket/a"})
    void shouldApplyTheVariablesForProxyAddressingEncryptionAndStorageClass(
            String authority, String host, String path) {
        storeAt(exchange -> respond(exchange, 200, ""));
        Map<String, String> variables = Map.of(
                "AWS_ACCESS_KEY_ID", "key",
                "AWS_SECRET_ACCESS_KEY", "secret",
                "AWS_S3_USE_PROXY", "true",
                "HTTP_PROXY",
                        "http://user:p%40ss@127.0.0.1:" + server.getAddress().getPort(),
                "AWS_S3_ADDRESSING_STYLE", "virtual",
                "AWS_S3_SSE_KMS_KEY_ID", "alias/logs",
                "AWS_S3_STORAGE_CLASS", "NEARLINE");

        new StoreLocation("s3://bucket", "http://" + authority, "r")
                .open(variables, null, RequestLimits.COMMAND)
                .put("a", new byte[1]);

        Headers sent = headers.get(0);
        assertThat(sent.getFirst("Host")).isEqualTo(host);
        assertThat(sent.getFirst("Proxy-Authorization")).isEqualTo("Basic dXNlcjpwQHNz");
        assertThat(sent.getFirst("x-amz-server-side-encryption")).isEqualTo("aws:kms");
        assertThat(sent.getFirst("x-amz-server-side-encryption-aws-kms-key-id")).isEqualTo("alias/logs");
        assertThat(sent.getFirst("x-amz-storage-class")).isEqualTo("NEARLINE");
        assertThat(Signatures.isValid("PUT", path, sent, "secret")).isTrue();
    }

    @Test
    void shouldRejectADirectoryBucket() {
        var location = new StoreLocation("s3://logs--use1-az4--x-s3", "http://127.0.0.1", "r");
        Map<String, String> key = Map.of("AWS_ACCESS_KEY_ID", "key", "AWS_SECRET_ACCESS_KEY", "secret");

        assertThatThrownBy(() -> location.open(key, null, RequestLimits.COMMAND))
                .hasMessageContaining("directory buckets");
    }

    @Test
    @Slow
    void shouldRepeatAStalledRangedReadBeforeItsTimeout() {
        server.createContext("/", exchange -> {
            if (requests.incrementAndGet() > 1) {
                respond(exchange, 200, "abc");
                exchange.close();
            }
        });
        server.start();
        URI endpoint = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        var store = new S3Store(
                endpoint,
                "r",
                () -> AwsBasicCredentials.create("key", "secret"),
                "bucket",
                "",
                RequestLimits.BROKER,
                S3Options.DEFAULT);

        assertThat(store.get("a", 0, 3)).hasSize(3);
    }

    @Test
    void shouldDeleteAThousandKeysPerRequestAndReportOneThatFails() {
        S3Store store = storeAt(exchange -> {
            String result = bodies.get(bodies.size() - 1)
                    .replace(
                            "<Object><Key>locked</Key></Object>",
                            "<Error><Key>locked</Key><Code>AccessDenied</Code></Error>")
                    .replaceAll("(</?)Delete\\b", "$1DeleteResult")
                    .replace("Object>", "Deleted>");
            respond(exchange, result.isEmpty() ? 403 : 200, result);
        });
        var counted = new AtomicInteger();

        store.deleteAll(IntStream.range(0, 1_002).mapToObj(Integer::toString).toList(), counted::incrementAndGet);

        assertThat(counted).hasValue(2);
        assertThat(headers).hasSize(2).allMatch(sent -> sent.containsKey("Content-MD5"));
        assertThatThrownBy(() -> store.deleteAll(List.of("a", "locked", "b"), () -> {}))
                .hasMessage("cannot delete s3://bucket/locked: HTTP 403");
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 403, 405, 501})
    void shouldDeleteOneByOneIfTheServerRejectsBatches(int status) {
        S3Store store = storeAt(
                exchange -> respond(exchange, exchange.getRequestMethod().equals("POST") ? status : 204, ""));

        store.deleteAll(List.of("a", "b"), () -> {});
        store.deleteAll(List.of("c", "d"), () -> {});

        assertThat(requests).as("one batch and four keys").hasValue(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Slow
    void shouldDeleteOneByOneIfABatchFailsOrStalls(boolean stalls) {
        server.createContext("/", exchange -> {
            boolean batch = exchange.getRequestMethod().equals("POST");
            requests.addAndGet(batch ? 0 : 1);
            if (!batch || !stalls) {
                respond(exchange, batch ? 500 : 204, "");
                exchange.close();
            }
        });
        server.start();
        URI endpoint = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        var limits = new RequestLimits(Duration.ofSeconds(3), 1, 1);
        var store = new S3Store(
                endpoint,
                "r",
                () -> AwsBasicCredentials.create("key", "secret"),
                "bucket",
                "",
                limits,
                S3Options.DEFAULT);

        store.deleteAll(List.of("a", "b"), () -> {});

        assertThat(requests).hasValue(2);
    }

    @Test
    void shouldRetryAnUploadThatTheServerTimedOutOrDropped() {
        S3Store store = storeAt(exchange -> {
            if (requests.get() == 1) {
                respond(exchange, 400, "<Error><Code>RequestTimeout</Code></Error>");
            } else if (requests.get() > 2) {
                respond(exchange, 200, "");
            }
        });

        store.put("a", "abc".getBytes(UTF_8));

        assertThat(bodies).containsExactly("abc", "abc", "abc");
    }

    @Test
    void shouldRetryATimeoutWithoutAnErrorCode() {
        S3Store store = storeAt(exchange -> respond(exchange, requests.get() == 1 ? 408 : 200, ""));

        store.put("a", "abc".getBytes(UTF_8));

        assertThat(bodies).containsExactly("abc", "abc");
    }

    @ParameterizedTest
    @CsvSource({
        "400,ExpiredToken,DENIED,session token",
        "400,InvalidToken,DENIED,session token",
        "400,TokenRefreshRequired,DENIED,session token",
        "400,InvalidArgument,FAILED,bucket exists",
        "401,Unauthorized,DENIED,check the credentials",
        "401,'',DENIED,check the credentials",
        "403,InvalidAccessKeyId,DENIED,check the credentials",
        "403,InvalidObjectState,ARCHIVED,storage class"
    })
    void shouldClassifyAnErrorByItsCode(int status, String code, Kind kind, String remedy) {
        S3Store store = storeAt(exchange -> respond(exchange, status, "<Error><Code>" + code + "</Code></Error>"));

        assertThatThrownBy(() -> store.get("a")).isInstanceOfSatisfying(ObjectStoreException.class, failure -> {
            assertThat(failure.kind()).isEqualTo(kind);
            assertThat(failure.remedy()).contains(remedy);
        });
    }

    @Test
    void shouldRejectAnEndpointWithAnInvalidPort() {
        assertThatThrownBy(() -> store("http://127.0.0.1:port")).hasMessageContaining("no valid host and port");
    }

    @Test
    void shouldReportOnlyTheCodeOfARefusal() {
        S3Store store = storeAt(exchange -> respond(
                exchange, 403, "<Error><Code>AccessDenied</Code><Message>token of the session</Message></Error>"));

        assertThatThrownBy(() -> store.put("a", new byte[2 << 20]))
                .hasMessage("cannot write s3://bucket/a: HTTP 403 AccessDenied")
                .isInstanceOfSatisfying(
                        ObjectStoreException.class,
                        failure -> assertThat(failure.kind()).isEqualTo(Kind.DENIED));
        assertThat(requests).hasValue(1);
    }

    @Test
    void shouldTakeOnlyNoSuchKeyForAnAbsentObject() {
        S3Store store = storeAt(exchange ->
                respond(exchange, 404, requests.get() <= 2 ? "<Error><Code>NoSuchKey</Code></Error>" : "not found"));

        assertThat(store.get("a")).isNull();
        store.delete("a");
        assertThatThrownBy(() -> store.get("a")).hasMessageContaining("HTTP 404");
    }

    @Test
    void shouldAskAgainAfterABusyAnswerAndOneThatBreaksOff() {
        S3Store store = storeAt(exchange -> {
            exchange.sendResponseHeaders(requests.get() == 1 ? 503 : 200, 4);
            exchange.getResponseBody().write(new byte[requests.get() == 2 ? 2 : 4]);
            exchange.getResponseBody().flush();
        });

        assertThat(store.get("a")).hasSize(4);
        assertThat(requests).hasValue(3);
    }

    @Test
    void shouldRejectAResponseThatIgnoresTheRange() {
        S3Store store = storeAt(exchange -> respond(exchange, 200, "abc"));

        assertThatThrownBy(() -> store.get("a", 1, 3)).hasMessageContaining("did not return the requested range");
        assertThatThrownBy(() -> store.get("a", 0, 2)).hasMessageContaining("did not return the requested range");
    }

    @Test
    void shouldFollowNoRedirect() {
        S3Store store = storeAt(exchange -> {
            exchange.getResponseHeaders().add("Location", "/elsewhere");
            exchange.sendResponseHeaders(307, -1);
        });

        assertThatThrownBy(() -> store.get("a")).hasMessageContaining("HTTP 307");
        assertThat(requests).hasValue(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "<html></html>",
                "<!doctype html><p>welcome",
                "{}",
                "<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>"
            })
    void shouldNotTakeAnotherResponseForAnEmptyBucket(String body) {
        S3Store store = storeAt(exchange -> respond(exchange, 200, body));

        assertThatThrownBy(() -> store.list("a/")).hasMessageContaining("did not return a valid S3 response");
    }
}
