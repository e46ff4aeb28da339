package io.thalweg.harness;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Prints each failure with the latest output of its test class, which includes the logs of in-process brokers. Maven
 * redirects {@code System.out} and {@code System.err} to files, so a passing test prints nothing. JUnit loads this
 * listener as a service.
 */
public final class OutputOnFailure implements TestExecutionListener {
    private static final int TAIL_BYTES = 16 * 1024;

    private final PrintStream console;
    private final OutputTail tail;
    private Runnable restoreStreams = () -> {};
    private volatile String testClass = "";

    /** For JUnit. Maven passes on what a forked JVM writes to its standard error descriptor. */
    public OutputOnFailure() {
        this(
                new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8),
                new OutputTail(TAIL_BYTES));
    }

    OutputOnFailure(PrintStream console, OutputTail tail) {
        this.console = console;
        this.tail = tail;
    }

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        PrintStream out = System.out;
        PrintStream err = System.err;
        System.setOut(tail.copying(out));
        System.setErr(tail.copying(err));
        restoreStreams = () -> {
            System.setOut(out);
            System.setErr(err);
        };
    }

    @Override
    public void testPlanExecutionFinished(TestPlan plan) {
        restoreStreams.run();
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        if (test.getSource().orElse(null) instanceof ClassSource source) {
            onClassStarted(source.getClassName());
        }
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        onFinished(test.getDisplayName(), result);
    }

    void onClassStarted(String name) {
        testClass = name;
        tail.clear();
    }

    void onFinished(String test, TestExecutionResult result) {
        if (result.getStatus() != TestExecutionResult.Status.FAILED) {
            return;
        }
        StringWriter report = new StringWriter();
        PrintWriter writer = new PrintWriter(report);
        writer.println("FAILED " + testClass + " " + test);
        result.getThrowable().ifPresent(failure -> failure.printStackTrace(writer));
        String output = tail.text();
        if (!output.isBlank()) {
            writer.println("The end of target/*-reports/" + testClass + "-output.txt:");
            writer.print(output);
        }
        console.println(report);
    }
}
