package io.thalweg.client.api.admin.group;

import java.util.List;
import java.util.Map;

/** The description of a group, and the stalls of its members at the same moment. */
public final class GroupStatus {
    private final GroupDescription description;
    private final Map<String, MemberStall> stalls;
    private final boolean kafkaClients;
    private final List<HeldPartition> held;

    private GroupStatus(
            GroupDescription description,
            Map<String, MemberStall> stalls,
            boolean kafkaClients,
            List<HeldPartition> held) {
        this.description = description;
        this.stalls = Map.copyOf(stalls);
        this.kafkaClients = kafkaClients;
        this.held = List.copyOf(held);
    }

    /** Creates a status. The keys of {@code stalls} are member ids. */
    public static GroupStatus of(GroupDescription description, Map<String, MemberStall> stalls) {
        return new GroupStatus(description, stalls, false, List.of());
    }

    /** Returns a copy with this value of {@link #hasKafkaClients()}. */
    public GroupStatus withKafkaClients(boolean present) {
        return new GroupStatus(description, stalls, present, held);
    }

    /** Returns a copy with this value of {@link #held()}. */
    public GroupStatus withHeld(List<HeldPartition> partitions) {
        return new GroupStatus(description, stalls, kafkaClients, partitions);
    }

    /** Returns the partitions that no member gets, to keep the order of each key after a topic has grown. */
    public List<HeldPartition> held() {
        return held;
    }

    /**
     * Returns whether a member is a Kafka client or, if there is no member, Kafka clients have committed all the
     * offsets. A coordinator of release 0.6.0 reports false.
     */
    public boolean hasKafkaClients() {
        return kafkaClients;
    }

    /** Returns the members and committed offsets. */
    public GroupDescription description() {
        return description;
    }

    /** Returns the stalls by member id. */
    public Map<String, MemberStall> stalls() {
        return stalls;
    }

    @Override
    public String toString() {
        return description + ", stalls " + stalls;
    }
}
