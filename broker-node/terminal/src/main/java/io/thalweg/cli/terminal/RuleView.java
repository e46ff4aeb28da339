package io.thalweg.cli.terminal;

import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.AclEntry;
import io.thalweg.client.api.access.rule.PatternType;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.access.rule.ResourceType;
import io.thalweg.client.api.access.rule.RoleRule;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Rules as the commands print them. */
public final class RuleView {
    public static final String ROLES_ONLY_ALLOW =
            "a role cannot have deny ACLs, because a user has no roles with another credential;"
                    + " deny the user or '*' instead";

    private RuleView() {}

    /** The user or the role of an ACL: {@code shop}, {@code role sso:payments}. */
    public static String grantee(AclEntry acl) {
        return acl instanceof RoleRule rule ? "role " + rule.role() : ((AccessRule) acl).user();
    }

    /** As {@code acl test} takes it: {@code topic:orders}, {@code cluster}. */
    public static String name(Resource resource) {
        return Words.of(resource.type()) + (resource.type() == ResourceType.CLUSTER ? "" : ":" + resource.name());
    }

    /** Describes an ACL in one line: {@code shop allow read topic:orders}. */
    public static String line(AclEntry rule) {
        return grantee(rule) + " " + withoutUser(rule);
    }

    /** Like {@link #line}, but without the user. */
    public static String withoutUser(AclEntry rule) {
        return Words.of(rule.permission()) + " " + Words.of(rule.operation()) + " " + name(rule.resource())
                + (rule.resource().pattern() == PatternType.PREFIXED ? " (prefix)" : "");
    }

    /** Describes a stored rule that can match no name. */
    public static String withoutEffect(AclEntry rule) {
        return "the ACL `" + Words.of(rule.permission()) + " " + grantee(rule) + " " + Words.of(rule.operation()) + " "
                + name(rule.resource()) + "` has no effect: "
                + rule.resource().whyUnmatchable().orElseThrow();
    }

    public static List<Object> json(List<AclEntry> rules) {
        return rules.stream().map(RuleView::json).toList();
    }

    public static Object json(AclEntry rule) {
        Map<String, @Nullable Object> members = Json.object(
                "user",
                rule instanceof AccessRule ofUser ? ofUser.user() : null,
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
        if (rule instanceof RoleRule ofRole) {
            members.put("role", ofRole.role());
        }
        return members;
    }

    public static String table(List<AclEntry> rules) {
        Table table = Table.of(
                rules.stream().anyMatch(RoleRule.class::isInstance) ? "USER OR ROLE" : "USER",
                "PERMISSION",
                "OPERATION",
                "RESOURCE",
                "PATTERN");
        for (AclEntry rule : rules) {
            table.row(
                    grantee(rule),
                    Words.of(rule.permission()),
                    Words.of(rule.operation()),
                    name(rule.resource()),
                    Words.of(rule.resource().pattern()));
        }
        return table.text();
    }

    /** The rules that were, or would be, added or removed. */
    public static String change(List<AclEntry> rules, String verb, boolean dryRun) {
        return table(rules) + rules.size() + (rules.size() == 1 ? " ACL " : " ACLs ") + (dryRun ? "would be " : "")
                + verb + "\n";
    }
}
