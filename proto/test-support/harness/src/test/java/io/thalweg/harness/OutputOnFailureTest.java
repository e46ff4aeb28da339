package io.thalweg.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

final class OutputOnFailureTest {
    private final ByteArrayOutputStream file = new ByteArrayOutputStream();
    private final OutputTail tail = new OutputTail(16);
    private final PrintStream out = tail.copying(new PrintStream(file, true, StandardCharsets.UTF_8));

    @Test
    void shouldAttachTheLastCompleteLinesToAFailureAndKeepEverythingInTheFile() {
        out.print("first line\nsecond\nthird\n");

        Throwable failure = failWith(new AssertionError());

        assertThat(failure.getSuppressed()).hasSize(1);
        assertThat(failure.getSuppressed()[0]).hasMessageEndingWith("output.txt\nsecond\nthird\n");
        assertThat(file.toString(StandardCharsets.UTF_8)).isEqualTo("first line\nsecond\nthird\n");
    }

    @Test
    void shouldAttachNothingToASkippedTest() {
        out.print("line\n");

        assertThat(failWith(new TestAbortedException())).hasNoSuppressedExceptions();
    }

    @Test
    void shouldNotShowTheOutputOfAnEarlierClass() {
        out.print("line\n");
        tail.clear();

        assertThat(failWith(new AssertionError())).hasNoSuppressedExceptions();
    }

    @Test
    void shouldBeActiveInEveryTest() {
        assertThat(new Throwable().getStackTrace())
                .extracting(StackTraceElement::getClassName)
                .contains(OutputOnFailure.class.getName());
    }

    private Throwable failWith(Throwable failure) {
        return catchThrowable(() -> OutputOnFailure.proceed(
                () -> {
                    throw failure;
                },
                tail));
    }
}
