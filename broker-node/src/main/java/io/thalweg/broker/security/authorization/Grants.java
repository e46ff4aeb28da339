package io.thalweg.broker.security.authorization;

import io.thalweg.metadata.model.TopicNames;
import io.thalweg.metadata.model.access.AccessRule;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.metadata.model.access.PatternType;
import io.thalweg.metadata.model.access.Permission;
import io.thalweg.metadata.model.access.ResourceType;
import java.util.ArrayList;
import java.util.List;

/**
 * The permissions of one user under the ACLs at one access index, regardless of the access mode. A deny ACL takes
 * precedence, and an operation without an allow ACL is denied. If several ACLs give the same result, the deciding one
 * is the user's own rather than one for all users, and then the one with the most specific resource. Immutable.
 */
public final class Grants {
    static final Grants ANONYMOUS = new Grants(Decision.NO_RULE, List.of());
    static final Grants SUPER_USER = new Grants(Decision.SUPER_USER, List.of());
    static final Grants DISABLED_USER = new Grants(Decision.DISABLED_USER, List.of());

    private final Decision withoutRule;
    private final List<RuleIndex> rules;

    private Grants(Decision withoutRule, List<RuleIndex> rules) {
        this.withoutRule = withoutRule;
        this.rules = rules;
    }

    static Grants of(RuleIndex own, RuleIndex ofEveryone) {
        return new Grants(Decision.NO_RULE, List.of(own, ofEveryone));
    }

    public boolean isSuperUser() {
        return withoutRule.allowed();
    }

    public boolean allows(Right right) {
        return decide(right.operation(), right.type(), right.name()).allowed();
    }

    /** Decides on the name alone; that of the cluster does not matter. */
    public Decision decide(Operation operation, ResourceType type, String name) {
        if (type == ResourceType.TOPIC && TopicNames.isMirrorState(name)) {
            // These topics hold records of any topic, and the fence, so no topic ACL applies to them.
            return decide(
                    Operation.ALTER,
                    ResourceType.CLUSTER,
                    Right.cluster(Operation.ALTER).name());
        }
        List<AccessRule> matching = new ArrayList<>();
        rules.forEach(index -> index.collect(name, matching));
        matching.removeIf(rule -> rule.resourceType() != type);
        for (AccessRule rule : matching) {
            if (rule.permission() == Permission.DENY && names(rule, operation)) {
                return Decision.by(rule);
            }
        }
        for (AccessRule rule : matching) {
            if (rule.permission() == Permission.ALLOW
                    && (names(rule, operation) || implies(rule.operation(), operation))
                    && reaches(rule, operation, name)) {
                return Decision.by(rule);
            }
        }
        return withoutRule;
    }

    private static boolean names(AccessRule rule, Operation wanted) {
        return rule.operation() == wanted || rule.operation() == Operation.ALL;
    }

    private static boolean implies(Operation allowed, Operation wanted) {
        return switch (allowed) {
            case READ, WRITE, DELETE, ALTER -> wanted == Operation.DESCRIBE;
            case ALTER_CONFIGS -> wanted == Operation.DESCRIBE_CONFIGS;
            case ALL, CREATE, DESCRIBE, DESCRIBE_CONFIGS, IDEMPOTENT_WRITE -> false;
        };
    }

    /** An internal topic holds the members and offsets of every group: "all topics" must not hand those out. */
    private static boolean reaches(AccessRule rule, Operation wanted, String name) {
        boolean internal = rule.resourceType() == ResourceType.TOPIC && TopicNames.isReserved(name);
        return !internal
                || wanted == Operation.DESCRIBE
                || (rule.patternType() == PatternType.LITERAL
                        && rule.resourceName().equals(name));
    }
}
