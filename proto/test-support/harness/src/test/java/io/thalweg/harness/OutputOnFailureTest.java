package io.thalweg.harness;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;

final class OutputOnFailureTest {
    private final ByteArrayOutputStream file = new ByteArrayOutputStream();
    private final ByteArrayOutputStream console = new ByteArrayOutputStream();
    private final OutputTail tail = new OutputTail(16);
    private final PrintStream out = tail.copying(new PrintStream(file, true, UTF_8));
    private final OutputOnFailure listener = new OutputOnFailure(new PrintStream(console, true, UTF_8), tail);

    @Test
    void shouldPrintAFailureWithTheLastCompleteLinesAndKeepEverythingInTheFile() {
        listener.onClassStarted("LogTest");
        out.print("first line\nsecond\nthird\n");

        listener.onFinished("shouldAppend", TestExecutionResult.failed(new AssertionError("wrong offset")));

        assertThat(console.toString(UTF_8))
                .startsWith("FAILED LogTest shouldAppend")
                .contains("AssertionError: wrong offset", "LogTest-output.txt:\nsecond\nthird\n");
        assertThat(file.toString(UTF_8)).isEqualTo("first line\nsecond\nthird\n");
    }

    @Test
    void shouldPrintNothingForPassedAndSkippedTests() {
        out.print("line\n");

        listener.onFinished("passed", TestExecutionResult.successful());
        listener.onFinished("skipped", TestExecutionResult.aborted(null));

        assertThat(console.toString(UTF_8)).isEmpty();
    }

    @Test
    void shouldNotPrintTheOutputOfAnEarlierClass() {
        out.print("earlier\n");
        listener.onClassStarted("LogTest");

        listener.onFinished("shouldAppend", TestExecutionResult.failed(null));

        assertThat(console.toString(UTF_8)).contains("FAILED").doesNotContain("earlier");
    }

    @Test
    void shouldBeFoundAsAService() {
        assertThat(ServiceLoader.load(TestExecutionListener.class)).hasAtLeastOneElementOfType(OutputOnFailure.class);
    }
}
