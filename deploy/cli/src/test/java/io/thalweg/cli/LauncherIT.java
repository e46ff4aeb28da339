package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.thalweg.harness.ReleaseOnly;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
@ReleaseOnly("starts a JVM for each of the launcher's options")
final class LauncherIT {
    private static final Path HOME = Path.of("../..").toAbsolutePath().normalize();

    /** The JVM tells its options, and ends before the command begins. */
    private static final String ONLY_FLAGS = "-XX:+PrintFlagsFinal -version";

    @TempDir
    private Path folder;

    @Test
    void shouldLimitTheThreadsOfTheJvmToTheCpusOfTheBroker() throws Exception {
        String options = "-XX:ActiveProcessorCount=64 " + ONLY_FLAGS;
        Path config = Files.writeString(folder.resolve("config"), "broker.cpus = 6\r\n# broker.cpus = 7\r\n");
        ProcessBuilder withVariable = launcher("server", "--config=" + config);
        withVariable.environment().putAll(Map.of("THALWEG_JAVA_OPTS", options, "THALWEG_BROKER_CPUS", "5"));

        assertThat(run(options, "server"))
                .containsPattern("ParallelGCThreads += 13 ")
                .containsPattern("CICompilerCount += 6 ");
        assertThat(run(options, "server", "--config", config.toString())).containsPattern("ParallelGCThreads += 6 ");
        assertThat(withVariable.start().getInputStream())
                .asString(StandardCharsets.UTF_8)
                .containsPattern("ParallelGCThreads += 5 ");
        assertThat(run(options, "server", "--set", "broker.cpus=1", "--config=" + config))
                .containsPattern("ParallelGCThreads += 1 ");
        assertThat(run(options, "server", "--set=broker.cpus=64")).containsPattern("ParallelGCThreads += 43 ");
        assertThat(run(ONLY_FLAGS, "server", "--set=broker.cpus=1")).containsPattern("ParallelGCThreads += 1 ");
    }

    @Test
    void shouldKeepTheThreadCountsThatTheUserGivesTheJvm() throws Exception {
        ProcessBuilder builder = launcher("server");
        builder.environment().put("THALWEG_JAVA_OPTS", "-XX:ActiveProcessorCount=64 " + ONLY_FLAGS);
        builder.environment().put("JAVA_TOOL_OPTIONS", "-XX:ConcGCThreads=20 -XX:CICompilerCount=9");

        assertThat(builder.start().getInputStream())
                .asString(StandardCharsets.UTF_8)
                .containsPattern(" ConcGCThreads += 20 ")
                .containsPattern("CICompilerCount += 9 ");
    }

    @Test
    void shouldReadArgumentsAsUtf8InALocaleThatIsNotInstalled() throws Exception {
        // The shell writes the bytes, so that the locale of this JVM does not matter.
        ProcessBuilder builder = launcher();
        builder.command().addAll(0, List.of("bash", "-c", "exec \"$0\" $'m\\303\\274ller'"));
        builder.environment().keySet().removeIf(name -> name.startsWith("LC_"));
        builder.environment().put("LANG", "xx_XX.UTF-8");

        assertThat(builder.start().getInputStream())
                .asString(StandardCharsets.UTF_8)
                .contains("unknown command 'müller'");
    }

    @Test
    void shouldTakeTheClassesOfBrokersAndCommandsFromTheArchive() throws Exception {
        // given
        Path loaded = folder.resolve("loaded.log");

        // when
        String out = run("-Xlog:class+load:file=" + loaded, "server", "--help");

        // then
        assertThat(out).contains("server");
        List<String> own = Files.readAllLines(loaded).stream()
                .filter(line -> line.contains(" io.thalweg."))
                .toList();
        assertThat(own).isNotEmpty().allMatch(line -> line.contains("shared objects file"));
    }

