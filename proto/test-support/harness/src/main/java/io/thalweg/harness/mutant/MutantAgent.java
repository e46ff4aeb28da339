package io.thalweg.harness.mutant;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The process of a {@link MutantSuite}. It reads one mutant at a time from standard input, redefines its classes, runs
 * its scenario, restores the classes, and writes the verdict to standard output.
 *
 * <p>Redefinition keeps all other classes loaded and compiled, whereas a class loader would start each mutant cold. It
 * can change only the bodies of methods, so a mutant must keep each lambda, and the variables that it captures.
 */
public final class MutantAgent {
    private static final int MAX_VERDICT_CHARS = 4_000;

    private static @Nullable Instrumentation instrumentation;

    private final MutantCompiler compiler = new MutantCompiler();
    private final MutantSuite suite;
    private final Map<String, byte[]> originals;
    private final Set<String> passedWithoutMutant = new HashSet<>();

    /** Recompiles the edited files before they are loaded, because another compiler may name lambdas differently. */
    private MutantAgent(Path firstOnClassPath, String suiteClass) throws IOException, ReflectiveOperationException {
        Map<Path, String> sources = new HashMap<>();
        for (Mutant mutant : Mutant.all()) {
            for (Mutant.Edit edit : mutant.edits()) {
                sources.put(edit.file(), Files.readString(edit.file()));
            }
        }
        originals = compiler.compile(sources);
        for (var original : originals.entrySet()) {
            Path file = firstOnClassPath.resolve(original.getKey().replace('.', '/') + ".class");
            Files.createDirectories(file.getParent());
            Files.write(file, original.getValue());
        }
        suite = (MutantSuite) MutantScenario.instanceOf(Class.forName(suiteClass));
    }

    public static void premain(String options, Instrumentation given) {
        instrumentation = given;
    }

    /** Runs until it is killed, or its input ends. */
    public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
        var requests = new DataInputStream(System.in);
        var verdicts = new DataOutputStream(System.out);
        System.setOut(System.err);
        var agent = new MutantAgent(Path.of(arguments[0]), arguments[1]);
        while (true) {
            String request = requests.readUTF();
            String verdict;
            try {
                verdict = agent.judge(Mutant.parse(request));
            } catch (Exception | LinkageError e) {
                verdict = "invalid: " + e + (e.getCause() == null ? "" : ": " + e.getCause());
            }
            verdicts.writeUTF(verdict.substring(0, Math.min(verdict.length(), MAX_VERDICT_CHARS)));
            verdicts.flush();
        }
    }

    private String judge(Mutant mutant) throws Exception {
        MutantScenario scenario = MutantScenario.of(mutant, suite);
        Map<String, byte[]> mutated = new HashMap<>(compiler.compile(mutant.sources()));
        mutated.entrySet().removeIf(type -> Arrays.equals(type.getValue(), originals.get(type.getKey())));
        long seed = mutant.seed();
        Throwable failure;
        redefine(mutated.keySet(), mutated);
        try {
            failure = scenario.run().failureOf(seed);
            String pinned = "seed " + seed + (failure == null ? " passes" : " fails with " + failure);
            for (long next = 1; !violates(failure, mutant.invariant()); next++) {
                if (next > scenario.lastSeed()) {
                    return "survived: no seed violates " + mutant.invariant() + ", and " + pinned;
                }
                seed = next;
                failure = scenario.run().failureOf(seed);
            }
        } finally {
            redefine(mutated.keySet(), originals);
        }
        String run = mutant.scenario() + " " + (mutant.scenario().endsWith("Test") ? mutant.invariant() : seed);
        Throwable control =
                passedWithoutMutant.contains(run) ? null : scenario.run().failureOf(seed);
        if (control != null) {
            return "invalid: seed " + seed + " also fails without the mutant: " + control;
        }
        passedWithoutMutant.add(run);
        return "caught by seed " + seed + (seed == mutant.seed() ? "" : " after a search; pin this seed") + ": "
                + Objects.requireNonNull(failure).getMessage();
    }

    private static boolean violates(@Nullable Throwable failure, String invariant) {
        return failure instanceof AssertionError
                && String.valueOf(failure.getMessage()).matches("(?s)\\[?" + invariant + ":.*");
    }

    private static void redefine(Set<String> names, Map<String, byte[]> classes)
            throws ClassNotFoundException, UnmodifiableClassException {
        List<ClassDefinition> definitions = new ArrayList<>();
        for (String name : names) {
            // This initializes the class, so that no static field keeps a mutated value.
            definitions.add(new ClassDefinition(Class.forName(name), classes.get(name)));
        }
        Objects.requireNonNull(instrumentation).redefineClasses(definitions.toArray(ClassDefinition[]::new));
    }
}
