package io.thalweg.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;

/** Against {@code rclone serve s3}, which checks signatures. Skipped without rclone on the path. */
final class S3StoreIT implements ObjectStoreContract {

    private static final Pattern LISTENING = Pattern.compile("http://(127.0.0.1:\\d+)/");

    private static @Nullable Process server;
    private static String address = "";

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        Assumptions.assumeTrue(
                Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
                        .anyMatch(each -> Files.isExecutable(Path.of(each, "rclone"))));
        Path many = Files.createDirectories(folder.resolve("data/bucket/pre/fix/many"));
        for (int i = 0; i < 1_100; i++) {
            Files.writeString(many.resolve("object-" + i), "x");
        }
        server = new ProcessBuilder(
                        "rclone", "serve", "s3", "--config=", "--auth-key=key,secret", "--addr=127.0.0.1:0", "data")
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
        address = Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> LISTENING.matcher(Files.readString(folder.resolve("log"))), Matcher::find)
                .group(1);
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .ignoreExceptions()
                .until(() -> store("bucket", "secret").get("many/object-1") != null);
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (server != null) {
            server.destroyForcibly().waitFor();
        }
    }

    @Override
    public ObjectStore store() {
        return store("bucket", "secret");
    }

    private static ObjectStore store(String bucket, String secret) {
        return new S3Store(
                URI.create("http://" + address),
                "us-east-1",
                () -> AwsBasicCredentials.create("key", secret),
                bucket,
                "pre/fix/",
                RequestLimits.COMMAND,
                S3Options.DEFAULT);
    }

    @Test
    void shouldListMoreThanOnePage() {
        assertThat(store().list("many/")).hasSize(1_100);
    }

    @Test
    void shouldTakeNeitherAWrongSecretNorAMissingBucketForAnEmptyStore() {
        assertThatThrownBy(() -> store("bucket", "wrong").list("a/")).hasMessageContaining("HTTP 403");
        assertThatThrownBy(() -> store("other", "secret").list("a/")).hasMessageContaining("NoSuchBucket");
    }
}
