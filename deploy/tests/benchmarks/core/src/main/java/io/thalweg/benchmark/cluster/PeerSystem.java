package io.thalweg.benchmark.cluster;

import io.thalweg.benchmark.driver.Durability;
import io.thalweg.benchmark.load.Programs;
import io.thalweg.benchmark.load.Workload;
import io.thalweg.benchmark.load.Workload.Kind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A Kafka client that is a process of its own, on the Kafka port of Thalweg's brokers.
 *
 * @param client its name for {@link Programs}
 * @param versionCommand prints its version, and fails if it is not installed
 * @param remedy how to install it
 */
public record PeerSystem(String title, String client, ThalwegSystem brokers, List<String> versionCommand, String remedy)
        implements SystemUnderTest {
    private static final Pattern VERSION = Pattern.compile("Version ([0-9][0-9.]*)");

    public static PeerSystem kcat(ThalwegSystem brokers) {
        return new PeerSystem("kcat", Programs.KCAT, brokers, List.of("kcat", "-V"), "install it from Debian");
    }

    public static PeerSystem kafkaJs(ThalwegSystem brokers, Path home) {
        return library("KafkaJS", "kafkajs", "kafkajs", brokers, home);
    }

    public static PeerSystem confluent(ThalwegSystem brokers, Path home) {
        return library("Confluent's client", "confluent", "@confluentinc/kafka-javascript", brokers, home);
    }

    private static PeerSystem library(String title, String client, String name, ThalwegSystem brokers, Path home) {
        Path directory = home.resolve(Variant.NODE_LOAD);
        String script = "require(process.argv[1]); 'Version ' + require(process.argv[1] + '/package.json').version";
        List<String> command = List.of("node", "-p", script, directory + "/node_modules/" + name);
        return new PeerSystem(title, client, brokers, command, "run npm ci in " + directory);
    }

    @Override
    public List<String> notes() {
        String details = client.equals(Programs.KCAT)
                ? " It has no JSON input, and sends the same values as plain lines in that scenario."
                : "";
        return List.of(
                title + " " + version() + " uses the Kafka port of Thalweg's brokers, with idempotence." + details);
    }

    private String version() {
        String problem = title + " is not installed; " + remedy;
        try {
            Process process = new ProcessBuilder(versionCommand).start();
            Matcher version =
                    VERSION.matcher(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
            if (version.find()) {
                return version.group(1);
            }
        } catch (IOException e) {
            throw new IllegalArgumentException(problem, e);
        }
        throw new IllegalArgumentException(problem);
    }

    @Override
    public Durability ownDurability() {
        return brokers.ownDurability();
    }

    @Override
    public boolean can(Workload workload) {
        Kind kind = workload.kind();
        return client.equals(Programs.KCAT) ? kind.isRecordCommand() : kind.isNode() && kind != Kind.NODE_WORK;
    }

    @Override
    public Programs programs(Site site, String otherBootstrap) {
        Programs own = brokers.programs(site, otherBootstrap);
        return new Programs(client, own.build(), own.script(), otherBootstrap);
    }

    @Override
    public List<String> load(Site site) {
        return brokers.load(site);
    }
}