    /** Whatever comes first when a leader dies under load; the JVM takes each for a main class and loads it. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "io.thalweg.broker.rpc.RefusalMapper",
                "io.thalweg.broker.producer.ProducerCheck$Duplicate",
                "io.thalweg.broker.replication.action.ReplicaAction$RejectAppend"
            })
    void shouldHaveTheClassesOfAFailoverInTheArchive(String name) throws Exception {
        Path distribution = HOME.resolve("deploy/cli/target/thalweg");

        Process java = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:+UseCompactObjectHeaders",
                        "-XX:SharedArchiveFile=" + distribution.resolve("classes.jsa"),
                        "-Xlog:class+load",
                        "-cp",
                        distribution.resolve("lib") + "/*",
                        name)
                .redirectErrorStream(true)
                .start();

        assertThat(new String(java.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains(" " + name + " source: shared objects file");
    }

    @Test
    void shouldSayNothingOfAnArchiveThatDoesNotFit() throws Exception {
        // when: another class path than the one of the archive, an empty first entry
        String out = run("-Xbootclasspath/a:" + folder, "--version");

        // then
        assertThat(out.lines()).hasSize(1).allMatch(line -> line.startsWith("thalweg "));
    }

    @Test
    void shouldLeaveOutTheOptimizingCompilerOfALoadGeneratorOnTwoProcessors() throws Exception {
        Path quota = Path.of("/sys/fs/cgroup/cpu.max");
        assumeTrue(
                !Files.exists(quota) || Files.readString(quota).startsWith("max"), "the container has its own share");
        Path nproc = Files.createFile(
                folder.resolve("nproc"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        for (int processors : new int[] {1, 2, 3, 64}) {
            Files.writeString(nproc, "#!/bin/sh\necho " + processors + "\n");
            assertThat(run(ONLY_FLAGS, "bench", "--help"))
                    .as("%d processors", processors)
                    .containsPattern("TieredStopAtLevel +=\\s+" + (processors <= 2 ? 1 : 4) + " ");
        }
    }

    @Test
    void shouldLeaveTheOptimizingCompilerToBrokersUnlessToldOtherwise() throws Exception {
        for (String wish : List.of("", "full", "quick")) {
            assertThat(withCompiler(wish, "server", "--help"))
                    .as("'%s'", wish)
                    .containsPattern("TieredStopAtLevel +=\\s+" + (wish.equals("quick") ? 1 : 4) + " ");
        }
        assertThat(withCompiler("fast", "server", "--help")).contains("'fast'", "quick or full");
    }

    @ParameterizedTest
    @CsvSource({
        "backup create store, '', 4",
        "backup verify store, '', 4",
        "--timeout 5s backup --profile none restore store, '', 4",
        "mirror --until-end, '', 4",
        "topic copy a b, '', 4",
        "topic copy a b, quick, 1",
        "produce a, '', 1",
        "consume a, full, 4",
        "backup list store, '', 1",
        "topic describe copy, full, 1"
    })
    void shouldChooseTheCompilerOfACommand(String line, String wish, int level) throws Exception {
        assertThat(withCompiler(wish, line.split(" "))).containsPattern("TieredStopAtLevel += " + level + " ");
    }

    @ParameterizedTest
    @CsvSource({"json, 33, 4", "json, 31, 1", "lines, 33, 1"})
    void shouldOptimizeProduceOnlyForALargeJsonFile(String format, long mebibytes, int level, @TempDir Path directory)
            throws Exception {
        Path input = directory.resolve("an input");
        try (var file = new RandomAccessFile(input.toFile(), "rw")) {
            file.setLength(mebibytes << 20);
        }

        assertThat(withCompiler("", "produce", "a", "--input", format, "--file", input.toString()))
                .containsPattern("TieredStopAtLevel += " + level + " ");
    }

    private static String withCompiler(String wish, String... arguments) throws IOException {
        ProcessBuilder builder = launcher(arguments);
        builder.environment().put("THALWEG_JAVA_OPTS", ONLY_FLAGS);
        builder.environment().put("THALWEG_COMPILER", wish);
        return new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    /**
     * The collector that docs/operations/install.md shows, and what operators give a server: none of it is a command's.
     */
    @Test
    void shouldRunCommandsWithTheOptionsOfAServer() throws Exception {
        String options = "-XX:-UseG1GC -XX:+UseZGC -XX:+UseParallelGC -Xms300m -Dcom.sun.management.jmxremote.port=1"
                + " -agentlib:no-such-agent -Xlog:gc*:file=/nonexistent/gc.log";

        assertThat(run(options, "--version")).startsWith("thalweg ");
        assertThat(run(options, "bench", "--help")).startsWith("Usage: thalweg bench");
    }

