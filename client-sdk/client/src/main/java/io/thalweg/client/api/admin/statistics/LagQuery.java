package io.thalweg.client.api.admin.statistics;

import java.util.Objects;
import java.util.Set;

/** Selects the groups and topics of a lag report. */
public final class LagQuery {

    private final Set<String> groups;
    private final String topic;
    private final boolean partitions;

    private LagQuery(Set<String> groups, String topic, boolean partitions) {
        this.groups = Set.copyOf(groups);
        this.topic = Objects.requireNonNull(topic, "the name of a topic must not be null");
        this.partitions = partitions;
    }

    /** Selects all groups that the user may describe. */
    public static LagQuery all() {
        return new LagQuery(Set.of(), "", false);
    }

    /** Selects one group. */
    public static LagQuery ofGroup(String group) {
        return new LagQuery(Set.of(group), "", false);
    }

    /** Selects these groups, or all groups if the set is empty. */
    public static LagQuery ofGroups(Set<String> groups) {
        return new LagQuery(groups, "", false);
    }

    /** Selects the groups that consume a topic. */
    public static LagQuery ofTopic(String topic) {
        return new LagQuery(Set.of(), topic, false);
    }

    /** Returns a copy that also requests the lag of each partition. */
    public LagQuery withPartitions() {
        return new LagQuery(groups, topic, true);
    }

    /** Returns the selected groups. An empty set means all groups. */
    public Set<String> groups() {
        return groups;
    }

    /** Returns the topic to which the report is restricted. An empty string means all topics. */
    public String topic() {
        return topic;
    }

    /** Returns whether the report includes the lag of each partition. */
    public boolean partitions() {
        return partitions;
    }
}
