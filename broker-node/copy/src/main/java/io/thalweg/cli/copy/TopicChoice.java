package io.thalweg.cli.copy;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The topics to copy, as patterns in which {@code *} is a wildcard.
 *
 * @param included empty for all topics
 * @param onlyVisible whether the copy may lack the topics and groups that the source hides from its user
 */
public record TopicChoice(List<String> included, List<String> excluded, boolean onlyVisible) {

    public static final TopicChoice ALL = new TopicChoice(List.of(), List.of(), false);

    public boolean has(String topic) {
        return (included.isEmpty() || included.stream().anyMatch(pattern -> matches(pattern, topic)))
                && excluded.stream().noneMatch(pattern -> matches(pattern, topic));
    }

    /** Any topic may use a subject that is not named after a topic, so only {@code --exclude} applies to those. */
    public boolean hasSubject(String subject) {
        String topic = topicOf(subject);
        return (topic == null || has(topic)) && excluded.stream().noneMatch(pattern -> matches(pattern, subject));
    }

    /** Returns the topic of a subject that ends with {@code -key} or {@code -value}. */
    static @Nullable String topicOf(String subject) {
        return subject.endsWith("-key") || subject.endsWith("-value")
                ? subject.substring(0, subject.lastIndexOf('-'))
                : null;
    }

    /** What {@code --topic} names, sorted; empty for all. */
    public List<String> named() {
        return included.stream().sorted().toList();
    }

    /** A typing error must not pass for a copy of nothing. */
    public void requireIn(Collection<String> topics, String where) {
        requireIn(topics, where, "check the name, and that the topic is visible to this user");
    }

    public void requireIn(Collection<String> topics, String where, String remedy) {
        for (String pattern : included) {
            if (topics.stream().noneMatch(topic -> matches(pattern, topic))) {
                throw new CommandFailure(
                        ExitCode.NOT_FOUND, "TOPIC_NOT_FOUND", where + " has no topic " + pattern, remedy);
            }
        }
    }

    private static boolean matches(String pattern, String topic) {
        return topic.matches(Pattern.quote(pattern).replace("*", "\\E.*\\Q"));
    }
}
