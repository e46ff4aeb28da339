package io.thalweg.broker.config;

import io.thalweg.metadata.model.TopicDefaults;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All settings of one broker, validated. Immutable.
 *
 * @param node who it is
 * @param listeners where it listens
 * @param quorum who holds the metadata
 * @param repair how the cluster reacts to a sick or dead broker
 * @param bulkBytesPerSecond bound on what is sent to replicas that catch up; {@link #NO_BOUND} for none
 * @param compactionBytesPerSecond bound on what the cleaner reads and appends; {@link #NO_BOUND} for none
 * @param shutdownTimeout bound on a graceful stop
 * @param shutdownAwaitsPeers whether a graceful stop waits while this broker stands in for a faulty one
 * @param monitoring what its metrics and its log show
 * @param security how it is secured
 * @param console the web console
 * @param topicDefaults the settings of new topics for which the cluster stores no default
 * @param shown all of them as text
 */
public record ServerSettings(
        NodeSettings node,
        ListenersSettings listeners,
        QuorumSettings quorum,
        RepairSettings repair,
        long bulkBytesPerSecond,
        long compactionBytesPerSecond,
        Duration shutdownTimeout,
        boolean shutdownAwaitsPeers,
        MonitoringSettings monitoring,
        SecuritySettings security,
        ConsoleSettings console,
        TopicDefaults topicDefaults,
        List<ShownSetting> shown) {
    /** No bound on a rate. */
    public static final long NO_BOUND = 0;

    /** True when others can reach the broker, it is not secured, and the operator has not said that this is meant. */
    public boolean isExposed() {
        return !security.allowsOtherHosts() && !listeners.beyondLoopback().isEmpty();
    }

    /** Whether clients need a credential even if the cluster does not enforce ACLs. */
    public boolean alwaysNeedsCredential() {
        return !listeners.isLoopbackOnly() && !security.insecure();
    }

    /**
     * Reads the settings.
     *
     * @param file properties file, null for none
     * @param environment the process environment; only names that begin with {@code THALWEG_} matter
     * @param assignments {@code key=value} flags, which win over all
     * @throws SettingsException when a key is unknown, or a value missing or not allowed
     */
    public static ServerSettings load(@Nullable Path file, Map<String, String> environment, List<String> assignments)
            throws SettingsException {
        return load(file, environment, assignments, warning -> {});
    }

    /**
     * As above.
     *
     * @param warnings takes what is allowed and probably not meant, a few sentences each
     */
    public static ServerSettings load(
            @Nullable Path file, Map<String, String> environment, List<String> assignments, Consumer<String> warnings)
            throws SettingsException {
        return new SettingsReader(SettingsSources.collect(file, environment, assignments, warnings), warnings)
                .read(environment);
    }

    /**
     * Returns what a file and {@code key=value} flags set, under the current names of the keys, without defaults.
     *
     * @throws SettingsException when the file cannot be read, or a key is unknown
     */
    public static Map<String, String> writtenIn(@Nullable Path file, List<String> assignments)
            throws SettingsException {
        Map<String, String> written = new TreeMap<>();
        SettingsSources.collect(file, Map.of(), assignments, warning -> {})
                .forEach((key, value) -> written.put(key, value.text()));
        return written;
    }

    /** Reads the settings from keys and values alone, as an embedding test does. */
    public static ServerSettings of(Map<String, String> values) throws SettingsException {
        List<String> assignments = values.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .toList();
        return load(null, Map.of(), assignments);
    }

    /** The hosts at which clients reach this broker and receive {@code tls.certificate}. */
    public List<String> clientHosts() {
        Stream<ListenerSettings> kafka = listeners.forKafkaClients().stream()
                .filter(KafkaListenerSettings::usesBrokerCertificate)
                .map(KafkaListenerSettings::address);
        return Stream.concat(listeners.forGrpcClients().stream(), kafka)
                .map(listener -> listener.advertised().host())
                .toList();
    }

    /** The hosts at which other brokers reach this broker. */
    public List<String> peerHosts() {
        List<String> hosts =
                new ArrayList<>(List.of(listeners().peer().advertised().host()));
        quorum().voter(node().broker()).ifPresent(voter -> hosts.add(voter.host()));
        return hosts;
    }
}
