package io.thalweg.broker.bucket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.thalweg.broker.bucket.Buckets.Operation;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.objectstore.ObjectStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class BucketsTest {

    private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    private final List<String> received = new CopyOnWriteArrayList<>();

    @TempDir
    private Path directory;

    BucketsTest() throws IOException {
        server.createContext("/", exchange -> {
            try (exchange) {
                received.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                boolean valid =
                        exchange.getRequestHeaders().getFirst("Authorization").contains("=valid/");
                exchange.sendResponseHeaders(valid ? 200 : 403, -1);
            }
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void shouldCountRequestsFailuresAndBytes() {
        var buckets = new Buckets(Map.of());
        TierStore store = buckets.open(directory.toString(), "", "");

        store.put("a/b", new Chunks(List.of("ab", "", "cde")));
        assertThat(store.get("a/b", 1, 3)).asString(UTF_8).isEqualTo("bcd");
        assertThat(store.list("a/", "", 9)).containsExactly("a/b");
        store.delete("a/b");
        assertThatThrownBy(() -> store.get("a/b")).hasFieldOrPropertyWithValue("kind", TierFailure.Kind.MISSING);

        assertThat(List.of(Operation.values())).map(buckets::requests).containsExactly(1L, 2L, 1L, 1L);
        assertThat(List.of(Operation.values())).map(buckets::failures).containsExactly(0L, 1L, 0L, 0L);
        assertThat(List.of(Operation.values())).map(buckets::bytes).containsExactly(5L, 3L, 0L, 0L);
    }

    @Test
    void shouldSendSeveralDeletionsAsOneBatch() throws IOException {
        bucketWithKey("valid").deleteAll(List.of("a", "b"));

        assertThat(received.get(0)).contains("<Key>path/a</Key>", "<Key>path/b</Key>");
    }

    @Test
    void shouldUseAReplacedKeyWithoutARestart() throws IOException {
        TierStore store = bucketWithKey("revoked");
        assertThatThrownBy(() -> store.delete("a"))
                .hasFieldOrPropertyWithValue("kind", TierFailure.Kind.DENIED)
                .hasMessageContainingAll("s3://bucket/path/a", "HTTP 403", "check the credentials");

        writeKey("valid");
        store.put("a", new Chunks(List.of("ab", "", "cde")));

        assertThat(received).endsWith("abcde");
    }

    @Test
    void shouldReportIncompleteCredentialsOnlyWhenTheStoreIsUsed() {
        TierStore store = new Buckets(Map.of("AWS_ACCESS_KEY_ID", "key")).open("s3://bucket", endpoint(), "");

        assertThatThrownBy(() -> store.get("a"))
                .isInstanceOf(TierFailure.class)
                .hasMessageContaining("AWS_SECRET_ACCESS_KEY");
    }

    @Test
    void shouldNotBlameTheBucketForABodyThatCannotBeRead() throws IOException {
        TierStore local = new Buckets(Map.of()).open(directory + "/tier", "", "");

        for (TierStore store : List.of(local, bucketWithKey("valid"))) {
            assertThatThrownBy(() -> store.put("a", new Chunks(List.of("ab", "damaged"))))
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessage("a damaged log");
        }

        assertThat(local.list("", "", 9)).isEmpty();
        assertThat(received).isEmpty();
    }

    private TierStore bucketWithKey(String key) throws IOException {
        return new Buckets(Map.of("AWS_SHARED_CREDENTIALS_FILE", writeKey(key).toString()))
                .open("s3://bucket/path", endpoint(), "");
    }

    private Path writeKey(String key) throws IOException {
        return Files.writeString(
                directory.resolve("key"), "[default]\naws_access_key_id=" + key + "\naws_secret_access_key=s\n");
    }

    private String endpoint() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private record Chunks(List<String> texts) implements TierStore.Body {
        @Override
        public long length() {
            return String.join("", texts).length();
        }

        @Override
        public byte[] md5() {
            return ObjectStore.md5().digest(String.join("", texts).getBytes(UTF_8));
        }

        @Override
        public Iterator<ByteBuffer> chunks() {
            return texts.stream().map(Chunks::read).iterator();
        }

        private static ByteBuffer read(String text) {
            if (text.equals("damaged")) {
                throw new UncheckedIOException("a damaged log", new IOException());
            }
            return UTF_8.encode(text);
        }
    }

    @Test
    void shouldReplaceAllAwsVariablesWithThoseOfThePrefix() {
        var all = Map.of(
                "AWS_ACCESS_KEY_ID", "old", "AWS_SESSION_TOKEN", "old", "NEW_AWS_ACCESS_KEY_ID", "new", "HOME", "/");

        assertThat(Buckets.variables(all, "NEW_"))
                .containsEntry("AWS_ACCESS_KEY_ID", "new")
                .containsKey("HOME")
                .doesNotContainKey("AWS_SESSION_TOKEN");
        assertThat(Buckets.variables(all, "")).isEqualTo(all);
        assertThat(Buckets.variables(all, "UNSET_")).isEqualTo(all);
    }
}
