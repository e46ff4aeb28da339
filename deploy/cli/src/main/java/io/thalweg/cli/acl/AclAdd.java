package io.thalweg.cli.acl;

import io.thalweg.cli.grantee.SsoPrefix;
import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.RuleView;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.access.AccessAdmin;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.AclEntry;
import io.thalweg.client.api.access.rule.Permission;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code thalweg acl allow|deny}. */
@Command
final class AclAdd implements Callable<Integer> {
    private final Terminal terminal;
    private final Permission permission;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Mixin
    private final GranteeOptions grantee = new GranteeOptions();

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
        grantee.check(permission);
        List<AclEntry> rules = options.rules(grantee, permission);
        options.refuseWildcards();
        options.rejectUnmatchable();
        options.listWarnings().forEach(terminal::note);
        if (looksLikeSeveral(grantee.name())) {
            terminal.note("'" + grantee.name() + "' is one " + grantee.kind()
                    + " name, not a list or a pattern; run the command for each " + grantee.kind());
        }
        try (var client = cluster.connect("acl-" + Words.of(permission))) {
            SsoPrefix prefix = SsoPrefix.of(client);
            if (rules.stream().anyMatch(prefix::isMissing)) {
                terminal.note(SsoPrefix.warning(grantee.name()));
            }
            if (rules.stream().anyMatch(AccessRule.class::isInstance)) {
                prefix.claimWarning(grantee.name()).ifPresent(terminal::note);
            }
            List<AclEntry> added = dryRun
                    ? missing(client.access(), rules)
                    : cluster.await(client.access().addAcls(rules));
            output.print(
                    terminal,
                    () -> Json.object("applied", !dryRun, "rules", RuleView.json(added)),
                    () -> added.isEmpty()
                            ? "all of these ACLs already exist\n"
                            : RuleView.change(added, "added", dryRun));
        }
        if (permission == Permission.ALLOW && options.lacksGroup()) {
            terminal.note("to read as a member of a consumer group, the " + grantee.kind() + " also needs --group");
        }
        return 0;
    }

    /** Such a name is valid. A distinguished name, such as {@code CN=shop,O=example}, usually has commas. */
    private static boolean looksLikeSeveral(String name) {
        return (name.contains(",") && !name.contains("=")) || (name.contains("*") && !name.equals(AccessRule.ANY_USER));
    }

    private List<AclEntry> missing(AccessAdmin access, List<AclEntry> rules) {
        Set<AclEntry> there = Set.copyOf(cluster.await(grantee.existing(access)));
        return rules.stream().filter(rule -> !there.contains(rule)).toList();
    }
}
