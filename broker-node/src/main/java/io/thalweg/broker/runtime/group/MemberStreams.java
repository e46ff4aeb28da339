package io.thalweg.broker.runtime.group;

import io.thalweg.broker.group.GroupEffect;
import io.thalweg.broker.group.MemberConnection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The streams of a coordinator partition's members, which receive the effects of decisions. Used by one thread. */
final class MemberStreams implements GroupEffect.Handler {
    private final Map<MemberConnection, MemberStream> streams = new HashMap<>();

    void add(MemberConnection connection, MemberStream stream) {
        streams.put(connection, stream);
    }

    void forget(MemberConnection connection) {
        streams.remove(connection);
    }

    void end(MemberConnection connection, GroupRefusal refusal) {
        MemberStream stream = streams.remove(connection);
        if (stream != null) {
            stream.ended(refusal);
        }
    }

    void endAll(GroupRefusal refusal) {
        List<MemberStream> ending = List.copyOf(streams.values());
        streams.clear();
        ending.forEach(stream -> stream.ended(refusal));
    }

    @Override
    public void joined(GroupEffect.Joined joined) {
        MemberStream stream = streams.get(joined.connection());
        if (stream != null) {
            stream.joined(joined.member(), joined.heartbeatIntervalMillis());
        }
    }

    @Override
    public void assigned(GroupEffect.Assigned assigned) {
        MemberStream stream = streams.get(assigned.connection());
        if (stream != null) {
            stream.assigned(assigned.memberEpoch(), assigned.partitions());
        }
    }

    @Override
    public void ended(GroupEffect.Ended ended) {
        end(ended.connection(), new GroupRefusal.ByGroup(ended.reason()));
    }
}
