package io.thalweg.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.harness.ChildProcessCheck.Baseline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;

@EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc")
@ExtendWith(CurrentContext.class)
final class ChildProcessCheckTest {
    private final List<Process> started = new ArrayList<>();

    @AfterEach
    void endProcesses() {
        started.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Test
    void shouldNameOnlyTheProcessesThatTheClassLeftRunning() throws IOException {
        Process earlier = start();
        Baseline baseline = new Baseline("LeakyTest", Duration.ZERO);
        Process leaked = start();

        assertThatThrownBy(baseline::close)
                .hasMessageStartingWith("LeakyTest left processes running: [" + leaked.pid() + " ")
                .hasMessageNotContaining(earlier.pid() + " ");
    }

    @Test
    void shouldWaitForAProcessThatIsEnding() throws IOException {
        Baseline baseline = new Baseline("TidyTest", Leftovers.TIMEOUT);
        Process process = start();
        process.getOutputStream().close();

        baseline.close();

        assertThat(process.toHandle().isAlive()).isFalse();
    }

    @Test
    void shouldBeActiveInEveryTestAndAcceptASharedProcess(ExtensionContext context) throws IOException {
        Baseline baseline = Objects.requireNonNull(ChildProcessCheck.baseline(context));
        Process shared = start();

        ChildProcessCheck.exempt(context, pid -> pid == shared.pid());
        baseline.close();

        assertThat(shared.isAlive()).isTrue();
    }

    /** Starts a process that runs until its input is closed. */
    private Process start() throws IOException {
        Process process = new ProcessBuilder("cat").start();
        started.add(process);
        return process;
    }
}
