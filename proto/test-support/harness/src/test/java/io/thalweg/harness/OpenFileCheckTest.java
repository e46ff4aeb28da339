package io.thalweg.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc")
@ExtendWith(CurrentContext.class)
final class OpenFileCheckTest {
    private final OpenFileCheck check = new OpenFileCheck(Path.of("/proc/self/fd"), Duration.ZERO);

    @TempDir
    private Path root;

    @Test
    void shouldNameAnOpenFileAndStillDeleteTheDirectory(ExtensionContext context) throws IOException {
        try (OutputStream log = open("data/raft/log")) {
            assertThatThrownBy(() -> delete(check, "data", context)).hasMessageEndingWith("data: [raft/log]");
            log.write(1);
        }
        assertThat(root.resolve("data")).doesNotExist();
    }

    @Test
    void shouldFindAnOpenFileBehindASymbolicLink(ExtensionContext context) throws IOException {
        try (OutputStream log = open("real/data/log")) {
            Files.createSymbolicLink(root.resolve("link"), root.resolve("real"));

            assertThatThrownBy(() -> delete(check, "link/data", context)).hasMessageEndingWith("[log]");
            log.write(1);
        }
    }

    @Test
    void shouldIgnoreClosedFilesAndOtherDirectories(ExtensionContext context) throws IOException {
        open("data/log").close();
        try (OutputStream other = open("data-2/log")) {
            delete(check, "data", context);
            other.write(1);
        }
        assertThat(root.resolve("data")).doesNotExist();
    }

    @Test
    void shouldOnlyDeleteWithoutProc(ExtensionContext context) throws IOException {
        try (OutputStream log = open("data/log")) {
            delete(new OpenFileCheck(root.resolve("no-proc"), Duration.ZERO), "data", context);
            log.write(1);
        }
        assertThat(root.resolve("data")).doesNotExist();
    }

    @Test
    void shouldBeActiveInEveryTest(ExtensionContext context) {
        assertThat(context.getConfigurationParameter(TempDir.DEFAULT_DELETION_STRATEGY_PROPERTY_NAME))
                .contains(OpenFileCheck.class.getName());
    }

    private OutputStream open(String name) throws IOException {
        Files.createDirectories(root.resolve(name).resolve("..").normalize());
        return Files.newOutputStream(root.resolve(name));
    }

    private void delete(OpenFileCheck strategy, String name, ExtensionContext context) throws IOException {
        assertThat(strategy.delete(root.resolve(name), context::getRequiredTestMethod, context)
                        .failures())
                .isEmpty();
    }
}
