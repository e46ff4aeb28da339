package io.thalweg.cli.acl;

import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.PatternType;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.access.rule.ResourceType;
import java.util.List;

/** Rules as the commands print them. */
public final class RuleView {
    private RuleView() {}

    /** As {@code acl test} takes it: {@code topic:orders}, {@code cluster}. */
    public static String name(Resource resource) {
        return Words.of(resource.type()) + (resource.type() == ResourceType.CLUSTER ? "" : ":" + resource.name());
    }

    /** Describes an ACL in one line: {@code shop allow read topic:orders}. */
    public static String line(AccessRule rule) {
        return rule.user() + " " + withoutUser(rule);
    }

    /** Like {@link #line}, but without the user. */
    public static String withoutUser(AccessRule rule) {
        return Words.of(rule.permission()) + " " + Words.of(rule.operation()) + " " + name(rule.resource())
                + (rule.resource().pattern() == PatternType.PREFIXED ? " (prefix)" : "");
    }

    /** Describes a stored rule that can match no name. */
    public static String withoutEffect(AccessRule rule) {
        return "the ACL `" + Words.of(rule.permission()) + " " + rule.user() + " " + Words.of(rule.operation()) + " "
                + name(rule.resource()) + "` has no effect: "
                + rule.resource().whyUnmatchable().orElseThrow();
    }

    static List<Object> json(List<AccessRule> rules) {
        return rules.stream().map(RuleView::json).toList();
    }

    static Object json(AccessRule rule) {
        return Json.object(
                "user",
                rule.user(),
                "permission",
                Words.of(rule.permission()),
                "operation",
                Words.of(rule.operation()),
                "resourceType",
                Words.of(rule.resource().type()),
                "name",
                rule.resource().name(),
                "pattern",
                Words.of(rule.resource().pattern()));
    }

    static String table(List<AccessRule> rules) {
        Table table = Table.of("USER", "PERMISSION", "OPERATION", "RESOURCE", "PATTERN");
        for (AccessRule rule : rules) {
            table.row(
                    rule.user(),
                    Words.of(rule.permission()),
                    Words.of(rule.operation()),
                    name(rule.resource()),
                    Words.of(rule.resource().pattern()));
        }
        return table.text();
    }

    /** The rules that were, or would be, added or removed. */
    static String change(List<AccessRule> rules, String verb, boolean dryRun) {
        return table(rules) + rules.size() + (rules.size() == 1 ? " ACL " : " ACLs ") + (dryRun ? "would be " : "")
                + verb + "\n";
    }
}
