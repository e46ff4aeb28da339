package io.thalweg.system.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.net.FreePorts;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.security.Credentials;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A source, a standby, and the manual's commands between them. All are processes. */
final class Sites implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofMinutes(3);

    private static final Path HOME = Path.of("../../..").toAbsolutePath().normalize();
    private static final Path PAGE = HOME.resolve("docs/operations/backup.md");

    final BrokerSet source;
    final BrokerSet standby;

    private final Path directory;
    private final List<Process> processes = new ArrayList<>();
    private final Map<String, String> variables = new HashMap<>();
    private String secret = "";

    Sites(Path directory, int sourceBrokers) {
        this(directory, sourceBrokers, 1);
    }

    Sites(Path directory, int sourceBrokers, int standbyBrokers) {
        this.directory = directory;
        source = BrokerSet.of(HOME, directory.resolve("source"), "6s", sourceBrokers, NetworkKind.LOOPBACK);
        standby = BrokerSet.of(HOME, directory.resolve("standby"), "6s", standbyBrokers, NetworkKind.LOOPBACK);
    }

    /** Sets a variable of all brokers and commands, before they start. */
    void setVariable(String name, String value) {
        variables.put(name, value);
        setBrokerVariable(name, value);
    }

    void setBrokerVariable(String name, String value) {
        Stream.concat(source.all().stream(), standby.all().stream()).forEach(broker -> broker.setVariable(name, value));
    }

    /** Gives both clusters an admin secret, before they start. */
    void secure() throws IOException {
        Path file = Files.createTempFile(directory, "admin", ".secret");
        secret = UUID.randomUUID().toString();
        Files.writeString(file, secret);
        setBrokerVariable("THALWEG_ADMIN_SECRET_FILE", file.toString());
        variables.put("THALWEG_TOKEN_FILE", file.toString());
    }

    /** Empty if the clusters are open. */
    String secret() {
        return secret;
    }

    void start() {
        source.heal();
        standby.heal();
        await("the start of the brokers", () -> source.areReady() && standby.areReady());
    }

    static ThalwegClient connect(String bootstrap) {
        return connect(bootstrap, "");
    }

    static ThalwegClient connect(String bootstrap, String secret) {
        var builder = ThalwegClient.builder().bootstrap(bootstrap).connectTimeout(PATIENCE);
        return (secret.isEmpty()
                        ? builder
                        : builder.credentials(Credentials.token(secret)).requestTimeout(PATIENCE))
                .connect();
    }

    ThalwegClient connect(BrokerSet cluster) {
        return connect(cluster.bootstrap(), secret);
    }

    /** Runs the page's first such command against a cluster, and returns its output. */
    String runDocumented(String prefix, BrokerSet cluster) throws IOException {
        List<String> command = documented(prefix);
        Collections.addAll(command, "-b", cluster.bootstrap(), "--timeout=2m");
        return run(command);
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
    static List<String> documented(String prefix) throws IOException {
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
        builder.environment().putAll(variables);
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
