package io.thalweg.cli.sso;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.thalweg.cli.terminal.Terminal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class InteractiveLoginTest {
    private final MockProvider mock = new MockProvider();
    private final IdentityProvider provider = new IdentityProvider(mock.client());
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    private final Terminal terminal = Terminal.of(
            new ByteArrayInputStream("n\n\n".getBytes(UTF_8)),
            OutputStream.nullOutputStream(),
            new PrintStream(printed, true, UTF_8),
            false,
            false);

    @AfterEach
    void stop() {
        mock.close();
    }

    @Test
    void shouldLetAPersonDeclineTheClientThatAClusterNames() {
        var login = new InteractiveLogin(terminal.withInput(true), Map.of());

        assertThatThrownBy(() -> login.confirm(mock.client(), "b:1")).hasMessageContaining("canceled");
        login.confirm(mock.client(), "b:1");

        assertThat(printed.toString(UTF_8)).contains("b:1 will get your token for the client cli of http:");
    }

    @Test
    void shouldOpenTheBrowserAndIgnoreRequestsWithoutTheState(@TempDir Path directory) throws Exception {
        Path browser = Files.writeString(directory.resolve("browser"), "#!/bin/sh\necho \"$1\" > \"$0.url\"\n");
        Files.setPosixFilePermissions(browser, PosixFilePermissions.fromString("rwx------"));
        FutureTask<SsoTokens> login = start(Map.of("BROWSER", browser.toString()));
        URI url = printedUrl();
        await().untilAsserted(() -> assertThat(directory.resolve("browser.url")).hasContent(url.toString()));

        assertThat(redirect(url, "code=other&state=other")).isEqualTo(400);
        assertThat(redirect(url, "error=access_denied")).isEqualTo(400);
        assertThat(redirect(url, "state=STATE&code=" + mock.approve(url))).isEqualTo(200);

        assertThat(login.get().refreshToken()).isEqualTo("refresh-1");
        assertThat(printed.toString(UTF_8))
                .contains("Logging in at " + mock.client().issuer(), "--device");
    }

    @ParameterizedTest
    @CsvSource({"error=access_denied, access_denied", "code=c&iss=other, another issuer", "other=1, missing"})
    void shouldFailWithoutACodeOfTheIssuer(String query, String message) {
        try (var login = new LoopbackLogin(0)) {
            assertThatThrownBy(() ->
                            login.run(provider, url -> redirect(url, "state=STATE&" + query), Duration.ofMinutes(1)))
                    .hasMessageContaining(message);
        }
        assertThat(mock.requests).isEmpty();
    }

    @Test
    void shouldStopWaitingForTheBrowser() {
        try (var login = new LoopbackLogin(0)) {
            assertThatThrownBy(() -> login.run(provider, url -> {}, Duration.ZERO))
                    .hasMessageContaining("in time");
        }
    }

    @Test
    void shouldNameAFixedPortThatIsInUse() {
        int taken = URI.create(mock.client().issuer()).getPort();

        assertThatThrownBy(() -> new LoopbackLogin(taken)).hasMessageContaining("cannot listen on 127.0.0.1:" + taken);
    }

    @Test
    void shouldUseTheDeviceFlowOnRequestDespiteABrowser() throws InterruptedException {
        new InteractiveLogin(terminal, Map.of("BROWSER", "true")).run(mock.client(), true);

        assertThat(printed.toString(UTF_8)).contains("confirm the code ABCD");
    }

    @Test
    void shouldPrintTheAddressWithoutABrowserOrADeviceFlow() throws Exception {
        mock.discovery.remove("device_authorization_endpoint");
        FutureTask<SsoTokens> login = start(Map.of("SSH_CONNECTION", "any"));

        redirect(printedUrl(), "state=STATE&code=" + mock.approve(printedUrl()));

        assertThat(login.get().refreshToken()).isNotNull();
        assertThat(printed.toString(UTF_8)).contains("the device flow is not available");
    }

    @Test
    void shouldFindABrowserOnlyWhereThereIsAScreen() {
        assertThat(InteractiveLogin.browser(Map.of(), "Linux")).isNull();
        assertThat(InteractiveLogin.browser(Map.of("DISPLAY", ":0"), "Linux")).isEqualTo("xdg-open");
        assertThat(InteractiveLogin.browser(Map.of(), "Mac OS X")).isEqualTo("open");
        assertThat(InteractiveLogin.browser(Map.of("SSH_CONNECTION", "any"), "Mac OS X"))
                .isNull();
    }

    @Test
    void shouldPollAtTheProvidersPaceThroughAnOutage() throws InterruptedException {
        mock.fail("authorization_pending");
        mock.fail("slow_down");
        mock.respond(503, "");
        List<Long> pauses = new ArrayList<>();

        new DeviceLogin(provider).await(pauses::add);

        assertThat(pauses).containsExactly(1L, 1L, 6L, 11L);
    }

    @ParameterizedTest
    @CsvSource({"access_denied, access_denied, 1", "slow_down, the code expired, 5"})
    void shouldStopPolling(String error, String message, int polls) {
        for (int i = 0; i < 10; i++) {
            mock.fail(error);
        }

        assertThatThrownBy(() -> new DeviceLogin(provider).await(seconds -> {})).hasMessageContaining(message);
        assertThat(mock.requests).hasSize(polls);
    }

    private FutureTask<SsoTokens> start(Map<String, String> environment) {
        var login = new FutureTask<>(() -> new InteractiveLogin(terminal, environment).run(mock.client(), false));
        new Thread(login).start();
        return login;
    }

    private URI printedUrl() {
        String text = await().atMost(Duration.ofMinutes(1))
                .until(() -> printed.toString(UTF_8), all -> all.contains("\n  http") && all.endsWith("\n"));
        return URI.create(text.substring(text.indexOf("\n  http")).strip());
    }

    /** Returns the status that a browser gets at the redirect URI. */
    private static int redirect(URI authorization, String query) {
        Map<String, String> request = MockProvider.parameters(authorization.getRawQuery());
        URI url = URI.create(
                request.get("redirect_uri") + "?" + query.replace("STATE", request.getOrDefault("state", "")));
        try {
            return ((HttpURLConnection) url.toURL().openConnection()).getResponseCode();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
