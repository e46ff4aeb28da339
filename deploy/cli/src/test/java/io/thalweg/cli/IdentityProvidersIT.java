package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.net.FreePorts;
import io.thalweg.cli.local.EmbeddedBroker;
import io.thalweg.cli.terminal.Json;
import java.io.IOException;
import java.io.StringReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The manual's recipes, each with a broker and a mock of its provider on loopback. */
@Timeout(300)
final class IdentityProvidersIT {
    private static final Path PAGE = Path.of("../../docs/operations/security.md");
    private static final HttpClient BROWSER =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final Path home;
    private final Shell shell;
    private final int consolePort;
    private final int redirectPort;
    private final Map<String, String> settings = new HashMap<>();

    IdentityProvidersIT(@TempDir Path home) throws IOException {
        this.home = home;
        List<Integer> ports = FreePorts.find(2);
        consolePort = ports.get(0);
        redirectPort = ports.get(1);
        Path browser = Files.writeString(home.resolve("browser"), "#!/bin/sh\necho \"$1\" > \"$0.url\"\n");
        Files.setPosixFilePermissions(browser, PosixFilePermissions.fromString("rwx------"));
        shell = new Shell(home);
        shell.export("BROWSER", "~/browser");
        shell.export("THALWEG_PROFILE_DIR", "~/profiles");
        settings.put("cluster.id", UUID.randomUUID().toString());
    }

    @ParameterizedTest
    @CsvSource({
        "ENTRA, sso:0a1b, sso:payments",
        "OKTA, sso:ann@example.com, sso:payments",
        "GOOGLE, sso:ann@example.com, (none)",
        "AUTH0, sso:ann@example.com, sso:payments",
        "COGNITO, sso:ann@example.com, sso:payments",
        "DEX, sso:ann@example.com, sso:payments"
    })
    void shouldSignInAndRenewInTheConsoleAndTheCommandLine(ProviderProfile profile, String user, String role)
            throws Exception {
        try (var provider = new ProfiledProvider(profile, redirectPort);
                var broker = start(profile, provider)) {
            JsonNode first = signIn();
            JsonNode renewed = console(
                    "RenewSignIn",
                    Map.of("refreshToken", first.path("refreshToken").asString("")));
            for (JsonNode tokens : List.of(first, renewed)) {
                assertThat(tokens.path("lifetimeMillis").asLong(0))
                        .as("%s", tokens)
                        .isBetween(1L, 3_600_000L);
                assertThat(console(
                                        "DescribeSession",
                                        List.of(tokens.path("idToken").asString(), Map.of()))
                                .toString())
                        .contains(user);
            }

            logIn(broker).ended(0, user);
            Path token = home.resolve("profiles/work.login-token");
            String before = Files.readString(token);
            Path state = Path.of(token + ".sso");
            Files.writeString(state, Files.readString(state).replaceFirst("renewal.ms=\\d+", "renewal.ms=0"));
            shell.ok("whoami --profile work", user, role);
            assertThat(Files.readString(token)).isNotEqualTo(before);
        }
    }

    @Test
    void shouldAdmitOnlyTheRequiredDomainAlsoAfterARestartWithoutTheProvider() throws Exception {
        try (var provider = new ProfiledProvider(ProviderProfile.GOOGLE, redirectPort)) {
            try (var broker = start(ProviderProfile.GOOGLE, provider)) {
                provider.claims.remove("hd");
                assertThat(signIn().toString()).contains("lacks the claim hd");
                logIn(broker).ended(4, "lacks the claim hd");
                provider.claims.put("hd", "example.org");
                logIn(broker).ended(4, "does not accept");

                provider.claims.put("hd", "example.com");
                Files.writeString(
                        home.resolve("token"), signIn().path("idToken").asString());
                await().atMost(CopiedCluster.PATIENCE)
                        .until(() -> Files.exists(home.resolve("cluster/broker-1/data/sso.keys")));
            }
            provider.fail();

            try (var broker = new EmbeddedBroker(home.resolve("cluster"), true, settings)) {
                shell.ok("whoami --token-file ~/token" + connection(broker), "sso:ann@example.com");
            }
        }
    }

