package io.thalweg.cli.acl;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.option.UserConverter;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.access.AccessDecision;
import io.thalweg.client.api.access.AccessMode;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.Resource;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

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

    @Parameters(index = "0", paramLabel = "USER", converter = UserConverter.class, description = "the user name")
    private String user = "";

    @Parameters(
            index = "1",
            paramLabel = "OPERATION",
            converter = OperationConverter.class,
            description = "the operation, such as read, write or describe")
    private Operation operation = Operation.READ;

    @Parameters(
            index = "2",
            paramLabel = "RESOURCE",
            converter = ResourceConverter.class,
            description = "topic:NAME, group:NAME, transactional-id:NAME or cluster")
    private Resource resource = Resource.cluster();

    AclDecision(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("acl-test")) {
            AccessDecision decision = cluster.await(client.access().test(user, operation, resource));
            AccessRule rule = decision.rule();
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
                    () -> verdict(decision) + "\n" + (rule == null ? "" : RuleView.table(List.of(rule))));
            if (!decision.allowed() && decision.mode() != AccessMode.ENFORCE) {
                terminal.note("the access mode is " + Words.of(decision.mode())
                        + ", so the cluster allows the request anyway");
            }
            return (decision.allowed() ? ExitCode.OK : ExitCode.REFUSED).number();
        }
    }

    private String verdict(AccessDecision decision) {
        String why = switch (decision.decidedBy()) {
            case RULE -> " by this ACL:";
            case NO_RULE -> ": no ACL allows it";
            case SUPER_USER -> ": " + user + " is a super user";
            case DISABLED_USER -> ": " + user + " is disabled";
        };
        return (decision.allowed() ? "allowed" : "refused") + why;
    }
}
