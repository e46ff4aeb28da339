package io.thalweg.cli.acl;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.option.UserConverter;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.access.AccessAdmin;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.Permission;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg acl allow|deny}. */
@Command
final class AclAdd implements Callable<Integer> {
    private final Terminal terminal;
    private final Permission permission;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "USER", converter = UserConverter.class, description = "a user name, or '*' for all users")
    private String user = "";

    @Mixin
    private final RuleOptions options = new RuleOptions();

    @Option(names = "--dry-run", description = "show the ACLs without changing anything")
    private boolean dryRun;

    AclAdd(Terminal terminal, Permission permission) {
        this.terminal = terminal;
        this.permission = permission;
    }

    @Override
    public Integer call() {
        List<AccessRule> rules = options.rules(user, permission);
        options.refuseWildcards();
        options.rejectUnmatchable();
        options.listWarnings().forEach(terminal::note);
        if (looksLikeSeveralUsers()) {
            terminal.note("'" + user + "' is one user name, not a list or a pattern; run the command for each user");
        }
        try (var client = cluster.connect("acl-" + Words.of(permission))) {
            List<AccessRule> added = dryRun
                    ? missing(client.access(), rules)
                    : cluster.await(client.access().addRules(rules));
            output.print(
                    terminal,
                    () -> Json.object("applied", !dryRun, "rules", RuleView.json(added)),
                    () -> added.isEmpty()
                            ? "all of these ACLs already exist\n"
                            : RuleView.change(added, "added", dryRun));
        }
        if (permission == Permission.ALLOW && options.lacksGroup()) {
            terminal.note("to read as a member of a consumer group, the user also needs --group");
        }
        return 0;
    }

    /** Such a name is valid. A distinguished name, such as {@code CN=shop,O=example}, usually has commas. */
    private boolean looksLikeSeveralUsers() {
        return (user.contains(",") && !user.contains("=")) || (user.contains("*") && !user.equals(AccessRule.ANY_USER));
    }

    private List<AccessRule> missing(AccessAdmin access, List<AccessRule> rules) {
        Set<AccessRule> there = Set.copyOf(cluster.await(access.listRules(user)));
        return rules.stream().filter(rule -> !there.contains(rule)).toList();
    }
}
