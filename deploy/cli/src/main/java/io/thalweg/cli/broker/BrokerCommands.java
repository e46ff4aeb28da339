package io.thalweg.cli.broker;

import io.thalweg.cli.mirror.command.ClusterPromote;
import io.thalweg.cli.option.CommandGroup;
import io.thalweg.cli.partition.ClusterRebalance;
import io.thalweg.cli.terminal.Terminal;
import picocli.CommandLine;

/** Assembles {@code thalweg broker} and {@code thalweg cluster}. */
public final class BrokerCommands {
    private BrokerCommands() {}

    public static CommandLine assembleBroker(Terminal terminal) {
        return CommandGroup.of(
                "broker",
                "List, describe, drain and decommission brokers.",
                new BrokerList(terminal),
                new BrokerDescribe(terminal),
                new BrokerSafeToStop(terminal),
                new BrokerDrain(terminal),
                new BrokerDemote(terminal),
                new BrokerDecommission(terminal));
    }

    private static CommandLine voters(Terminal terminal) {
        return new CommandLine(new ClusterVoters(terminal))
                .addSubcommand(new VoterAdd(terminal))
                .addSubcommand(new VoterRemove(terminal))
                .addSubcommand(new VoterReplace(terminal));
    }

    private static CommandLine tiering(Terminal terminal) {
        return CommandGroup.of(
                "tiering",
                "Keep older records in object storage.",
                new TieringEnable(terminal),
                new TieringMove(terminal),
                new TieringStatus(terminal));
    }

    public static CommandLine assembleCluster(Terminal terminal) {
        return CommandGroup.of(
                "cluster",
                "Manage the cluster: setup, status, health, rebalancing, voters, tiering and features.",
                new ClusterStatus(terminal),
                new HealthCheck(terminal),
                new ClusterRebalance(terminal),
                voters(terminal),
                tiering(terminal),
                new ClusterFeatures(terminal),
                new ClusterPromote(terminal));
    }
}
