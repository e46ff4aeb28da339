package io.thalweg.cli;

import static io.thalweg.architecture.ImportTable.REST;

import io.thalweg.architecture.ArchitectureRules;
import io.thalweg.architecture.ImportTable;

final class ArchitectureTest implements ArchitectureRules {

    /** A restore reads the catalog and the segments of a lost cluster with the brokers' own code. */
    private static final String[] BACKUP = {
        REST,
        "copy",
        "io.thalweg.client",
        "io.thalweg.client.api..",
        "io.thalweg.broker.app",
        "io.thalweg.broker.bucket",
        "io.thalweg.broker.config",
        "io.thalweg.broker.record",
        "io.thalweg.broker.rpc.access",
        "io.thalweg.broker.rpc.cluster",
        "io.thalweg.broker.tier",
        "io.thalweg.metadata.codec",
        "io.thalweg.metadata.image..",
        "io.thalweg.metadata.model..",
        "io.thalweg.objectstore",
        "io.thalweg.proto.."
    };

    private static final String[] MIRROR = {
        REST,
        "copy",
        "io.thalweg.client",
        "io.thalweg.client.api..",
        "io.thalweg.broker.net.http",
        "io.thalweg.broker.record",
        "io.thalweg.broker.share",
        "io.thalweg.metadata.model",
        "io.thalweg.metadata.model.access",
        "io.thalweg.proto..",
        "io.thalweg.stream.deadline"
    };

    @Override
    public ImportTable imports() {
        return ImportTable.of("io.thalweg.cli")
                // The packages of the terminal's module, which have the same root.
                .row(REST)
                .row(
                        "copy",
                        REST,
                        "io.thalweg.client",
                        "io.thalweg.client.api..",
                        "io.thalweg.broker.record",
                        "io.thalweg.broker.share",
                        "io.thalweg.metadata.model",
                        "io.thalweg.objectstore",
                        "io.thalweg.proto..")
                .row("backup", BACKUP)
                .row("mirror", MIRROR);
    }
}
