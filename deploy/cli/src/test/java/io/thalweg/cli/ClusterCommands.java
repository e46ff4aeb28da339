package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Commands for the cluster of a test, run in this process. */
abstract class ClusterCommands {
    static final Path HOME = Path.of("../..").toAbsolutePath().normalize();

    abstract String bootstrap();

    CommandRun run(String... args) {
        return CommandRun.of(concat(args, "--bootstrap", bootstrap(), "--output", "json"));
    }

    static String[] concat(String first, String... rest) {
        return Stream.concat(Stream.of(first), Stream.of(rest)).toArray(String[]::new);
    }

    static String[] concat(String[] first, String... rest) {
        return Stream.concat(Stream.of(first), Stream.of(rest)).toArray(String[]::new);
    }

    void create(String topic) {
        CommandRun created = run("topic", "create", topic, "--partitions", "3");
        assertThat(created.exitCode()).as(created.err()).isZero();
    }

    static List<String> numbered(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(i -> "k" + i % 7 + "\tvalue " + i)
                .toList();
    }

    void produce(String topic, List<String> lines) {
        CommandRun produced = CommandRun.withInput(
                String.join("\n", lines), "produce", topic, "--key-separator", "\\t", "--bootstrap", bootstrap());
        assertThat(produced.exitCode()).as(produced.err()).isZero();
    }

    List<String> consume(String topic, String... options) {
        String[] command = {"consume", topic, "--until-end", "--format", "%k\\t%v%n", "--bootstrap", bootstrap()};
        CommandRun consumed = CommandRun.of(concat(command, options));
        assertThat(consumed.exitCode()).as(consumed.err()).isZero();
        return consumed.lines();
    }

    static void assertRefused(CommandRun run, int exitCode, String reason) {
        assertThat(run.exitCode()).as(run.err()).isEqualTo(exitCode);
        assertThat(run.err()).contains("\"reason\":\"" + reason + "\"", "\"remedy\":\"");
    }
}
