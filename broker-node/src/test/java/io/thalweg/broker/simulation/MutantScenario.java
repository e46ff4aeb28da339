package io.thalweg.broker.simulation;

import io.thalweg.broker.simulation.combined.CombinedSimulation;
import io.thalweg.broker.simulation.share.ShareSimulation;
import io.thalweg.broker.simulation.transaction.TransactionSimulation;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;

/**
 * What must catch a {@link Mutant}: a simulation, a script of {@link EpochScenariosTest}, or a unit test.
 *
 * @param lastSeed where a search ends
 */
record MutantScenario(long lastSeed, Run run) {
    interface Run {
        @Nullable
        Throwable failureOf(long seed) throws ReflectiveOperationException;
    }

    static MutantScenario of(Mutant mutant) {
        String name = mutant.scenario();
        if (mutant.namesUnitTest()) {
            return new MutantScenario(1, seed -> runUnitTest(name, mutant.invariant()));
        }
        return switch (name) {
            case "cluster" ->
                new MutantScenario(1_100, seed -> Simulation.run(seed, false).failure());
            case "recovering" ->
                new MutantScenario(
                        900, seed -> Simulation.runRecovering(seed, false).failure());
            case "compacting" ->
                new MutantScenario(
                        300, seed -> Simulation.runCompacting(seed, false).failure());
            case "copying" ->
                new MutantScenario(
                        25, seed -> Simulation.runCopying(seed, false).failure());
            case "tiering" ->
                new MutantScenario(
                        400, seed -> Simulation.runTiering(seed, false).failure());
            // An attached topic restarts at the tier end even without a recovery.
            case "tieringWithoutAttach" ->
                new MutantScenario(
                        400,
                        seed -> Simulation.attaches(seed)
                                ? null
                                : Simulation.runTiering(seed, false).failure());
            case "transactions" -> new MutantScenario(20_000, TransactionSimulation.seeds()::failureOf);
            case "queues" -> new MutantScenario(20_000, ShareSimulation.seeds()::failureOf);
            case "combined" -> new MutantScenario(20_000, CombinedSimulation.seeds()::failureOf);
            default ->
                new MutantScenario(
                        EpochScenariosTest.SEEDS,
                        seed -> EpochScenariosTest.run(name, seed).failure());
        };
    }

    /** Supports tests without parameters and extensions. Only a failed assertion of the test itself is a violation. */
    private static @Nullable Throwable runUnitTest(String className, String methodName)
            throws ReflectiveOperationException {
        Class<?> type = Class.forName("io.thalweg.broker." + className);
        var constructor = type.getDeclaredConstructor();
        constructor.setAccessible(true);
        Object instance = constructor.newInstance();
        for (Method setup : type.getDeclaredMethods()) {
            if (setup.isAnnotationPresent(BeforeEach.class)) {
                setup.setAccessible(true);
                setup.invoke(instance);
            }
        }
        Method test = type.getDeclaredMethod(methodName);
        test.setAccessible(true);
        try {
            test.invoke(instance);
            return null;
        } catch (InvocationTargetException e) {
            return e.getCause() instanceof AssertionError failed
                    ? new Violation(methodName, failed.toString())
                    : e.getCause();
        }
    }
}
