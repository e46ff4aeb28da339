package io.thalweg.cli.copy;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * A source's lists silently omit what the user may not describe. A source checks a permission before it looks a name
 * up, so a request for an unused name shows whether the user has a wildcard or prefix grant. It reveals no deny ACL.
 */
public final class SourceVisibility {
    private SourceVisibility() {}

    /**
     * Fails if the source's list may lack a chosen topic.
     *
     * @param copied the topics that the target has from earlier runs
     * @param isHidden whether the source refuses to describe a topic of this name
     */
    public static void requireTopics(
            TopicChoice choice, Set<String> copied, Collection<String> listed, Predicate<String> isHidden) {
        List<String> patterns = choice.named().isEmpty() ? List.of("*") : choice.named();
        for (String pattern : patterns) {
            if (pattern.contains("*") && isHidden.test(pattern.replace("*", unusedName()))) {
                throw forbidden("all topics that match '" + pattern + "'");
            }
        }
        // A topic whose permission was revoked would pass for deleted.
        Set<String> missing = new TreeSet<>(copied);
        listed.forEach(missing::remove);
        for (String topic : missing) {
            if (choice.has(topic) && isHidden.test(topic)) {
                throw forbidden("the copied topic " + topic);
            }
        }
    }

    /** @param isHidden whether the source's list would omit a group with an unused name */
    public static void requireGroups(Predicate<String> isHidden) {
        if (isHidden.test(unusedName())) {
            throw forbidden("all groups");
        }
    }

    private static String unusedName() {
        return UUID.randomUUID().toString();
    }

    private static CommandFailure forbidden(String what) {
        return new CommandFailure(
                ExitCode.REFUSED,
                "FORBIDDEN",
                "the source's user may not describe " + what + ", so the copy could be incomplete",
                "allow that, or add --only-visible to copy only the topics and groups that the user may describe");
    }
}
