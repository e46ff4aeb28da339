package io.thalweg.cli.sso;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SavedLoginTest {
    private static final long LIFETIME_MILLIS = MockProvider.LIFETIME.toMillis();

    private final MockProvider mock = new MockProvider();
    private final AtomicLong now = new AtomicLong();
    private final List<String> notes = new CopyOnWriteArrayList<>();
    private final Path file;
    private final SavedLogin login;

    SavedLoginTest(@TempDir Path home) {
        file = home.resolve("profiles/p.login-token");
        login = new SavedLogin(file, now::get);
        login.save(mock.client(), mock.loggedIn(), 0);
    }

    @AfterEach
    void stop() {
        mock.close();
    }

    @Test
    void shouldRenewAfterHalfOfEachLifetimeIntoPrivateFiles() throws IOException {
        for (int renewals = 1; renewals <= 3; renewals++) {
            now.addAndGet(LIFETIME_MILLIS / 2 - 1);
            String before = token();
            now.incrementAndGet();

            assertThat(token())
                    .isNotEqualTo(before)
                    .isEqualTo(Files.readString(file).strip());
            assertThat(mock.requests).hasSize(renewals);
        }
        for (String suffix : List.of("", ".sso")) {
            assertThat(Files.getPosixFilePermissions(Path.of(file + suffix)))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
    }

    @Test
    void shouldRenewAfterTheClockWasSetBack() {
        now.set(-1);

        assertThat(token()).isNotEqualTo("first");
    }

    @Test
    void shouldRenewOnceForAllThreadsAndProcesses() throws Exception {
        FutureTask<String> first = blockedRenewal();
        FutureTask<String> second = waiting(this::token);
        Path output = file.resolveSibling("output");
        Process third = new ProcessBuilder(
                        System.getProperty("java.home") + "/bin/java",
                        "-verbose:class",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        OtherCommand.class.getName(),
                        file.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            // The JDK loads this class for the first attempt to lock.
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> Files.readString(output).contains("FileLockImpl"));
            mock.gate.complete(true);

            assertThat(third.waitFor()).isZero();
        } finally {
            third.destroyForcibly();
        }
        assertThat(second.get()).isEqualTo(first.get());
        assertThat(mock.requests).hasSize(1);
        assertThat(Files.readString(output)).contains(first.get());
        assertThat(Files.readAllLines(output))
                .as("a command that does not renew does not load the library")
                .noneMatch(line -> line.contains(" com.nimbusds."));
    }

    static final class OtherCommand {
        private OtherCommand() {}

        public static void main(String[] args) {
            System.out.println(new SavedLogin(Path.of(args[0]), () -> LIFETIME_MILLIS).token(note -> {}));
        }
    }

    @Test
    void shouldNotWaitForAnotherRenewalWhileTheTokenIsValid() throws Exception {
        now.set(LIFETIME_MILLIS / 2);

        assertThat(new LoginLock(Path.of(file + ".lock")).run(this::token)).isEqualTo("first");
        assertThat(notes).isEmpty();
    }

    @Test
    void shouldSaveTheRotatedTokenDespiteAnInterrupt() {
        blockedRenewal().cancel(true);
        mock.gate.complete(true);

        assertThat(token()).isNotEqualTo("first");
        assertThat(mock.requests).hasSize(1);
    }

    @Test
    void shouldOutlastAnOutageOfTheProvider() {
        Supplier<String> tokens = login.supplier(notes::add);
        mock.respond(503, "");
        mock.respond(503, "");

        now.set(LIFETIME_MILLIS / 2);
        assertThat(List.of(tokens.get(), tokens.get())).containsOnly("first");
        assertThat(notes).singleElement().asString().contains("remains in use", "503");

        now.set(LIFETIME_MILLIS - 1_000);
        assertFails(tokens, ErrorReason.UNREACHABLE);
        assertThat(tokens.get()).isNotEqualTo("first");
    }

    @ParameterizedTest
    @ValueSource(strings = {"invalid_grant", "no signed ID token", "larger than 16 KiB"})
    void shouldAskForANewLoginAndStopRenewing(String cause) {
        switch (cause) {
            case "invalid_grant" -> mock.fail(cause);
            case "no signed ID token" -> mock.omitted = "id_token";
            default -> mock.claims.put("groups", "g".repeat(16 << 10));
        }
        Supplier<String> tokens = login.supplier(notes::add);
        now.set(LIFETIME_MILLIS);

        assertThatThrownBy(this::token)
                .hasMessageContaining(cause)
                .isInstanceOfSatisfying(
                        CommandFailure.class, e -> assertThat(e.remedy()).contains("login --sso"));
        assertFails(tokens, ErrorReason.UNAUTHENTICATED);
        assertThat(mock.requests).hasSize(1);
    }

    @Test
    void shouldSendARefreshTokenOnlyToTheIssuerOfItsLogin() {
        Supplier<String> running = login.supplier(notes::add);
        try (var other = new MockProvider()) {
            new SavedLogin(file).save(other.client(), other.loggedIn(), 0);
            now.set(LIFETIME_MILLIS);

            assertThat(running.get()).isNotEqualTo("first");
            assertThat(other.requests).hasSize(1);
            assertThat(mock.requests).isEmpty();
        }
    }

    @Test
    void shouldRememberTheClientAndRefuseAnother() {
        login.save(new SsoClient("issuer", "cli", List.of(), null, file, MockProvider.STANDARD), mock.loggedIn(), 0);

        assertThat(login.requireSameClient("issuer", "cli"))
                .extracting("caFile")
                .isEqualTo(file);
        assertThatThrownBy(() -> login.requireSameClient("other", "cli")).hasMessageContaining("previous login");
        assertThatThrownBy(() -> login.requireSameClient("issuer", "other")).hasMessageContaining("previous login");
    }

    @Test
    void shouldSuggestALoginButKeepTheRefreshTokenAfterAnUnknownError() {
        mock.fail("invalid_request");
        now.set(LIFETIME_MILLIS);

        assertThatThrownBy(this::token)
                .isInstanceOfSatisfying(
                        CommandFailure.class, e -> assertThat(e.remedy()).contains("login --sso"));
        assertThat(token()).isNotEqualTo("first");
    }

    @Test
    void shouldNotLetARenewalUndoALogout() throws Exception {
        FutureTask<String> renewal = blockedRenewal();
        FutureTask<String> logout = waiting(() -> {
            login.endRenewal();
            return "";
        });

        mock.gate.complete(true);
        renewal.get();
        logout.get();

        assertThat(login.exists()).isFalse();
    }

    @Test
    void shouldOnlyNoteThatItCannotRevoke() {
        mock.discovery.remove("revocation_endpoint");

        login.revoke(notes::add);

        assertThat(notes).singleElement().asString().contains("was not revoked");
    }

    @Test
    void shouldKeepTheApiTokenOfAnOlderRelease() throws IOException {
        Files.writeString(file, "twt_0123456789abcdef_secret\n");
        now.set(LIFETIME_MILLIS);

        assertThat(token()).startsWith("twt_");
    }

    @Test
    void shouldReportADamagedFile() throws IOException {
        Files.writeString(Path.of(file + ".sso"), "refresh.token=secret");

        assertThatThrownBy(this::token).hasMessageEndingWith(".sso is damaged");
    }

    private String token() {
        return login.token(notes::add);
    }

    private FutureTask<String> blockedRenewal() {
        now.set(LIFETIME_MILLIS);
        mock.gate = new CompletableFuture<>();
        FutureTask<String> renewal = waiting(this::token);
        await().atMost(Duration.ofMinutes(1)).until(() -> !mock.requests.isEmpty());
        return renewal;
    }

    private static FutureTask<String> waiting(Callable<String> work) {
        var task = new FutureTask<>(work);
        var thread = new Thread(task);
        thread.start();
        await().until(() -> thread.getState() != Thread.State.RUNNABLE);
        return task;
    }

    private static void assertFails(Supplier<String> tokens, ErrorReason reason) {
        assertThatThrownBy(tokens::get)
                .isInstanceOfSatisfying(
                        ThalwegException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }
}
