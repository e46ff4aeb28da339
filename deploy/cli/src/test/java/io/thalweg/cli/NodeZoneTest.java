package io.thalweg.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.thalweg.broker.net.certificate.CertificateRequest;
import io.thalweg.broker.net.certificate.IssuedCertificate;
import io.thalweg.broker.net.certificate.LocalAuthority;
import io.thalweg.stream.tls.TlsMaterial;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Against a stand-in for the API server; {@code ApiServerIT} has a real one. */
final class NodeZoneTest {
    private static final Map<String, String> LABELS =
            Map.of("/api/v1/nodes/n1", "\"topology.kubernetes.io/zone\":\"eu-1a\"", "/api/v1/nodes/bare", "");

    @TempDir
    private Path folder;

    private HttpsServer server;

    @BeforeEach
    void start() throws Exception {
        LocalAuthority authority = LocalAuthority.create("test");
        IssuedCertificate own = authority.issue(CertificateRequest.broker(List.of("127.0.0.1")));
        Files.writeString(folder.resolve("ca.crt"), authority.certificatePem());
        Files.writeString(folder.resolve("token"), "right");
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(new KeyManager[] {new TlsMaterial(own.chain(), own.key(), own.chain()).keys()}, null, null);
        server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.createContext("/", call -> {
            String labels = LABELS.get(call.getRequestURI().getPath());
            int found = labels == null ? 404 : 200;
            call.sendResponseHeaders(
                    "Bearer right".equals(call.getRequestHeaders().getFirst("Authorization")) ? found : 403, 0);
            call.getResponseBody().write(("{\"metadata\":{\"labels\":{" + labels + "}}}").getBytes(UTF_8));
            call.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void shouldWriteTheZone() {
        ask("n1").ended(0);

        assertThat(folder.resolve("zone")).hasContent("eu-1a");
    }

    @Test
    void shouldWriteNothingAndSayWhy() throws IOException {
        ask("bare").ended(3, "kubectl label node bare");
        ask("gone").ended(3, "node gone does not exist");
        ask("a/b").ended(2, "not a valid node name");
        Files.writeString(folder.resolve("token"), "wrong");
        ask("n1").ended(4, "ClusterRole");
        Files.writeString(
                folder.resolve("ca.crt"), LocalAuthority.create("other").certificatePem());
        ask("n1").ended(6, "ca.crt");

        assertThat(folder.resolve("zone")).doesNotExist();
    }

    private CommandRun ask(String node) {
        return CommandRun.of(
                "node-zone",
                node,
                folder + "/zone",
                "--account=" + folder,
                "--api-server=https://127.0.0.1:" + server.getAddress().getPort());
    }
}
