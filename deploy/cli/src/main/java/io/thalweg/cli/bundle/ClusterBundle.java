package io.thalweg.cli.bundle;

import io.thalweg.cli.bundle.ClusterPlan.Broker;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Terminal;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg cluster bundle}. */
@Command(
        name = "bundle",
        description = "Write a bundle with a new certificate for a host of the cluster, or with --add for a new host.")
final class ClusterBundle implements Callable<Integer> {
    private static final int MAX_ID = 999_999_999;

    private final Terminal terminal;

    @Mixin
    private final BundleOptions options = new BundleOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "HOST", converter = HostNameConverter.class, description = "DNS name or IP address")
    private String host = "";

    @Option(names = "--add", description = "the host is new to the cluster")
    private boolean add;

    @Option(
            names = "--id",
            paramLabel = "N",
            description = "with --add: the broker id (default: one more than the highest id in the directory)")
    private @Nullable Integer id;

    @Option(names = "--rack", paramLabel = "RACK", description = "with --add: the rack or availability zone")
    private String rack = "";

    ClusterBundle(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        ClusterDirectory directory = options.directory();
        ClusterPlan plan = directory.plan();
        Broker broker = add ? added(directory.brokers()) : existing(directory.brokers());
        directory.writeBundle(plan, broker, options.lifetime(), options.altNames());
        output.print(
                terminal,
                () -> options.json(broker),
                () -> options.table(List.of(broker))
                        + "\nCopy the bundle to its host, and run there: sudo thalweg cluster install BUNDLE "
                        + (add ? "--start\n" : "--renew\n"));
        return 0;
    }

    private Broker existing(List<Broker> known) {
        if (id != null || !rack.isEmpty()) {
            throw new IllegalArgumentException("--id and --rack require --add");
        }
        if (!options.kafkaAddresses(0, 1).isEmpty()) {
            throw new IllegalArgumentException("--kafka-listener requires --add; for an installed broker, use"
                    + " --alt-name and add the listener to its server.properties");
        }
        return known.stream()
                .filter(broker -> broker.host().equals(host))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(host + " is not among the hosts "
                        + known.stream().map(Broker::host).toList() + "; use --add for a new host"));
    }

    private Broker added(List<Broker> known) {
        int newId = Objects.requireNonNullElse(
                id, known.stream().mapToInt(Broker::id).max().orElse(0) + 1);
        if (newId < 1 || newId > MAX_ID) {
            throw new IllegalArgumentException("the broker id must be between 1 and " + MAX_ID);
        }
        for (Broker other : known) {
            if (other.id() == newId || other.host().equals(host)) {
                throw new IllegalArgumentException(other.host() + " is already broker " + other.id());
            }
        }
        ClusterPlan.requireDistinctAndReachable(
                Stream.concat(known.stream().map(Broker::host), Stream.of(host)).toList());
        if (rack.isBlank() && known.stream().anyMatch(other -> !other.rack().isEmpty())) {
            throw new IllegalArgumentException("the other brokers have racks; specify this host's rack with --rack");
        }
        Broker broker = new Broker(newId, host, rack.strip(), options.kafkaAddresses(0, 1));
        for (Broker other : known) {
            for (String listener : other.kafkaAddresses().keySet()) {
                if (!broker.kafkaAddresses().containsKey(listener)) {
                    throw new IllegalArgumentException(other.host() + " has listener." + listener
                            + "; specify this host's address with --kafka-listener "
                            + listener.substring(listener.indexOf('.') + 1) + "=HOST:PORT");
                }
            }
        }
        ClusterPlan.requireDistinctKafkaAddresses(
                Stream.concat(known.stream(), Stream.of(broker)).toList());
        return broker;
    }
}
