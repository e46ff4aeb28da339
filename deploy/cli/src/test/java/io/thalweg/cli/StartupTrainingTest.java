package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class StartupTrainingTest {

    @Test
    void shouldExplainAFailureWithoutNamingAnException() {
        assertThat(StartupTraining.explain(new TimeoutException()))
                .contains("within 60 s", "busy")
                .doesNotContain("Exception");
        assertThat(StartupTraining.explain(new ExecutionException(new IOException("No space left on device"))))
                .endsWith("failed: No space left on device");
    }
}
