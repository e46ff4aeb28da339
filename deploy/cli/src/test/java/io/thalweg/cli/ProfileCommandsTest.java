package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.security.Profile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Profiles as files; no command here connects. */
final class ProfileCommandsTest {
    private final Path home;
    private final Shell shell;

    ProfileCommandsTest(@TempDir Path home) {
        this.home = home;
        shell = new Shell(home);
    }

    @Test
    void shouldLeaveNoSecretOfSingleSignOnBehind() throws Exception {
        shell.export("THALWEG_PROFILE_DIR", "~/profiles");
        try (var provider = new ProfiledProvider(ProviderProfile.DEX, 0)) {
            for (String name : new String[] {"p", "q"}) {
                Path token = home.resolve("profiles/" + name + ".login-token");
                provider.saveLogin(token);
                shell.ok("profile create " + name + " -b a.invalid:1 --token-file " + token);
            }

            shell.ok("logout --profile p");
            shell.ok("profile delete q");

            assertThat(provider.hasValidGrants()).isFalse();
            assertThat(home.resolve("profiles").toFile().list()).containsExactly("p.properties");
        }
    }

    @Test
    void shouldSaveAProfileThatTheLibraryReadsAndOnlyItsOwnerSees() throws IOException {
        Path token = Files.writeString(home.resolve("tok\\en"), "secret-text");

        shell.ok("--tls --token-file ~/tok\\en profile create prod -b a.invalid:1 --use");

        assertThat(Profile.read(home.resolve(".thalweg/profiles/prod.properties"))
                        .values())
                .isEqualTo(Map.of("bootstrap", "a.invalid:1", "tls", "true", "token.file", token.toString()));
        assertThat(shell.mode(".thalweg/profiles/prod.properties")).isEqualTo("rw-------");
        assertThat(shell.mode(".thalweg/profiles")).isEqualTo("rwx------");
        shell.ok("profile list -o json", "\"current\":true");
    }

    @Test
    void shouldNotPutTheCredentialInUseIntoANewProfile() {
        shell.ok("profile create prod -b a.invalid:1 --user root --use");
        shell.export("THALWEG_TOKEN_FILE", "~/token");

        shell.ok("profile create dev -b b.invalid:1");

        assertThat(Profile.read(home.resolve(".thalweg/profiles/dev.properties"))
                        .values())
                .containsOnlyKeys("bootstrap");
    }

    @Test
    void shouldReplaceAProfileOnlyWhenTold() {
        shell.ok("profile create p -b a.invalid:1");

        shell.run("profile create p -b b.invalid:1").ended(4, "--replace");
        shell.ok("profile create p -b b.invalid:1 --replace");
        shell.ok("profile list", "b.invalid:1");
    }

    @Test
    void shouldDeleteWhatIsTheProfilesAndNothingElse() throws IOException {
        shell.export("THALWEG_PROFILE_DIR", "~/profiles");
        Path token = Files.writeString(home.resolve("token"), "t");
        shell.ok("profile create p -b a.invalid:1 --token-file ~/token --use");
        Files.writeString(home.resolve("profiles/p.login-token"), "t");

        shell.ok("profile delete p");

        assertThat(home.resolve("profiles")).isEmptyDirectory();
        assertThat(token).exists();
        shell.run("profile use p").ended(3, "PROFILE_NOT_FOUND");
    }

    @Test
    void shouldListTheOthersBesideABrokenProfile() throws IOException {
        shell.ok("profile create good -b a.invalid:1");
        Files.writeString(home.resolve(".thalweg/profiles/bad.properties"), "tsl = true");

        shell.ok("profile list", "a.invalid:1", "tsl");
        shell.run("profile use bad").ended(4, "tsl");
    }

    @Test
    void shouldWriteAnAdminSecretOnceAndNotThroughALink() throws IOException {
        shell.ok("access create-secret ~/secret");
        String secret = Files.readString(home.resolve("secret"));
        Files.createSymbolicLink(home.resolve("link"), home.resolve("secret"));

        shell.run("access create-secret ~/secret").ended(4, "FILE_EXISTS");
        shell.run("access create-secret ~/link --replace").ended(1, "it is a link");

        assertThat(home.resolve("secret")).content().isEqualTo(secret).hasSize(65);
        assertThat(shell.mode("secret")).isEqualTo("rw-------");
    }
}
