package io.thalweg.broker.group;

import com.google.re2j.Pattern;
import io.thalweg.broker.coordinator.TopicShape;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What a member wants to read: topics by name and by one pattern (RE2 syntax: linear time, so a client cannot stall
 * the coordinator), and how its group shares them.
 *
 * @param topics names. A topic that does not exist yet is picked up when it is created
 * @param pattern matched against whole names; empty for none
 */
public record TopicSubscription(SortedSet<String> topics, String pattern, GroupAssignor assignor) {
    private static final int MAX_TOPICS = 1_000;
    private static final int TOPICS_IN_SUMMARY = 5;

    /** @throws IllegalArgumentException if there are too many topics, or a name or the pattern is not valid */
    public TopicSubscription {
        topics = java.util.Collections.unmodifiableSortedSet(new TreeSet<>(topics));
        Objects.requireNonNull(assignor);
        if (topics.size() > MAX_TOPICS) {
            throw new IllegalArgumentException(
                    "subscribe to a pattern, or to at most " + MAX_TOPICS + " topics by name, not " + topics.size());
        }
        topics.forEach(topic -> GroupText.require("a topic name", topic));
        if (!pattern.isEmpty()) {
            TopicPattern.compile(pattern);
        }
    }

    /** A subscription by name with the default assignor. */
    public static TopicSubscription toTopics(Collection<String> topics) {
        return new TopicSubscription(new TreeSet<>(topics), "", GroupAssignor.UNIFORM_STICKY);
    }

    /** The topics among {@code catalog} that this subscription covers now, in the catalog's order. */
    List<TopicShape> resolve(Collection<TopicShape> catalog) {
        if (pattern.isEmpty()) {
            return catalog.stream()
                    .filter(topic -> topics.contains(topic.name()))
                    .toList();
        }
        Pattern compiled = TopicPattern.compile(pattern);
        return catalog.stream()
                .filter(topic -> topics.contains(topic.name()) || compiled.matches(topic.name()))
                .toList();
    }

    /** For a line of the log. A pattern is left out, since it may hold any characters. */
    String summary() {
        String first = topics.stream().limit(TOPICS_IN_SUMMARY).collect(Collectors.joining(", "));
        return topics.isEmpty() ? "topics by pattern" : first + (topics.size() > TOPICS_IN_SUMMARY ? ", ..." : "");
    }
}
