package io.thalweg.broker.group;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The clients that have just lost a membership. A client library rejoins from its own thread, so a stalled application
 * would get its partitions back at once. New members of these clients therefore start
 * {@linkplain GroupMember#isOnProbation on probation}.
 *
 * <p>A false match costs a healthy member one round trip, so a hash of the group and the client id is enough.
 */
final class RecentRemovals {
    static final long RETENTION_MILLIS = 60_000;

    private static final int MAX_ENTRIES = 256;

    /** The time of the latest removal, oldest first. */
    private final Map<Integer, Long> removals = new LinkedHashMap<>();

    void add(GroupId group, MemberOrigin client, long nowMillis) {
        int key = key(group, client);
        removals.remove(key);
        removals.put(key, nowMillis);
        if (removals.size() > MAX_ENTRIES) {
            removals.remove(removals.keySet().iterator().next());
        }
    }

    boolean contains(GroupId group, MemberOrigin client, long nowMillis) {
        Long removedMillis = removals.get(key(group, client));
        return removedMillis != null && nowMillis - removedMillis < RETENTION_MILLIS;
    }

    private static int key(GroupId group, MemberOrigin client) {
        return (group.value() + '\n' + client.clientId()).hashCode();
    }
}
