package io.thalweg.cli;

import static io.thalweg.architecture.ImportTable.REST;

import io.thalweg.architecture.ArchitectureRules;
import io.thalweg.architecture.ImportTable;

final class ArchitectureTest implements ArchitectureRules {

    /** The commands of backups. The code that reads them is in a module of its own. */
    private static final String[] BACKUP = {
        REST, "io.thalweg.client", "io.thalweg.client.api..", "io.thalweg.metadata.model", "io.thalweg.objectstore"
    };

    /** A login asks for the identity provider before it has a credential. */
    private static final String[] PROFILE = {
        REST, "io.thalweg.client", "io.thalweg.client.api..", "io.thalweg.client.internal.rpc", "io.thalweg.proto.."
    };

    /** It validates a file with the brokers' own rules, and compares passwords with their verifiers. */
    private static final String[] APPLY = {
        REST,
        "io.thalweg.client",
        "io.thalweg.client.api..",
        "io.thalweg.broker.config",
        "io.thalweg.broker.share",
        "io.thalweg.codec.hash",
        "io.thalweg.metadata.model..",
        "io.thalweg.proto.."
    };

    @Override
    public ImportTable imports() {
        return ImportTable.of("io.thalweg.cli")
                .row(
                        REST,
                        "io.thalweg.client",
                        "io.thalweg.client.api..",
                        "io.thalweg.broker.app",
                        "io.thalweg.broker.config",
                        "io.thalweg.broker.net",
                        "io.thalweg.broker.net.certificate",
                        "io.thalweg.broker.net.http",
                        "io.thalweg.broker.quarantine",
                        "io.thalweg.broker.record",
                        "io.thalweg.broker.share",
                        "io.thalweg.metadata.model",
                        "io.thalweg.metadata.model.access",
                        "io.thalweg.objectstore",
                        "io.thalweg.stream.deadline",
                        "io.thalweg.stream.tls",
                        "io.thalweg.proto..")
                .row("apply", APPLY)
                .row("backup", BACKUP)
                .row("profile", PROFILE)
                .row(
                        ImportTable.ROOT,
                        REST,
                        "backup",
                        "apply",
                        "profile",
                        "io.thalweg.client",
                        "io.thalweg.client.api..",
                        "io.thalweg.broker.app",
                        "io.thalweg.broker.config",
                        "io.thalweg.broker.net")
                // A row that no other names: a broker finds the console as a service.
                .row("console");
    }
}
