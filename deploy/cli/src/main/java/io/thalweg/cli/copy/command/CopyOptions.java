package io.thalweg.cli.copy.command;

import io.thalweg.cli.copy.TargetOptions;
import java.util.HashMap;
import java.util.Map;
import picocli.CommandLine.Option;

/** The options that make a copy differ from its source. */
public final class CopyOptions {

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "replication factor of new topics (default: same as the source)")
    private int replicas;

    @Option(names = "--config", paramLabel = "KEY=VALUE", description = "override a setting in all copied topics")
    private Map<String, String> config = new HashMap<>();

    @Option(names = "--without-groups", description = "do not copy consumer group offsets and queues")
    private boolean withoutGroups;

    @Option(names = "--without-schemas", description = "do not copy the schema registry")
    private boolean withoutSchemas;

    @Option(
            names = "--allow-open-target",
            description = "copy from a secured source although the target does not enforce ACLs")
    private boolean allowOpenTarget;

    public TargetOptions target() {
        return new TargetOptions(replicas, config, !withoutGroups, !withoutSchemas, allowOpenTarget);
    }
}
