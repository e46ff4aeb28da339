package io.thalweg.client.api.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.RejectedException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ProfileTest {

    @Test
    void shouldFindItsFilesBesideIt(@TempDir Path folder) throws Exception {
        Profile profile = Profile.read(Files.writeString(
                Profile.fileOf(folder, "prod"),
                "bootstrap = a:1,b:2\ntls.authorities = ca.crt \ntoken.file = token\n"));

        assertThat(profile.bootstrap()).isEqualTo(BrokerAddress.parseList("a:1,b:2"));
        assertThat(profile.tls()).contains(Tls.trusting(folder.resolve("ca.crt")));
        assertThat(profile.credentials().orElseThrow()).hasToString("the token in " + folder.resolve("token"));
    }

    @ParameterizedTest
    @CsvSource({
        "tls.authority=ca, tls.authority is unknown",
        "tls=yes, true or false",
        "tls.authorities=, no value",
        "tls=false;tls.authorities=ca, tls is false",
        "tls.ca=a;tls.authorities=b, differ",
        "tls.key=k, must be set together",
        "password.file=p, needs user",
        "user=u;token.file=t, only one",
        "token=hush, token is unknown",
        "hush, a key is unknown"
    })
    void shouldRefuseAMistakeWithoutShowingSecrets(String lines, String why, @TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("profile"), lines.replace(';', '\n'));

        assertThatThrownBy(() -> Profile.read(file))
                .isInstanceOf(RejectedException.class)
                .hasMessageContainingAll(file.toString(), why)
                .hasMessageNotContaining("hush");
    }

    @ParameterizedTest
    @ValueSource(strings = {"tls = True", "tls=TRUE \t", "tls = \"true\"", "tls: 'True'\u00a0", "\ufefftls = true\r\n"})
    void shouldReadABooleanAsToolsWriteIt(String line, @TempDir Path folder) throws Exception {
        Profile profile = Profile.read(Files.writeString(folder.resolve("profile"), line));

        assertThat(profile.tls()).contains(Tls.trustingSystem());
        assertThat(profile.values()).containsEntry("tls", "true");
    }

    @Test
    void shouldReadQuotedValuesAndPathsInTheHomeDirectory(@TempDir Path folder) throws Exception {
        Path home = Path.of(System.getenv().getOrDefault("HOME", System.getProperty("user.home")));

        Profile profile = Profile.read(Files.writeString(folder.resolve("profile"), """
                bootstrap = "a:1"
                tls.ca = ~/ca.crt
                user = 'ann'
                password.file = "~/my password"
                """));

        assertThat(profile.bootstrap()).isEqualTo(BrokerAddress.parseList("a:1"));
        assertThat(profile.tls().orElseThrow().ca()).isEqualTo(home.resolve("ca.crt"));
        assertThat(profile.credentials().orElseThrow())
                .hasToString("the password of ann in " + home.resolve("my password"));
    }

    @Test
    void shouldKeepNamesWithinTheFolder() {
        assertThatThrownBy(() -> Profile.fileOf(Path.of("profiles"), "../other"))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldReadASecretAsWindowsWritesIt(Charset charset, @TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("password"), "\ufeff pä ss \r\n", charset);

        assertThat(new SecretFile(file).get()).isEqualTo(" pä ss ");
    }
}
