package io.thalweg.cli.acl;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.option.UserConverter;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.IneffectiveEntries;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.RuleView;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.access.AccessDecision;
import io.thalweg.client.api.access.AccessMode;
import io.thalweg.client.api.access.RoleDecision;
import io.thalweg.client.api.access.rule.AclEntry;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.Resource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** {@code thalweg acl test}. */
@Command(
        name = "test",
        description = "Test whether `enforce` allows an operation, and show the"
                + " deciding ACL. Exits with 0 if allowed, 4 if denied.")
final class AclDecision implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    /** One list, because picocli cannot omit the first of several parameters. */
    @Parameters(
            arity = "1..*",
            paramLabel = "[USER] OPERATION RESOURCE",
            hideParamSyntax = true,
            description = {
                "USER: the user name; optional with --role",
                "OPERATION: such as read, write or describe",
                "RESOURCE: topic:NAME, group:NAME, transactional-id:NAME or cluster"
            })
    private List<String> arguments = new ArrayList<>();

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            converter = RoleConverter.class,
            description = "a role in the user's token; repeatable")
    private List<String> roles = new ArrayList<>();

    AclDecision(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        int count = arguments.size();
        if (count != 3 && (count != 2 || roles.isEmpty())) {
            throw new IllegalArgumentException("specify USER, OPERATION and RESOURCE; with --role, USER is optional");
        }
        String user = count == 3 ? argument(0, "USER", new UserConverter()::convert) : "";
        Operation operation = argument(count - 2, "OPERATION", new OperationConverter()::convert);
        Resource resource = argument(count - 1, "RESOURCE", new ResourceConverter()::convert);
        try (var client = cluster.connect("acl-test")) {
            RoleDecision tested = cluster.await(client.access().testWithRoles(user, roles, operation, resource));
            AccessDecision decision = tested.decision();
            AclEntry rule = tested.acl();
            output.print(
                    terminal,
                    () -> Json.object(
                            "allowed",
                            decision.allowed(),
                            "decidedBy",
                            Words.of(decision.decidedBy()),
                            "rule",
                            rule == null ? null : RuleView.json(rule),
                            "mode",
                            Words.of(decision.mode())),
                    () -> verdict(user, decision) + "\n" + (rule == null ? "" : RuleView.table(List.of(rule))));
            if (rule != null) {
                new IneffectiveEntries(client.access()).report(List.of(rule), List.of(), terminal::note);
            }
            if (!decision.allowed() && decision.mode() != AccessMode.ENFORCE) {
                terminal.note("the access mode is " + Words.of(decision.mode())
                        + ", so the cluster allows the request anyway");
            }
            return (decision.allowed() ? ExitCode.OK : ExitCode.REFUSED).number();
        }
    }

    private <T> T argument(int index, String label, Function<String, T> converter) {
        try {
            return converter.apply(arguments.get(index));
        } catch (TypeConversionException e) {
            throw new IllegalArgumentException("invalid " + label + ": " + e.getMessage(), e);
        }
    }

    private static String verdict(String user, AccessDecision decision) {
        String why = switch (decision.decidedBy()) {
            case RULE -> " by this ACL:";
            case NO_RULE -> ": no ACL allows it";
            case SUPER_USER -> ": " + user + " is a super user";
            case DISABLED_USER -> ": " + user + " is disabled";
        };
        return (decision.allowed() ? "allowed" : "refused") + why;
    }
}
