package io.thalweg.cli.copy;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.access.AccessAdmin;
import io.thalweg.client.api.access.AccessMode;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.PatternType;
import io.thalweg.client.api.access.rule.Permission;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.access.rule.ResourceType;
import java.util.List;

/** A deny ACL names a topic, so it does not follow the records into a copy with another name. */
public final class RenamedTopics {

    private RenamedTopics() {}

    /** Fails if the target denies a user the original topic, but not its copy. Passes if the ACLs are hidden. */
    public static void requireSameDenials(AccessAdmin target, List<String> topics, String prefix) {
        if (prefix.isEmpty() || Workers.await(target.whoAmI()).mode() != AccessMode.ENFORCE) {
            return;
        }
        List<AccessRule> denials = readDenials(target);
        for (AccessRule denial : denials) {
            for (String topic : topics) {
                if (matches(denial, topic) && !isDenied(denials, denial.user(), prefix + topic)) {
                    String user = Words.printable(denial.user());
                    throw new CommandFailure(
                            ExitCode.REFUSED,
                            "TARGET_NOT_SECURED",
                            "a deny ACL keeps " + user + " from reading " + topic + ", but none applies to " + prefix
                                    + topic,
                            "run `thalweg acl deny '" + user + "' --topic " + prefix + topic + " --operation read`");
                }
            }
        }
    }

    private static List<AccessRule> readDenials(AccessAdmin target) {
        try {
            return Workers.await(target.listRules()).stream()
                    .filter(rule -> rule.permission() == Permission.DENY
                            && rule.resource().type() == ResourceType.TOPIC
                            && (rule.operation() == Operation.READ || rule.operation() == Operation.ALL))
                    .toList();
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.FORBIDDEN) {
                throw e;
            }
            return List.of();
        }
    }

    private static boolean isDenied(List<AccessRule> denials, String user, String topic) {
        return denials.stream()
                .anyMatch(rule ->
                        (rule.user().equals(user) || rule.user().equals(AccessRule.ANY_USER)) && matches(rule, topic));
    }

    private static boolean matches(AccessRule rule, String topic) {
        String name = rule.resource().name();
        return rule.resource().pattern() == PatternType.PREFIXED
                ? topic.startsWith(name)
                : name.equals(topic) || name.equals(Resource.ANY);
    }
}
