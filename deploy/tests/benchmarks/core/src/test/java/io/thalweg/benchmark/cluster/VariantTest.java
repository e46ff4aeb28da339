package io.thalweg.benchmark.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class VariantTest {
    @TempDir
    Path build;

    @ParameterizedTest
    @ValueSource(strings = {"deploy/cli", "client-sdk/cli"})
    void shouldTellBuildSettingsAndJvmOptionsApart(String module) throws IOException {
        Files.createDirectories(build.resolve(module + "/target/thalweg/lib"));

        assertThat(Variant.parse("a.b=1,2  -Dc=d " + build, Path.of("elsewhere")))
                .isEqualTo(new Variant(build, Map.of("a.b", "1,2"), List.of("-Dc=d")));
        assertThat(Variant.parse("", build).build()).isEqualTo(build);
    }

    @Test
    void shouldRejectAMissingBuildAndTwoBuilds() {
        assertThatThrownBy(() -> Variant.parse("", build)).hasMessageContaining("mvn -DskipTests package");
        assertThatThrownBy(() -> Variant.parse("a b", build)).hasMessageContaining("more than one directory");
    }
}
