package io.thalweg.harness.mutant;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;

/**
 * What must catch a {@link Mutant}: a simulation that a {@link MutantSuite} names, a test method that takes a seed, or
 * a unit test.
 *
 * @param lastSeed where a search ends
 */
public record MutantScenario(long lastSeed, Run run) {
    private static final long LAST_SEED_OF_METHOD = 100;

    /** A violation is an {@link AssertionError} whose message begins with {@code CODE:} or {@code [CODE:}. */
    public interface Run {
        @Nullable
        Throwable failureOf(long seed) throws ReflectiveOperationException;
    }

    static MutantScenario of(Mutant mutant, MutantSuite suite) throws ReflectiveOperationException {
        String name = mutant.scenario();
        int dot = name.lastIndexOf('.');
        if (name.endsWith("Test")) {
            Method test = testClass(name).getDeclaredMethod(mutant.invariant());
            return new MutantScenario(1, seed -> {
                Throwable failure = runTest(test);
                return failure instanceof AssertionError
                        ? new AssertionError(test.getName() + ": " + failure)
                        : failure;
            });
        }
        if (dot < 0) {
            return suite.simulation(name);
        }
        Method test = testClass(name.substring(0, dot)).getDeclaredMethod(name.substring(dot + 1), long.class);
        return new MutantScenario(LAST_SEED_OF_METHOD, seed -> runTest(test, seed));
    }

    private static Class<?> testClass(String name) throws ClassNotFoundException {
        return Class.forName("io.thalweg." + Mutant.modulePackage() + "." + name);
    }

    static Object instanceOf(Class<?> type) throws ReflectiveOperationException {
        var constructor = type.getDeclaredConstructor();
        constructor.setAccessible(true);
        return constructor.newInstance();
    }

    /** Supports tests without extensions. */
    private static @Nullable Throwable runTest(Method test, Object... arguments) throws ReflectiveOperationException {
        Object instance = instanceOf(test.getDeclaringClass());
        for (Method setup : test.getDeclaringClass().getDeclaredMethods()) {
            if (setup.isAnnotationPresent(BeforeEach.class)) {
                setup.setAccessible(true);
                setup.invoke(instance);
            }
        }
        test.setAccessible(true);
        try {
            test.invoke(instance, arguments);
            return null;
        } catch (InvocationTargetException e) {
            return e.getCause();
        }
    }
}
