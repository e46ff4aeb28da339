package io.thalweg.harness;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.opentest4j.TestAbortedException;

/**
 * Attaches the latest output of a test class, including the logs of its in-process brokers, to each failure. Maven
 * writes all output to files and prints only failures. JUnit loads this extension as a service for every test.
 */
public final class OutputOnFailure implements BeforeAllCallback, InvocationInterceptor {
    private static final int TAIL_BYTES = 16 * 1024;
    private static final ExtensionContext.Namespace NAMESPACE =
            ExtensionContext.Namespace.create(OutputOnFailure.class);

    @Override
    public void beforeAll(ExtensionContext context) {
        tail(context).clear();
    }

    @Override
    public void interceptBeforeAllMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        proceed(invocation, tail(context));
    }

    @Override
    public void interceptBeforeEachMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        proceed(invocation, tail(context));
    }

    @Override
    public void interceptTestMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        proceed(invocation, tail(context));
    }

    @Override
    public void interceptTestTemplateMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        proceed(invocation, tail(context));
    }

    @Override
    public void interceptAfterEachMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        proceed(invocation, tail(context));
    }

    @Override
    public void interceptAfterAllMethod(
            Invocation<@Nullable Void> invocation, ReflectiveInvocationContext<Method> method, ExtensionContext context)
            throws Throwable {
        proceed(invocation, tail(context));
    }

    @Override
    public void interceptDynamicTest(
            Invocation<@Nullable Void> invocation, DynamicTestInvocationContext test, ExtensionContext context)
            throws Throwable {
        proceed(invocation, tail(context));
    }

    static void proceed(Invocation<@Nullable Void> invocation, OutputTail tail) throws Throwable {
        try {
            invocation.proceed();
        } catch (Throwable failure) {
            String output = tail.text();
            if (!(failure instanceof TestAbortedException) && !output.isBlank()) {
                failure.addSuppressed(new LatestOutput(output));
            }
            throw failure;
        }
    }

    private static OutputTail tail(ExtensionContext context) {
        return context.getRoot()
                .getStore(NAMESPACE)
                .computeIfAbsent(OutputTail.class, key -> copyStandardStreams(), OutputTail.class);
    }

    private static OutputTail copyStandardStreams() {
        OutputTail tail = new OutputTail(TAIL_BYTES);
        System.setOut(tail.copying(System.out));
        System.setErr(tail.copying(System.err));
        return tail;
    }

    /** Carries text into the stack trace of a failure. */
    private static final class LatestOutput extends RuntimeException {
        LatestOutput(String output) {
            super("the whole output is in target/*-reports/*-output.txt\n" + output, null, false, false);
        }
    }
}
