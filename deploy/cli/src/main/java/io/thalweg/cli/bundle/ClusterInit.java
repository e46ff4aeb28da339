package io.thalweg.cli.bundle;

import io.thalweg.cli.bundle.ClusterPlan.Broker;
import io.thalweg.cli.connection.Invocation;
import io.thalweg.cli.connection.ProfileFile;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.FileFailure;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.security.Profile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code thalweg cluster init}. */
@Command(
        name = "init",
        description = "Create the files of a new secured cluster: a CA, a bundle for each host, and an admin profile."
                + " Does not contact the hosts.")
final class ClusterInit implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final BundleOptions options = new BundleOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Spec
    private @Nullable CommandSpec command;

    @Parameters(
            paramLabel = "HOST",
            arity = "1..*",
            split = ",",
            converter = HostNameConverter.class,
            description = "the DNS name or IP address at which clients and brokers reach each host")
    private List<String> hosts = new ArrayList<>();

    @Option(
            names = "--racks",
            paramLabel = "RACK",
            split = ",",
            description = "the rack or availability zone of each host, in the same order")
    private List<String> racks = new ArrayList<>();

    @Option(names = "--kafka", description = "serve Kafka clients on port 9092")
    private boolean kafka;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "a setting for all brokers; repeatable")
    private List<String> assignments = new ArrayList<>();

    @Option(names = "--save-as", paramLabel = "NAME", description = "name of the admin profile (default: admin)")
    private String profileName = "admin";

    ClusterInit(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        Map<String, String> chosen = new TreeMap<>(BrokerSettings.read(null, assignments));
        if (kafka) {
            chosen.putIfAbsent(BrokerSettings.KAFKA_BIND, "0.0.0.0:9092");
        }
        UUID clusterId = UUID.randomUUID();
        ClusterPlan plan = ClusterPlan.of(clusterId, hosts, chosen);
        List<Broker> brokers = brokers();
        ClusterPlan.requireDistinctKafkaAddresses(brokers);
        ProfileFile profile = Invocation.of(command).profiles().named(profileName);
        ClusterDirectory directory = options.directory();
        directory.requireAbsent();
        FileFailure.requireAbsent(profile.path(), "choose another profile name with --save-as");

        directory.create(plan, brokers, options.lifetime(), options.altNames());
        try {
            profile.write(Profile.read(directory.profile()));
        } catch (RuntimeException e) {
            terminal.note("the bundles are in " + directory.path() + "; connect with --profile " + directory.profile());
            throw e;
        }

        int voters = ClusterPlan.voterCount(hosts.size());
        if (voters == 1) {
            terminal.note("the cluster stops while " + hosts.get(0) + " is down; use three hosts to survive a failure");
        }
        output.print(
                terminal,
                () -> Json.object(
                        "clusterId",
                        clusterId.toString(),
                        "profile",
                        profileName,
                        "voters",
                        voters,
                        "brokers",
                        brokers.stream().map(options::json).toList()),
                () -> "cluster " + clusterId + "\n" + options.table(brokers) + nextSteps(directory));
        return 0;
    }

    private List<Broker> brokers() {
        if (!racks.isEmpty() && (racks.size() != hosts.size() || racks.stream().anyMatch(String::isBlank))) {
            throw new IllegalArgumentException("--racks must list one rack for each of the " + hosts.size() + " hosts");
        }
        return IntStream.range(0, hosts.size())
                .mapToObj(i -> new Broker(
                        i + 1,
                        hosts.get(i),
                        racks.isEmpty() ? "" : racks.get(i).strip(),
                        options.kafkaAddresses(i, hosts.size())))
                .toList();
    }

    private String nextSteps(ClusterDirectory directory) {
        return "\nCopy each bundle to its host, and run there: sudo thalweg cluster install BUNDLE --start\n"
                + "Then run here: thalweg cluster health --profile " + profileName + "\n"
                + "Back up the directory " + directory.path()
                + " and keep it private: it contains the CA key and the admin secret.\n";
    }
}
