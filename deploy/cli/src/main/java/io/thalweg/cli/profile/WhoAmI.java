package io.thalweg.cli.profile;

import io.thalweg.cli.connection.Connection;
import io.thalweg.cli.connection.ProfileFile;
import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.access.CallerDescription;
import io.thalweg.client.api.access.Identity;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code thalweg whoami}. */
@Command(name = "whoami", description = "Show the authenticated user.")
final class WhoAmI implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    WhoAmI(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("whoami")) {
            CallerDescription caller = cluster.await(client.access().describeCaller());
            Identity me = caller.identity();
            Connection connection = cluster.connection();
            ProfileFile source = connection.source();
            String profile = source == null ? null : source.name();
            boolean anonymous = me.user().isEmpty();
            output.print(
                    terminal,
                    () -> Json.object(
                            "user",
                            anonymous ? null : me.user(),
                            "credential",
                            Words.of(me.credential()),
                            "superUser",
                            me.superUser(),
                            "expires",
                            Words.time(me.expires()),
                            "mode",
                            Words.of(me.mode()),
                            "profile",
                            profile,
                            "bootstrap",
                            connection.bootstrap(),
                            "roles",
                            caller.roles(),
                            "rolesNote",
                            caller.rolesNote().isEmpty() ? null : caller.rolesNote()),
                    () -> Table.of("USER", "CREDENTIAL", "SUPER USER", "EXPIRES", "MODE", "PROFILE")
                                    .row(
                                            anonymous ? "(anonymous)" : me.user(),
                                            Words.of(me.credential()),
                                            Words.yesOrNo(me.superUser()),
                                            Words.expiry(me.expires()),
                                            Words.of(me.mode()),
                                            profile == null ? "" : profile)
                                    .text()
                            + roles(caller));
            if (!caller.rolesNote().isEmpty()) {
                terminal.note(Words.printable(caller.rolesNote()));
            }
            if (anonymous && connection.profile().credentials().isPresent()) {
                terminal.note(
                        "the cluster does not accept this credential; in `enforce` mode, requests would be denied");
            }
        }
        return 0;
    }

    private static String roles(CallerDescription caller) {
        if (caller.roles().isEmpty()
                && caller.rolesNote().isEmpty()
                && !caller.identity().user().startsWith("sso:")) {
            return "";
        }
        Table table = Table.of("ROLES");
        caller.roles().forEach(table::row);
        if (caller.roles().isEmpty()) {
            table.row("(none)");
        }
        return "\n" + table.text();
    }
}
