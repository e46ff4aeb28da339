package io.thalweg.cli.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.cli.secret.PasswordPrompt;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.security.Profile;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Which brokers get which credential. Nothing here connects. */
final class ConnectionOptionsTest {
    private static final Map<String, String> PROD =
            Map.of("bootstrap", "a:1,b:1", "tls.authorities", "/ca", "token.file", "/prod");

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final Map<String, String> variables = new HashMap<>();
    private final Invocation invocation = new Invocation(
            Terminal.of(InputStream.nullInputStream(), err, new PrintStream(err, true, UTF_8), false, false),
            variables,
            PasswordPrompt.NOBODY);

    @BeforeEach
    void useProd(@TempDir Path home) {
        variables.put("HOME", home.toString());
        use("prod", PROD);
    }

    @Test
    void shouldTakeTheCurrentProfileForAllOrSomeOfItsBrokers() {
        assertThat(resolve()).isEqualTo(PROD);
        assertThat(resolve("-b", "B:1")).containsEntry("bootstrap", "B:1").containsEntry("token.file", "/prod");
    }

    @ParameterizedTest
    @ValueSource(strings = {"other:1", "a:2", "a:1,other:1"})
    void shouldKeepTheCredentialOfAProfileFromOtherServers(String other) {
        assertThat(resolve("-b", other)).isEqualTo(Map.of("bootstrap", other));

        variables.put("THALWEG_PROFILE", "prod");
        variables.put("THALWEG_BOOTSTRAP", other);

        assertThat(resolve()).isEqualTo(Map.of("bootstrap", other));
        assertThat(err.toString(UTF_8)).contains("profile prod is not used");
    }

    @Test
    void shouldUseAProfileElsewhereWhenBothAreTyped() {
        assertThat(resolve("--profile", "prod", "-b", "other:1"))
                .containsEntry("bootstrap", "other:1")
                .containsEntry("token.file", "/prod");
    }

    @Test
    void shouldIgnoreVariablesBesideATypedProfile() {
        variables.putAll(Map.of("THALWEG_BOOTSTRAP", "other:1", "THALWEG_TOKEN_FILE", "/t", "THALWEG_CA_FILE", "/c"));

        assertThat(resolve("--profile", "prod")).isEqualTo(PROD);
    }

    @Test
    void shouldPutOptionsOverVariablesOverTheProfile() {
        variables.put("THALWEG_TOKEN_FILE", "/variable");

        assertThat(resolve()).containsEntry("token.file", "/variable");
        assertThat(resolve("--user", "u")).containsOnlyKeys("bootstrap", "tls.authorities", "user");
    }

    @Test
    void shouldNotSendTheCredentialOfAProfileToTheDefaultAddress() {
        use("nowhere", Map.of("token.file", "/prod"));

        assertThatThrownBy(this::resolve).hasMessageContaining("no broker address");
        assertThat(resolve("--profile", "none")).isEqualTo(Map.of("bootstrap", "127.0.0.1:7400"));
    }

    @Test
    void shouldKeepTlsWhenACertificateIsReplaced() {
        use("mutual", Map.of("bootstrap", "a:1", "tls.certificate", "/c", "tls.key", "/k"));

        assertThat(resolve("--user", "u")).isEqualTo(Map.of("bootstrap", "a:1", "tls", "true", "user", "u"));
    }

    @Test
    void shouldNotGoOnWithoutAProfileThatIsMissing() {
        variables.put("THALWEG_PROFILE", "prdo");

        assertThatThrownBy(this::resolve).hasMessage("profile prdo does not exist");
    }

    @Test
    void shouldExpandTheHomeDirectory() {
        variables.put("THALWEG_TOKEN_FILE", "~/token");

        assertThat(resolve("--tls-ca=~/ca.crt"))
                .containsEntry("tls.authorities", variables.get("HOME") + "/ca.crt")
                .containsEntry("token.file", variables.get("HOME") + "/token");
    }

    @Test
    void shouldRejectAProxySettingThatIsNotABoolean() {
        variables.put("THALWEG_USE_PROXY", "no");

        assertThatThrownBy(() -> Connection.of(null).builder(invocation))
                .hasMessage("THALWEG_USE_PROXY must be true or false, but is no");
    }

    private void use(String name, Map<String, String> values) {
        invocation.profiles().named(name).write(Profile.of(values));
        invocation.profiles().use(name);
    }

    private Map<String, String> resolve(String... args) {
        return CommandLine.populateCommand(new ConnectionOptions(), args)
                .resolve(invocation)
                .values();
    }
}
