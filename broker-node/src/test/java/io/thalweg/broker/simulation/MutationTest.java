package io.thalweg.broker.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.harness.Slow;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each {@link Mutant} violates its invariant, on a seed that passes without it. Mutated classes exist only in
 * a {@link MutantAgent}, so no other test can load one. {@code -Dthalweg.mutants=REGEX} selects mutants by name.
 */
@Tag("simulator")
@Slow
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class MutationTest {
    private static final Path LOG = Path.of("target/mutant-agent.log");

    private Process agent;

    @BeforeAll
    void startAgent(@TempDir Path directory) throws IOException {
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
                        directory.toString())
                .redirectError(LOG.toFile())
                .start();
    }

    @AfterAll
    void stopAgent() throws InterruptedException {
        agent.destroyForcibly().waitFor();
    }

    static Stream<Mutant> mutants() throws IOException {
        return Mutant.all().stream()
                .filter(mutant -> mutant.name().matches(System.getProperty("thalweg.mutants", ".*")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("mutants")
    void shouldCatchEachMutantWithItsInvariant(Mutant mutant) {
        String verdict = judge(mutant.text());

        System.out.println(mutant + " " + verdict);
        assertThat(verdict).as(mutant.name()).startsWith("caught");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "Z2 | return Math.max(epochs.lastEpoch(), adopted.epoch()); | survived | seed 1 passes",
                "Z | return epochs.lastEpoch(); | survived | Z2:",
                "Z2 | throw new IllegalStateException(\"Z2: a crash\"); | survived | a crash",
                "Z2 | return missing; | invalid | does not compile",
                "Z2 | throw new NoSuchMethodError(); | invalid | NoSuchMethodError",
                "Z2 | Runnable added = () -> {}; return epochs.lastEpoch(); | invalid | add a method"
            })
    void shouldAcceptNoOtherOutcome(String invariant, String replacement, String verdict, String reason) {
        String mutant = """
                SAMPLE violates %s in commitInAnIdleEpoch, seed 1
                @ replication/ReplicaLog.java
                - return Math.max(adopted.epoch(), epochs.lastEpoch());
                + %s
                """.formatted(invariant, replacement);

        assertThat(judge(mutant)).startsWith(verdict).contains(reason);
    }

    @Test
    void shouldSearchIfThePinnedSeedMissesTheMutant() {
        String mutant = """
                SAMPLE violates S1 in copying, seed 1
                @ simulation/Simulation.java
                - steps.run();
                + if (seed == 3) throw new Violation("S1", "a sample");
                """;

        assertThat(judge(mutant)).startsWith("caught by seed 3 after a search");
    }

    private String judge(String mutant) {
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
