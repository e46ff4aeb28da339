package io.thalweg.cli.mirror.command;

import io.thalweg.broker.config.HostPort;
import io.thalweg.cli.mirror.standby.AccessRules;
import io.thalweg.cli.mirror.standby.MirrorMetrics;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of a mirror that keeps a standby. */
final class StandbyOptions {
    @Option(
            names = "--metrics-address",
            paramLabel = "HOST:PORT",
            description = "serve /metrics for Prometheus at this address, without TLS")
    private @Nullable String metricsAddress;

    @Option(
            names = "--follow-access",
            description = "keep users, tokens, ACLs and quotas like the source's, and delete the target's others;"
                    + " from Kafka, ACLs only")
    private boolean followAccess;

    @Option(
            names = "--keep-user",
            paramLabel = "NAME",
            description = "a user of the target that --follow-access leaves unchanged; repeatable")
    private Set<String> keptUsers = new HashSet<>();

    @Option(
            names = "--replace-access",
            description = "let --follow-access start although the target's access is unrelated to the source's")
    private boolean replaceAccess;

    /** Checks the options, and opens the port for metrics if one is requested. */
    MirrorMetrics metrics(boolean untilEnd) {
        if (!keptUsers.isEmpty() && !followAccess) {
            throw new IllegalArgumentException("--keep-user requires --follow-access");
        }
        if (replaceAccess && !followAccess) {
            throw new IllegalArgumentException("--replace-access requires --follow-access");
        }
        if (keptUsers.contains("*") || keptUsers.contains("")) {
            throw new IllegalArgumentException("--keep-user takes the name of one user");
        }
        var metrics = new MirrorMetrics(System::currentTimeMillis);
        if (metricsAddress == null) {
            return metrics;
        }
        if (untilEnd) {
            throw new IllegalArgumentException("specify only one of --metrics-address and --until-end");
        }
        HostPort address = HostPort.parse(metricsAddress);
        if (address == null || address.port() == 0) {
            throw new IllegalArgumentException("--metrics-address must be HOST:PORT, such as 127.0.0.1:7490");
        }
        try {
            metrics.serve(
                    address.isWildcard()
                            ? new InetSocketAddress(address.port())
                            : new InetSocketAddress(address.host(), address.port()));
        } catch (IOException e) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "INVALID_CONFIG",
                    "cannot serve metrics at " + address + ": " + e.getMessage(),
                    "give --metrics-address an address of this machine with a free port");
        }
        return metrics;
    }

    /** @param copies whether to copy the access once, if it is not followed */
    AccessRules access(boolean copies) {
        return new AccessRules(copies && !followAccess, followAccess, keptUsers, replaceAccess);
    }
}
