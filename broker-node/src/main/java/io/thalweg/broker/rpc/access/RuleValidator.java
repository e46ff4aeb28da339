package io.thalweg.broker.rpc.access;

import io.thalweg.broker.group.GroupText;
import io.thalweg.metadata.codec.access.AccessReader;
import io.thalweg.metadata.model.TopicNames;
import io.thalweg.metadata.model.access.AccessRule;
import io.thalweg.metadata.model.access.PatternType;
import io.thalweg.proto.v1.ChangeRulesRequest;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Rejects a new ACL that can match no valid resource name: a deny ACL of that kind would look like protection and deny
 * nothing. Pure.
 *
 * <p>The check runs before the ACL is proposed, not in {@link AccessRule} or when the command is applied. Earlier
 * releases stored such ACLs, and every broker must still load them, replay them alike, list them and remove them.
 */
public final class RuleValidator {
    private static final Pattern TOPIC = Pattern.compile("[A-Za-z0-9._-]{1," + TopicNames.MAX_LENGTH + "}");

    private RuleValidator() {}

    /**
     * Reads the ACLs of a request that adds them.
     *
     * @throws IllegalArgumentException with the reason, if one is malformed or can match no valid name
     */
    public static List<AccessRule> readNew(ChangeRulesRequest request) {
        return AccessReader.rules(request).stream()
                .map(RuleValidator::requireMatchable)
                .toList();
    }

    /**
     * Returns the ACL if it can match a valid name.
     *
     * @throws IllegalArgumentException with the reason, otherwise
     */
    public static AccessRule requireMatchable(AccessRule rule) {
        String name = rule.resourceName();
        if (!name.equals(AccessRule.ANY)) {
            switch (rule.resourceType()) {
                case TOPIC -> requireTopic(name, rule.patternType());
                case GROUP -> GroupText.require("the ACL can match no group: a group name", name);
                case TRANSACTIONAL_ID, CLUSTER -> {}
            }
        }
        return rule;
    }

    private static void requireTopic(String name, PatternType pattern) {
        if (!TOPIC.matcher(name).matches()) {
            throw new IllegalArgumentException("'" + name + "' can match no topic: a topic name has 1 to "
                    + TopicNames.MAX_LENGTH + " letters, digits, '.', '_' and '-'."
                    + " Use one ACL for each topic, a prefix, or '*' alone for all topics");
        }
        if (pattern == PatternType.LITERAL && (name.equals(".") || name.equals(".."))) {
            throw new IllegalArgumentException(
                    "'" + name + "' can match no topic: '.' and '..' are not valid topic names");
        }
    }
}
