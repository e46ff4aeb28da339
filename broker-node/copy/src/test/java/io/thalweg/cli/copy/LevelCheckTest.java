package io.thalweg.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.FeatureLevels;
import java.lang.reflect.Proxy;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class LevelCheckTest {
    private static Admin clusterAt(int level) {
        return (Admin) Proxy.newProxyInstance(
                Admin.class.getClassLoader(),
                new Class<?>[] {Admin.class},
                (_, _, _) -> CompletableFuture.completedFuture(new FeatureLevels(level, new TreeMap<>())));
    }

    @Test
    void shouldNameTheClusterItsLevelAndTheRemedy() {
        assertThatThrownBy(() -> LevelCheck.require(clusterAt(5), "target"))
                .hasMessage("the target is at feature level 5, and this command requires level 6")
                .isInstanceOfSatisfying(CommandFailure.class, failure -> {
                    assertThat(failure.reason()).isEqualTo("FEATURE_LEVEL_UNSUPPORTED");
                    assertThat(failure.remedy()).contains("upgrade");
                });
    }

    @Test
    void shouldAcceptTheLevelOfThePreviousRelease() {
        assertThatNoException().isThrownBy(() -> LevelCheck.require(clusterAt(6), "source"));
    }
}
