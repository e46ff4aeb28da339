package io.thalweg.system.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.net.FreePorts;
import io.thalweg.client.ThalwegClient;
import io.thalweg.system.chaos.cluster.BrokerSet;
import io.thalweg.system.chaos.cluster.Patience;
import io.thalweg.system.chaos.network.NetworkKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A source, a standby, and the manual's commands between them. All are processes. */
final class Sites implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofMinutes(3);

    private static final Path HOME = Path.of("../../..").toAbsolutePath().normalize();
    private static final Path PAGE = HOME.resolve("docs/operations/disaster-recovery.md");

    final BrokerSet source;
    final BrokerSet standby;

    private final Path directory;
    private final List<Process> processes = new ArrayList<>();

    Sites(Path directory, int sourceBrokers) {
        this.directory = directory;
        source = BrokerSet.of(HOME, directory.resolve("source"), "6s", sourceBrokers, NetworkKind.LOOPBACK);
        standby = BrokerSet.of(HOME, directory.resolve("standby"), "6s", 1, NetworkKind.LOOPBACK);
    }

    void start() {
        source.heal();
        standby.heal();
        await("the start of the brokers", () -> source.areReady() && standby.areReady());
    }

    static ThalwegClient connect(String bootstrap) {
        return ThalwegClient.builder()
                .bootstrap(bootstrap)
                .connectTimeout(PATIENCE)
                .connect();
    }

    /** Starts the mirror, waits for its first cut, and returns the address of its metrics. */
    URI mirror(String sourceAddress) throws IOException {
        List<String> command = documented("thalweg mirror ");
        run(List.of("profile", "create", command.get(command.indexOf("--from") + 1), "-b", sourceAddress));
        run(List.of("profile", "create", command.get(command.indexOf("--to") + 1), "-b", standby.bootstrap()));
        int option = command.indexOf("--metrics-address");
        if (option >= 0) {
            command.subList(option, option + 2).clear();
        }
        String metrics = "127.0.0.1:" + FreePorts.find(1).get(0);
        Collections.addAll(command, "--metrics-address", metrics, "--replicas", "1");
        Process mirror = thalweg(command);
        await("the first cut", () -> !mirror.isAlive() || output("mirror").contains("the first cut is complete"));
        assertThat(mirror.isAlive()).as(output("mirror")).isTrue();
        return URI.create("http://" + metrics + "/metrics");
    }

    /** Returns the command's output. */
    String promote() throws IOException {
        return run(documented("thalweg cluster promote "));
    }

    /** The arguments of the page's first such command. */
    private static List<String> documented(String prefix) throws IOException {
        String line = Files.readString(PAGE)
                .lines()
                .map(String::strip)
                .filter(each -> each.startsWith(prefix))
                .findFirst()
                .orElseThrow();
        return Stream.of(line.split(" +", -1)).skip(1).collect(Collectors.toCollection(ArrayList::new));
    }

    private String run(List<String> arguments) throws IOException {
        Process process = thalweg(arguments);
        await("the end of " + arguments, () -> !process.isAlive());
        String output = output(arguments.get(0));
        assertThat(process.exitValue()).as(output).isZero();
        return output;
    }

    private Process thalweg(List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(arguments);
        command.add(0, HOME.resolve("deploy/bin/thalweg").toString());
        return launch(arguments.get(0), command);
    }

    Process launch(String name, List<String> command) throws IOException {
        var builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(name + ".log").toFile());
        builder.environment()
                .put("THALWEG_PROFILE_DIR", directory.resolve("profiles").toString());
        Process process = builder.start();
        processes.add(process);
        return process;
    }

    private String output(String name) {
        try {
            return Files.readString(directory.resolve(name + ".log"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void await(String what, BooleanSupplier condition) {
        Patience.await(what + "; logs are in " + directory, PATIENCE, condition);
    }

    @Override
    public void close() {
        try (source;
                standby) {
            processes.forEach(process -> process.destroyForcibly().onExit().join());
        }
    }
}
