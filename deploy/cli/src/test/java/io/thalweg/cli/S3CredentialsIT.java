package io.thalweg.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The credential sources that the SDK reads from the process environment. One loopback server plays the bucket, the
 * token service and the container agent.
 */
final class S3CredentialsIT {

    private static final String ROLE = "arn:aws:iam::000000000000:role/backup";

    private final HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    private final String address = "http://127.0.0.1:" + server.getAddress().getPort();
    private final Map<String, String> variables =
            new HashMap<>(Map.of("AWS_ENDPOINT_URL_STS", address, "AWS_REGION", "us-east-1"));

    /** The Authorization and session token headers of each request to the bucket. */
    private final List<String> signatures = new CopyOnWriteArrayList<>();

    @TempDir
    private Path home;

    S3CredentialsIT() throws IOException {}

    @BeforeEach
    void start() {
        Instant expiry = Instant.now().plusSeconds(3_600);
        server.createContext("/bucket", exchange -> {
            signatures.add(exchange.getRequestHeaders().getFirst("Authorization") + " "
                    + exchange.getRequestHeaders().getFirst("x-amz-security-token"));
            respond(exchange, 200, "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>");
        });
        server.createContext("/container", exchange -> respond(exchange, 200, """
                {"AccessKeyId":"container","SecretAccessKey":"s","Token":"container-token","Expiration":"%s"}
                """.formatted(expiry)));
        server.createContext("/", exchange -> {
            if (!new String(exchange.getRequestBody().readAllBytes(), UTF_8).contains("WebIdentityToken=valid")) {
                respond(exchange, 400, """
                        <ErrorResponse><Error><Code>InvalidIdentityToken</Code><Message>unknown issuer</Message>
                        </Error></ErrorResponse>""");
                return;
            }
            respond(exchange, 200, """
                    <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                    <AccessKeyId>pod</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
                    <SessionToken>pod-token</SessionToken><Expiration>%s</Expiration>
                    </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
                    """.formatted(expiry));
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void shouldUseAContainerRole() throws IOException, InterruptedException {
        variables.put("AWS_CONTAINER_CREDENTIALS_FULL_URI", address + "/container");
        variables.put("AWS_SHARED_CREDENTIALS_FILE", "/dev/null");

        list().ended(3, "BACKUP_NOT_FOUND");

        assertSignedBy("container");
    }

    @Test
    void shouldExchangeAWebIdentityToken() throws IOException, InterruptedException {
        webIdentity("valid");

        list().ended(3, "BACKUP_NOT_FOUND");

        assertSignedBy("pod");
    }

    @Test
    void shouldReportARejectedWebIdentityInsteadOfUsingTheNextSource() throws IOException, InterruptedException {
        webIdentity("forged");
        variables.put("AWS_CONTAINER_CREDENTIALS_FULL_URI", address + "/container");

        list().ended(4, "web identity", "unknown issuer");

        assertThat(signatures).isEmpty();
    }

    @Test
    void shouldSayWhereItLookedIfThereAreNoCredentials() throws IOException, InterruptedException {
        list().ended(2, "no S3 credentials", ".aws/credentials", "instance role");
    }

    @Test
    void shouldIgnoreTheSettingsOfOtherToolsWhenAKeyIsGiven() throws IOException, InterruptedException {
        Files.writeString(Files.createDirectory(home.resolve(".aws")).resolve("config"), "not a profile");
        variables.putAll(Map.of(
                "AWS_ACCESS_KEY_ID", "key",
                "AWS_SECRET_ACCESS_KEY", "secret",
                "AWS_USE_FIPS_ENDPOINT", "true",
                "AWS_USE_DUALSTACK_ENDPOINT", "true"));

        list().ended(3, "BACKUP_NOT_FOUND");
    }

    @Test
    void shouldAcceptANamedCredentialsFileThatTheSdkCannotParse() throws IOException, InterruptedException {
        Path file = Files.writeString(home.resolve("key"), "AWS_ACCESS_KEY_ID=key\nAWS_SECRET_ACCESS_KEY=secret\n");
        variables.put("AWS_SHARED_CREDENTIALS_FILE", file.toString());

        list().ended(3, "BACKUP_NOT_FOUND");
    }

    /** The command lists the catalogs of tiers, and the backups. */
    private void assertSignedBy(String key) {
        assertThat(signatures)
                .hasSize(2)
                .allSatisfy(
                        signature -> assertThat(signature).contains("Credential=" + key + "/", " " + key + "-token"));
    }

    private void webIdentity(String token) throws IOException {
        variables.put("AWS_ROLE_ARN", ROLE);
        variables.put(
                "AWS_WEB_IDENTITY_TOKEN_FILE",
                Files.writeString(home.resolve("token"), token).toString());
    }

    private CommandRun list() throws IOException, InterruptedException {
        // Should the SDK ever ignore the endpoints, it cannot resolve any other host.
        Path hosts = Files.writeString(home.resolve("hosts"), "127.0.0.1 localhost\n");
        return CommandProcess.run(
                home,
                variables,
                List.of("-Djdk.net.hosts.file=" + hosts),
                CopiedCluster.arguments("backup list s3://bucket -o json --s3-endpoint", address));
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            byte[] bytes = body.getBytes(UTF_8);
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }
}
