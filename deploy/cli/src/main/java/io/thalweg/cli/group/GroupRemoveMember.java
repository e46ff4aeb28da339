package io.thalweg.cli.group;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.admin.Admin;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code thalweg group remove-member}. */
@Command(name = "remove-member", description = "Remove a stalled member, and reassign its partitions immediately.")
final class GroupRemoveMember implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(index = "0", paramLabel = "GROUP", description = "the group")
    private String group = "";

    @Parameters(index = "1", paramLabel = "MEMBER", description = "the member id or the static id")
    private String member = "";

    GroupRemoveMember(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("group-remove-member")) {
            Admin admin = client.admin();
            if (!QueueNames.await(cluster, admin, "describe", group, admin.removeGroupMember(group, member))) {
                throw new CommandFailure(
                        ExitCode.NOT_FOUND,
                        ErrorReason.UNKNOWN_MEMBER.name(),
                        "group " + group + " has no member with the member id or static id " + member,
                        "list the members with `thalweg group describe " + Words.quoted(group) + "`",
                        Map.of("group", group, "member", member));
            }
            output.print(
                    terminal,
                    () -> Json.object("group", group, "member", member, "removed", true),
                    () -> "member " + member + " removed from group " + group + "\n");
        }
        return 0;
    }
}
