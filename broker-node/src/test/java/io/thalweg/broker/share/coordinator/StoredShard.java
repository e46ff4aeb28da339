package io.thalweg.broker.share.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareHeartbeat;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.ShareState;
import io.thalweg.broker.share.ShareWrite;
import io.thalweg.broker.share.ShareWriteResult;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/** A shard whose decisions are committed at once, with its rows and its clock. */
final class StoredShard {
    static final GroupId MAIL = new GroupId("mail");
    static final TopicShape JOBS = new TopicShape(new TopicId(new UUID(1, 1)), "jobs", 2);
    static final PartitionId JOBS_0 = new PartitionId(JOBS.id(), 0);
    static final ShareKey KEY = new ShareKey(MAIL, JOBS_0);

    final TreeMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
    final Set<GroupId> consumerGroups = new HashSet<>();
    final List<String> notes = new ArrayList<>();
    List<TopicShape> catalog = List.of(JOBS);
    long nowMillis = 77_000;
    ShareShard shard;

    private final ShardLimits limits;
    private long coordinatorEpoch = 1;

    StoredShard() {
        this(ShardLimits.DEFAULT);
    }

    StoredShard(ShardLimits limits) {
        this.limits = limits;
        shard = new ShareShard(limits, consumerGroups::contains, coordinatorEpoch, nowMillis);
        shard.onTopics(List.of(JOBS), Set.of());
    }

    <T> T commit(ShareDecision<T> decision) {
        store(decision.rows());
        notes.addAll(decision.notes());
        return decision.result();
    }

    void store(List<Row> changes) {
        for (Row row : changes) {
            byte[] value = row.value();
            if (value == null) {
                rows.remove(row.key());
            } else {
                rows.put(row.key(), value);
            }
        }
    }

    /** Restores the shard under the same leader, as after a failed append. */
    void restore() {
        shard = new ShareShard(limits, consumerGroups::contains, coordinatorEpoch, nowMillis);
        rows.forEach(shard::restore);
        commit(shard.start());
        commit(shard.onTopics(catalog, Set.of()));
    }

    /** Returns the new leader epoch. */
    long failOver() {
        coordinatorEpoch++;
        restore();
        return coordinatorEpoch;
    }

    void pass(long seconds) {
        for (long second = 0; second < seconds; second++) {
            nowMillis += 1_000;
            commit(shard.onTick(nowMillis));
        }
    }

    boolean create(GroupId group, Map<String, String> settings) {
        return commit(shard.create(group, settings, nowMillis));
    }

    Map<String, String> set(String name, String value) {
        return commit(shard.alter(MAIL, Map.of(), Map.of(name, value), Set.of(), false, nowMillis));
    }

    ShareState takeOver(long leaderEpoch) {
        return commit(shard.takeOver(KEY, leaderEpoch));
    }

    ShareWriteResult write(ShareWrite write) {
        return commit(shard.write(List.of(write))).get(0);
    }

    ShareHeartbeat.Response heartbeat(String member, int epoch, String... topics) {
        var request = new ShareHeartbeat(
                MAIL, member, epoch, "client", "host", "rack", topics.length == 0 ? null : List.of(topics));
        return commit(shard.heartbeat(request, nowMillis));
    }

    /** A write in which all records from offset 5 up to the read position are unfinished. */
    static ShareWrite writeOf(ShareState owner, long sequence, long readPosition, Map<Long, byte[]> pages) {
        return new ShareWrite(
                KEY, owner.stateEpoch(), owner.ownerEpoch(), sequence, readPosition, 5, readPosition - 5, pages);
    }

    static Map<Long, byte[]> page(long number, int... content) {
        byte[] bytes = new byte[content.length];
        for (int at = 0; at < content.length; at++) {
            bytes[at] = (byte) content[at];
        }
        return Map.of(number, bytes);
    }

    static void assertRefused(ShareError error, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        ShareException.class,
                        refusal -> assertThat(refusal.error()).isEqualTo(error));
    }
}
