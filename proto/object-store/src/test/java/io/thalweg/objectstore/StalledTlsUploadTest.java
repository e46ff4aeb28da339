package io.thalweg.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.thalweg.harness.Slow;
import java.io.ByteArrayInputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;

/** The client trusts the server only through {@code AWS_CA_BUNDLE}. */
@Slow
final class StalledTlsUploadTest {

    private final Set<Thread> senders = ConcurrentHashMap.newKeySet();

    @Test
    void shouldEndTheSendingThreadWithoutInterruptingIt(@TempDir Path directory) throws Exception {
        SSLContext tls = selfSigned(directory);
        HttpsServer server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.createContext("/", exchange -> {});
        server.start();
        try {
            var store = new S3Store(
                    URI.create("https://127.0.0.1:" + server.getAddress().getPort()),
                    "r",
                    () -> AwsBasicCredentials.create("key", "secret"),
                    "bucket",
                    "",
                    new RequestLimits(Duration.ofMillis(500), 1, 1),
                    S3Options.find(
                            URI.create("https://127.0.0.1"),
                            new Environment(Map.of("AWS_CA_BUNDLE", directory + "/ca.pem")),
                            null));

            // On a slow machine, the first attempts time out during the handshake.
            Awaitility.await().pollInSameThread().atMost(Duration.ofMinutes(1)).until(() -> {
                assertThatThrownBy(() -> upload(store)).hasMessageContaining("timed out");
                senders.remove(Thread.currentThread());
                return !senders.isEmpty();
            });

            Awaitility.await()
                    .atMost(Duration.ofSeconds(20))
                    .until(() -> senders.stream().noneMatch(Thread::isAlive));
            assertThat(senders).noneMatch(Thread::isInterrupted);
        } finally {
            server.stop(0);
        }
    }

    private void upload(S3Store store) {
        var content = new byte[32 << 20];
        store.put("a", content.length, new byte[16], () -> new ByteArrayInputStream(content) {
            @Override
            public synchronized int read(byte[] target, int offset, int length) {
                senders.add(Thread.currentThread());
                return super.read(target, offset, length);
            }
        });
    }

    private static SSLContext selfSigned(Path directory) throws Exception {
        Path file = directory.resolve("keys.p12");
        String password = "password";
        Process keytool = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/keytool",
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-dname",
                        "CN=test",
                        "-ext",
                        "san=ip:127.0.0.1",
                        "-storepass",
                        password,
                        "-keystore",
                        file.toString())
                .start();
        assertThat(keytool.waitFor()).isZero();
        KeyStore store = KeyStore.getInstance(file.toFile(), password.toCharArray());
        var keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(store, password.toCharArray());
        String certificate = Base64.getMimeEncoder()
                .encodeToString(store.getCertificate("mykey").getEncoded());
        Files.writeString(
                directory.resolve("ca.pem"),
                "# A comment\n-----BEGIN CERTIFICATE-----\n" + certificate + "\n-----END CERTIFICATE-----\n");
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        return tls;
    }
}
