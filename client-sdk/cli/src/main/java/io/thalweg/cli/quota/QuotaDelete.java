package io.thalweg.cli.quota;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.option.UserConverter;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.access.Quota;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code thalweg quota delete}. */
@Command(name = "delete", description = "Remove the quota of a user.")
final class QuotaDelete implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(
            paramLabel = "USER",
            converter = UserConverter.class,
            description = "a user name, or '*' for the default quota")
    private String user = "";

    QuotaDelete(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("quota-delete")) {
            if (!cluster.await(client.access().setQuota(Quota.of(user)))) {
                throw new CommandFailure(
                        ExitCode.NOT_FOUND,
                        "QUOTA_NOT_FOUND",
                        user + " has no quota",
                        "run `thalweg quota list` to see the quotas");
            }
        }
        output.print(
                terminal, () -> Json.object("user", user, "deleted", true), () -> "quota of " + user + " deleted\n");
        return 0;
    }
}