    @Test
    void shouldSizeTheYoungGenerationOfALargeInitialHeapUnlessTheUserDoes() throws Exception {
        assertThat(run("-Xms256m " + ONLY_FLAGS, "server", "--help"))
                .containsPattern("G1NewSizePercent +=\\s+20 ")
                .containsPattern(" SurvivorRatio +=\\s+2 ");
        assertThat(run("-Xms256m -XX:G1MaxNewSizePercent=10 " + ONLY_FLAGS, "server", "--help"))
                .containsPattern("G1MaxNewSizePercent +=\\s+10 ")
                .containsPattern(" SurvivorRatio +=\\s+8 ");
    }

    @Test
    void shouldLetTheUserChooseTheCollectorOfAServer() throws Exception {
        assertThat(run("-XX:+UseSerialGC " + ONLY_FLAGS, "server", "--help"))
                .containsPattern("UseSerialGC +=\\s+true ")
                .containsPattern("UseG1GC +=\\s+false ");
    }

    @Test
    void shouldGiveCommandsTheOptionsThatTheyCanShare() throws Exception {
        assertThat(run("-XX:+UseZGC -Xmx123m " + ONLY_FLAGS, "--version"))
                .containsPattern("MaxHeapSize +=\\s+" + (124L << 20) + " ");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "bench --help",
                "-b 127.0.0.1:1 --timeout 5s bench --help",
                "--output=json -b127.0.0.1:1 bench produce --help",
                "-b server bench --help"
            })
    void shouldGiveALoadGeneratorItsOptionsWhereverTheOthersStand(String arguments) throws Exception {
        assertThat(run("-XX:+PrintFlagsFinal", arguments.split(" "))).containsPattern("UseParallelGC +=\\s+true ");
    }

    @Test
    void shouldNotLetAServerTakeTheOptionsOfCommandsForASetting() throws Exception {
        // given: both kinds of options are set for a whole shell
        ProcessBuilder builder = launcher("server", "--set", "no.such.key=1");
        builder.environment().put("THALWEG_COMMAND_JAVA_OPTS", "-Xmx100m");

        // when
        Process process = builder.start();

        // then: it refuses the key only
        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("no.such.key")
                .doesNotContain("THALWEG_COMMAND_JAVA_OPTS");
        assertThat(process.waitFor()).isEqualTo(2);
    }

    @Test
    void shouldNameTheRequiredJavaInsteadOfStartingAnOlderOne() throws Exception {
        Files.writeString(folder.resolve("release"), "JAVA_VERSION=\"21.0.4\"\n");
        Path java = Files.createFile(
                Files.createDirectory(folder.resolve("bin")).resolve("java"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        ProcessBuilder builder = launcher("--version").redirectErrorStream(true);
        builder.environment().put("THALWEG_JAVA_HOME", folder.toString());

        Process process = builder.start();

        assertThat(process.inputReader().readLine())
                .isEqualTo("thalweg: Java 25 or newer is required, but " + java + " is Java 21");
        assertThat(process.waitFor()).isOne();
    }

    @Test
    void shouldGiveBrokersCompactObjectHeaders() throws Exception {
        assertThat(run(ONLY_FLAGS, "server")).containsPattern("UseCompactObjectHeaders += true ");
    }

    @Test
    void shouldAllowFinalFieldMutationOnAJavaThatRestrictsIt() throws Exception {
        Files.writeString(folder.resolve("release"), "JAVA_VERSION=\"26\"\n");
        Path java = Files.createFile(
                Files.createDirectory(folder.resolve("bin")).resolve("java"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Files.writeString(java, "#!/bin/sh\necho \"$@\"\n");
        ProcessBuilder builder = launcher("server");
        builder.environment().put("THALWEG_JAVA_HOME", folder.toString());

        assertThat(builder.start().inputReader().readLine()).contains(" --enable-final-field-mutation=ALL-UNNAMED ");
    }

    /**
     * The JVM would take the numbers of closed streams for its own files, and a command would read those. Java is a
     * shim here, as version managers have: nothing beside it tells its version.
     */
    @Test
    void shouldGiveTheJvmNoFileInPlaceOfAClosedStream() throws Exception {
        assumeTrue(Files.isDirectory(Path.of("/proc/self/fd")), "the system tells the files of a process");
        Path java = Files.createFile(
                folder.resolve("java"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Path seen = folder.resolve("seen");
        Files.writeString(java, """
                #!/bin/bash
                if [ "$1" = -version ]; then
                  echo 'Picked up JAVA_TOOL_OPTIONS: -Dname="7"' >&2
                  echo 'openjdk version "25.0.3" 2026-04-21' >&2
                  exit
                fi
                for i in 0 1 2; do readlink /proc/$$/fd/$i >&3; done 3> %s
                """.formatted(seen));
        String closed = "exec \"$0\" --version <&- >&- 2>&-";
        ProcessBuilder builder = new ProcessBuilder(
                "bash", "-c", closed, HOME.resolve("deploy/bin/thalweg").toString());
        builder.environment().keySet().removeAll(List.of("JAVA_HOME", "THALWEG_JAVA_HOME"));
        builder.environment().merge("PATH", folder.toString(), (path, first) -> first + File.pathSeparator + path);

        assertThat(builder.start().waitFor()).isZero();

        assertThat(Files.readAllLines(seen)).hasSize(3).containsOnly("/dev/null");
    }

    @Test
    void shouldSayThatTheClassArchiveIsOptionalWhenItCannotBeMade() throws Exception {
        ProcessBuilder builder = launcher("archive-classes");
        builder.environment().put("JAVA_TOOL_OPTIONS", "-Djava.io.tmpdir=" + folder.resolve("missing"));

        Process process = builder.start();

        assertThat(process.getInputStream())
                .asString(StandardCharsets.UTF_8)
                .contains("the trial run", "everything works without the class archive")
                .doesNotContain("\tat ");
        assertThat(process.waitFor()).isOne();
    }

    @Test
    void shouldFollowLinksToItselfWithAReadlinkThatHasNoOptions() throws Exception {
        Path readlink = Files.writeString(folder.resolve("readlink"), """
                #!/usr/bin/env bash
                [ $# = 1 ] && PATH=${PATH#*:} exec readlink "$1"
                """);
        Files.setPosixFilePermissions(readlink, PosixFilePermissions.fromString("rwx------"));
        Files.createSymbolicLink(folder.resolve("absolute link"), HOME.resolve("deploy/bin/thalweg"));
        Path link = Files.createSymbolicLink(folder.resolve("relative link"), Path.of("absolute link"));
        ProcessBuilder builder =
                launcher().command(link.toString(), "--version").directory(folder.toFile());
        builder.environment().merge("PATH", folder.toString(), (path, first) -> first + File.pathSeparator + path);

        Process process = builder.start();

        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(out).isZero();
    }

    @Test
    void shouldReadAPlanFromAPipe() throws Exception {
        Process process = launcher("partition", "reassign", "--file", "-").start();

        try (var input = process.outputWriter(StandardCharsets.UTF_8)) {
            input.write("{}");
        }

        assertThat(process.getInputStream()).asString(StandardCharsets.UTF_8).contains("has no \"moves\" array");
    }

    @Test
    void shouldReadADeclarationFromAPipe() throws Exception {
        Process process = launcher("apply", "--file", "-").start();

        try (var input = process.outputWriter(StandardCharsets.UTF_8)) {
            input.write("mistyped: []");
        }

        assertThat(process.getInputStream()).asString(StandardCharsets.UTF_8).contains("mistyped");
    }

    private static ProcessBuilder launcher(String... arguments) {
        List<String> command =
                new ArrayList<>(List.of(HOME.resolve("deploy/bin/thalweg").toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("THALWEG_PROFILE", "none");
        return builder;
    }

    /**
     * Standard output and error of the launcher, with options more for the JVM; commands of the test's folder come
     * first.
     */
    private String run(String javaOptions, String... arguments) throws Exception {
        ProcessBuilder builder = launcher(arguments);
        builder.environment().put("THALWEG_JAVA_OPTS", javaOptions);
        builder.environment().merge("PATH", folder.toString(), (path, first) -> first + File.pathSeparator + path);
        Process process = builder.start();
        String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(out).isZero();
        return out;
    }
}
