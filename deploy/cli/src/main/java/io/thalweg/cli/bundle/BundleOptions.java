package io.thalweg.cli.bundle;

import io.thalweg.broker.config.HostPort;
import io.thalweg.broker.config.KafkaListenerKeys;
import io.thalweg.cli.bundle.ClusterPlan.Broker;
import io.thalweg.cli.cert.HostConverter;
import io.thalweg.cli.option.LifetimeConverter;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Option;

/** The options and the output that {@code cluster init} and {@code cluster bundle} share. */
final class BundleOptions {
    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "directory of the CA, the admin secret and the bundles (default: cluster)")
    private Path directory = Path.of("cluster");

    @Option(
            names = "--expires",
            paramLabel = "TIME",
            converter = LifetimeConverter.class,
            description = "validity period of the broker certificates (default: 365d)")
    private Duration lifetime = Duration.ofDays(365);

    @Option(
            names = "--alt-name",
            paramLabel = "HOST",
            split = ",",
            converter = HostConverter.class,
            description = "another DNS name or IP address for the certificate, which later bundles keep; repeatable")
    private List<String> altNames = new ArrayList<>();

    @Option(
            names = "--kafka-listener",
            paramLabel = "NAME=ADDRESSES",
            description = "an additional Kafka listener, with the HOST:PORT that each broker advertises, separated by"
                    + " commas; repeatable")
    private List<String> kafkaListeners = new ArrayList<>();

    /** The addresses that the broker at an index advertises, by listener, if the command has that many brokers. */
    Map<String, HostPort> kafkaAddresses(int index, int brokers) {
        Map<String, HostPort> addresses = new TreeMap<>();
        for (String option : kafkaListeners) {
            String[] parts = option.split("=", 2);
            String listener = "kafka." + parts[0];
            if (parts.length < 2 || KafkaListenerKeys.listenerOf(BrokerSettings.advertisedKey(listener)) == null) {
                throw new IllegalArgumentException("--kafka-listener " + option + " must begin with a name of lowercase"
                        + " letters and digits, as in external=k1.example.com:9094");
            }
            String[] listed = parts[1].split(",", -1);
            HostPort address = listed.length == brokers ? HostPort.parse(listed[index].strip()) : null;
            if (address == null || address.port() == 0 || address.isWildcard()) {
                throw new IllegalArgumentException("--kafka-listener " + option
                        + " must list one reachable HOST:PORT for each host, " + brokers + " in total");
            }
            if (addresses.put(listener, address) != null) {
                throw new IllegalArgumentException("--kafka-listener names " + parts[0] + " twice");
            }
        }
        return addresses;
    }

    List<String> altNames() {
        return altNames;
    }

    ClusterDirectory directory() {
        return new ClusterDirectory(directory);
    }

    Duration lifetime() {
        return lifetime;
    }

    Object json(Broker broker) {
        return Json.object(
                "broker", broker.id(),
                "host", broker.host(),
                "rack", broker.rack(),
                "bundle", directory().bundle(broker).toString());
    }

    String table(List<Broker> brokers) {
        Table table = Table.of("BROKER", "HOST", "RACK", "BUNDLE");
        for (Broker broker : brokers) {
            table.row(
                    broker.id(),
                    broker.host(),
                    broker.rack().isEmpty() ? null : broker.rack(),
                    directory().bundle(broker).toString());
        }
        return table.text();
    }
}
