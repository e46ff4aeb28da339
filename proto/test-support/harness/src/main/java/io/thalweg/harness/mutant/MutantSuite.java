package io.thalweg.harness.mutant;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each {@link Mutant} of a module violates its invariant, on a seed that passes without it. Mutated classes exist only
 * in a {@link MutantAgent}, so no other test can load one. {@code -Dthalweg.mutants=REGEX} selects mutants by name.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
public abstract class MutantSuite {
    private static final Path LOG = Path.of("target/mutant-agent.log");

    private Process agent;

    /** Returns the simulation that mutants call by this name. It runs in the agent. */
    protected MutantScenario simulation(String name) {
        throw new IllegalArgumentException("No simulation has the name " + name);
    }

    @BeforeAll
    protected final void startAgent(@TempDir Path directory) throws IOException {
        var manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", MutantAgent.class.getName());
        manifest.getMainAttributes().putValue("Can-Redefine-Classes", "true");
        Path jar = directory.resolve("agent.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        agent = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-ea",
                        "-Xms256m",
                        "-Xmx1g",
                        "-XX:+UseSerialGC",
                        // One seed for each mutant is too short for the optimizing compiler to pay.
                        "-XX:TieredStopAtLevel=1",
                        "-XX:ReservedCodeCacheSize=240m",
                        // Standard output carries the verdicts.
                        "-Xlog:disable",
                        "-XX:+DisplayVMOutputToStderr",
                        "-javaagent:" + jar,
                        "-cp",
                        directory + File.pathSeparator + classPath,
                        MutantAgent.class.getName(),
                        directory.toString(),
                        getClass().getName())
                .redirectError(LOG.toFile())
                .start();
    }

    @AfterAll
    protected final void stopAgent() throws InterruptedException {
        agent.destroyForcibly().waitFor();
    }

    @TestFactory
    protected final Stream<DynamicTest> shouldCatchEachMutantWithItsInvariant() throws IOException {
        return Mutant.all().stream()
                .filter(mutant -> mutant.name().matches(System.getProperty("thalweg.mutants", ".*")))
                .map(mutant -> DynamicTest.dynamicTest(mutant.name(), () -> {
                    String verdict = judge(mutant.text());

                    System.out.println(mutant + " " + verdict);
                    assertTrue(verdict.startsWith("caught"), mutant + " " + verdict);
                }));
    }

    /** Returns the agent's verdict on the text of a mutant. */
    protected final String judge(String mutant) {
        try {
            var requests = new DataOutputStream(agent.getOutputStream());
            requests.writeUTF(mutant);
            requests.flush();
            return new DataInputStream(agent.getInputStream()).readUTF();
        } catch (IOException e) {
            throw new AssertionError("The agent has stopped; see " + LOG.toAbsolutePath(), e);
        }
    }
}
