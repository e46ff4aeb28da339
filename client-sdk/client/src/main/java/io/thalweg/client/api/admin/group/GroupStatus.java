package io.thalweg.client.api.admin.group;

import java.util.Map;

/** The description of a group, and the stalls of its members at the same moment. */
public final class GroupStatus {
    private final GroupDescription description;
    private final Map<String, MemberStall> stalls;

    private GroupStatus(GroupDescription description, Map<String, MemberStall> stalls) {
        this.description = description;
        this.stalls = Map.copyOf(stalls);
    }

    /** Creates a status. The keys of {@code stalls} are member ids. */
    public static GroupStatus of(GroupDescription description, Map<String, MemberStall> stalls) {
        return new GroupStatus(description, stalls);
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
