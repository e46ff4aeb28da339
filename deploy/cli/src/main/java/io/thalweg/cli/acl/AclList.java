package io.thalweg.cli.acl;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.option.UserConverter;
import io.thalweg.cli.terminal.IneffectiveEntries;
import io.thalweg.cli.terminal.RuleView;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.access.AccessAdmin;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.AclEntry;
import io.thalweg.client.api.access.rule.Permission;
import io.thalweg.metadata.model.access.UserNames;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg acl list}. */
@Command(name = "list", description = "List ACLs, sorted by user or role, and resource.")
final class AclList implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(
            paramLabel = "USER",
            arity = "0..1",
            converter = UserConverter.class,
            description = "list only the ACLs that apply to this user, including those for '*'")
    private @Nullable String user;

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            converter = RoleConverter.class,
            description = "list the ACLs that apply with this role, including those for '*'; repeatable")
    private List<String> roles = new ArrayList<>();

    AclList(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("acl-list")) {
            AccessAdmin access = client.access();
            List<AclEntry> rules = new ArrayList<>();
            if (user == null && roles.isEmpty()) {
                rules.addAll(cluster.await(access.listAcls()));
            } else {
                rules.addAll(cluster.await(access.listRules(AccessRule.ANY_USER)));
            }
            if (user != null && !user.equals(AccessRule.ANY_USER)) {
                rules.addAll(rulesOf(access, user));
            }
            if (!roles.isEmpty()) {
                rules.addAll(cluster.await(GranteeOptions.ofRoles(access, roles)));
            }
            output.print(terminal, () -> RuleView.json(rules), () -> RuleView.table(rules));
            rules.stream()
                    .filter(rule -> rule.resource().whyUnmatchable().isPresent())
                    .forEach(rule -> terminal.note(RuleView.withoutEffect(rule)));
            new IneffectiveEntries(access).report(rules, List.of(), terminal::note);
        }
        return 0;
    }

    /** The deny ACLs of an email address apply to all of its names. */
    private List<AccessRule> rulesOf(AccessAdmin access, String name) {
        if (!UserNames.isEmailAddress(name)) {
            return cluster.await(access.listRules(name));
        }
        return cluster.await(access.listRules()).stream()
                .filter(rule -> rule.permission() == Permission.DENY
                        ? UserNames.isSamePerson(name, rule.user())
                        : rule.user().equals(name))
                .toList();
    }
}
