package io.thalweg.broker.credential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.config.SettingsException;
import io.thalweg.broker.security.authentication.AdminSecret;
import io.thalweg.broker.security.authentication.TestUsers;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AdminSecretFileTest {

    private final AdminSecret secret = new AdminSecret();

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldReadBehindAByteOrderMark(Charset charset, @TempDir Path folder) throws Exception {
        AdminSecretFile.open(
                Files.writeString(folder.resolve("secret"), "\uFEFF" + TestUsers.ADMIN_SECRET, charset), secret);

        assertThat(secret.replace(TestUsers.ADMIN_SECRET)).as("another secret").isFalse();
    }

    @Test
    void shouldRefuseAShortSecretAndASecretInPlaceOfItsPathWithoutRepeatingThem(@TempDir Path folder)
            throws IOException {
        for (Path file : List.of(Files.writeString(folder.resolve("short"), "hidden"), folder.resolve("hidden"))) {
            assertThatThrownBy(() -> AdminSecretFile.open(file, secret))
                    .isInstanceOfSatisfying(
                            SettingsException.class,
                            refusal -> assertThat(refusal.getMessage() + refusal.why())
                                    .doesNotContain("hidden"));
        }
    }

    @Test
    void shouldHaveNoSecretWhileTheFileIsEmptyOrGone(@TempDir Path folder) throws Exception {
        Path path = Files.writeString(folder.resolve("secret"), TestUsers.ADMIN_SECRET);
        AdminSecretFile file = AdminSecretFile.open(path, secret);

        Files.writeString(path, "");
        file.reload();
        assertThat(secret.isPresent()).isFalse();
        Files.writeString(path, TestUsers.ADMIN_SECRET + "\r\n");
        file.reload();
        assertThat(secret.isPresent()).isTrue();
        Files.delete(path);
        file.reload();
        assertThat(secret.isPresent()).isFalse();
    }
}
