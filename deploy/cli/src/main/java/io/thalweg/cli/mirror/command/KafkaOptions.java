package io.thalweg.cli.mirror.command;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.thalweg.cli.copy.TargetOptions;
import io.thalweg.cli.mirror.kafka.KafkaCluster;
import io.thalweg.cli.mirror.kafka.RegistryConnection;
import io.thalweg.client.api.producer.Compression;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a mirror whose source is Kafka. */
final class KafkaOptions {

    @Option(
            names = "--from-kafka",
            paramLabel = "HOST:PORT[,…]",
            description = "instead of --from: the bootstrap servers of a Kafka cluster, whose offsets are kept")
    private @Nullable String bootstrap;

    @Option(
            names = "--kafka-config",
            paramLabel = "FILE",
            description = "a Kafka client properties file, for TLS and SASL")
    private @Nullable Path propertiesFile;

    @Option(
            names = "--compression",
            paramLabel = "CODEC",
            description = "codec for records from Kafka, unless the topic sets compression.type:"
                    + " none, gzip (default), snappy, lz4 or zstd")
    private @Nullable Compression compression;

    @Option(
            names = "--from-registry",
            paramLabel = "URL",
            description = "the schema registry of the Kafka cluster, whose schema ids are kept")
    private @Nullable String registryUrl;

    @Option(
            names = "--registry-config",
            paramLabel = "FILE",
            description = "a properties file with the registry's login and TLS settings")
    private @Nullable Path registryFile;

    @Option(
            names = "--without-rules",
            description = "copy schemas that have rules, such as field encryption, without those rules")
    private boolean withoutRules;

    @Option(
            names = "--follow-deletions",
            description = "copy a lowered retention or a new cleanup policy, and delete what Kafka deletes, even if"
                    + " that empties the copy")
    private boolean followDeletions;

    boolean followsDeletions() {
        return followDeletions;
    }

    boolean isSource() {
        return bootstrap != null;
    }

    /** Rejects options that would have no effect with another source. */
    void requireUnused() {
        if (propertiesFile != null || compression != null) {
            throw new IllegalArgumentException("--kafka-config and --compression require --from-kafka");
        }
        checkWithoutRules();
        if (registryUrl != null || registryFile != null) {
            throw new IllegalArgumentException(
                    "--from-registry and --registry-config require --from-kafka; --from copies the cluster's own registry");
        }
    }

    private void checkWithoutRules() {
        if (withoutRules && registryUrl == null) {
            throw new IllegalArgumentException("--without-rules requires --from-registry");
        }
    }

    boolean withoutRules() {
        return withoutRules;
    }

    /** Returns null if no registry is to be copied. */
    @Nullable
    RegistryConnection registry(TargetOptions target, @Nullable Duration timeout) {
        checkWithoutRules();
        if (registryUrl == null) {
            if (registryFile != null) {
                throw new IllegalArgumentException("--registry-config requires --from-registry");
            }
            return null;
        }
        if (!target.withSchemas()) {
            throw new IllegalArgumentException("specify only one of --from-registry and --without-schemas");
        }
        return new RegistryConnection(registryUrl, registryFile, timeout);
    }

    /** The default is gzip because it is the only codec that every Kafka client can read. */
    Compression compression() {
        return requireNonNullElse(compression, Compression.GZIP);
    }

    /** @param timeout null for the defaults */
    KafkaCluster connect(@Nullable Duration timeout) {
        return KafkaCluster.connect(requireNonNull(bootstrap), propertiesFile, timeout);
    }
}