    @Test
    void shouldAcceptCiJobsBesideMachinesWithoutAnAudience() throws Exception {
        try (var cognito = new ProfiledProvider(ProviderProfile.COGNITO, 0);
                var ci = new ProfiledProvider(ProviderProfile.DEX, 0)) {
            readRecipe("Applications at Cognito");
            readRecipe("CI jobs");
            settings.put("oidc.issuer", cognito.issuer());
            settings.put(
                    "oidc.keys",
                    Files.writeString(home.resolve("keys"), cognito.keySet()).toString());
            settings.put("oidc.ci.issuer", ci.issuer());
            try (var broker = new EmbeddedBroker(home.resolve("cluster"), true, settings)) {
                whoAmI(broker, cognito.sign(Map.of("sub", "checkout", "scope", "a/b thalweg/access")))
                        .ended(0, "checkout");
                whoAmI(broker, cognito.sign(Map.of("sub", "checkout", "scope", "a/b")))
                        .ended(4, "UNAUTHENTICATED");

                var job = new HashMap<String, Object>(Map.of(
                        "sub",
                        "repo:acme/shop",
                        "aud",
                        "thalweg-production",
                        "repository",
                        "acme/shop",
                        "repository_owner_id",
                        "123456"));
                whoAmI(broker, ci.sign(job)).ended(0, "ci:repo:acme/shop", "ci:acme/shop");
                job.put("repository_owner_id", "654321");
                whoAmI(broker, ci.sign(job)).ended(4, "UNAUTHENTICATED");
            }
        }
    }

    /** Replaces only the addresses and the path in the recipe, so that no real provider is contacted. */
    private EmbeddedBroker start(ProviderProfile profile, ProfiledProvider provider) throws IOException {
        readRecipe("Providers");
        readRecipe(profile.name());
        Path secret = Files.writeString(home.resolve("secret"), ProfiledProvider.CONSOLE_SECRET);
        settings.put("sso.issuer", provider.issuer());
        settings.replace("sso.client.secret.file", secret.toString());
        settings.replace("sso.cli.redirect.port", Integer.toString(redirectPort));
        settings.put("http.bind", "127.0.0.1:" + consolePort);
        return new EmbeddedBroker(home.resolve("cluster"), true, settings);
    }

    private void readRecipe(String heading) throws IOException {
        Matcher block = Pattern.compile("(?is)\n#+ " + heading + "\n.*?```properties\n(.*?)```")
                .matcher(Files.readString(PAGE));
        assertThat(block.find()).as("the recipe %s", heading).isTrue();
        var recipe = new Properties();
        recipe.load(new StringReader(block.group(1)));
        recipe.forEach((key, value) -> settings.put(key.toString(), value.toString()));
    }

    private CommandRun whoAmI(EmbeddedBroker broker, String token) throws IOException {
        Files.writeString(home.resolve("token"), token);
        return shell.run("whoami --token-file ~/token" + connection(broker));
    }

    private static String connection(EmbeddedBroker broker) {
        return " --timeout 2m --tls-ca ~/cluster/security/ca.crt -b " + broker.bootstrap();
    }

    private CommandRun logIn(EmbeddedBroker broker) throws Exception {
        Path opened = Files.writeString(home.resolve("browser.url"), "");
        var login = new FutureTask<>(() -> shell.run("login --sso --save-as work" + connection(broker)));
        new Thread(login).start();
        try {
            await().atMost(CopiedCluster.PATIENCE)
                    .until(() -> login.isDone() || Files.readString(opened).endsWith("\n"));
            if (!login.isDone()) {
                get(redirectOf(Files.readString(opened).strip()));
            }
            return login.get();
        } finally {
            login.cancel(true);
        }
    }

    /** Makes the calls of the console's page. */
    private JsonNode signIn() throws Exception {
        JsonNode attempt = console("BeginSignIn", Map.of());
        assertThat(attempt.has("url")).as("%s", attempt).isTrue();
        String code = redirectOf(attempt.path("url").asString()).replaceFirst(".*code=", "");
        return console(
                "FinishSignIn",
                Map.of(
                        "code",
                        code,
                        "nonce",
                        attempt.path("nonce").asString(),
                        "verifier",
                        attempt.path("verifier").asString()));
    }

    private static String redirectOf(String url) throws Exception {
        HttpResponse<String> response = get(url);
        return response.headers().firstValue("Location").orElseThrow(() -> new AssertionError(response.body()));
    }

    private static HttpResponse<String> get(String url) throws Exception {
        return BROWSER.send(HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString());
    }

    private JsonNode console(String call, Object message) throws Exception {
        var request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + consolePort + "/console/api/ConsoleService/" + call))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(Json.text(message)));
        return JsonMapper.shared()
                .readTree(BROWSER.send(request.build(), HttpResponse.BodyHandlers.ofString())
                        .body());
    }
}
