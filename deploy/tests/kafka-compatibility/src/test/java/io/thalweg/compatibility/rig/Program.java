package io.thalweg.compatibility.rig;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** A command line that is not started yet. What it prints goes into files, which a failed run keeps. */
public final class Program {
    private static final AtomicInteger STARTED = new AtomicInteger();

    private final String name;
    private final List<String> words = new ArrayList<>();
    private String input = "";

    private Program(String name, List<String> words) {
        this.name = name;
        this.words.addAll(words);
    }

    public static Program of(String command, Object... arguments) {
        return new Program(Path.of(command).getFileName().toString(), List.of(command)).with(arguments);
    }

    /** A Java program that lives for seconds. It logs warnings, to standard error. */
    public static Program java(String classPath, String mainClass, String... jvmOptions) {
        List<String> words = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx512m",
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                "-Dorg.slf4j.simpleLogger.showDateTime=true"));
        words.addAll(List.of(jvmOptions));
        words.addAll(List.of("-cp", classPath, mainClass));
        return new Program(mainClass.substring(mainClass.lastIndexOf('.') + 1), words);
    }

    /** Whether this is installed and ends well. */
    public boolean works() {
        try (Running running = start()) {
            return running.awaitEnd() == 0;
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    /** Adds arguments, one word each. */
    public Program with(Object... arguments) {
        Stream.of(arguments).map(Object::toString).forEach(words::add);
        return this;
    }

    /** Adds arguments as they are typed: divided by spaces. */
    public Program line(String arguments) {
        Stream.of(arguments.split(" ")).filter(word -> !word.isEmpty()).forEach(words::add);
        return this;
    }

    /** What it reads from standard input. */
    public Program reading(List<String> lines) {
        input = String.join("\n", lines) + "\n";
        return this;
    }

    public Running start() {
        String stem = STARTED.incrementAndGet() + "-" + name;
        Path out = Scratch.path(stem + ".out");
        Path err = Scratch.path(stem + ".err");
        try {
            Process process = new ProcessBuilder(words)
                    .redirectInput(Scratch.write(stem + ".in", input).toFile())
                    .redirectOutput(out.toFile())
                    .redirectError(err.toFile())
                    .start();
            return new Running(String.join(" ", words), process, out, err);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs it to its end, which must be a good one; returns its standard output. */
    public String run() {
        try (Running running = start()) {
            return running.awaitSuccess();
        }
    }

    /** Runs it to its end, which must be a failure; returns all that it printed. */
    public String fail() {
        try (Running running = start()) {
            assertThat(running.awaitEnd()).as("exit code of %s", running).isNotZero();
            return running.out() + running.err();
        }
    }
}
