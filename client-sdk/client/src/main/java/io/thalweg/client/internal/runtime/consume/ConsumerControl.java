package io.thalweg.client.internal.runtime.consume;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.internal.runtime.group.GroupOffsets;
import io.thalweg.client.internal.runtime.port.MemberIdentity;
import io.thalweg.client.internal.runtime.port.MemberStall;
import io.thalweg.client.internal.runtime.port.RetriedRecord;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What a listener needs of its consumer beyond the public interface. For the polling thread, unless said otherwise. */
public final class ConsumerControl {
    private final RecordReader<?, ?> reader;
    private final GroupCoordination group;

    ConsumerControl(RecordReader<?, ?> reader, GroupCoordination group) {
        this.reader = reader;
        this.group = group;
    }

    public void boundPolls(Demand demand) {
        reader.bound(demand);
    }

    /** Adds the listener's stalled handlers and retries to the heartbeats. The client's loop calls the suppliers. */
    public void report(Supplier<@Nullable MemberStall> handlers, Supplier<List<RetriedRecord>> retries) {
        group.watchdog().include(handlers, retries);
    }

    /** After the membership has ended, the consumer joins again at the first poll at which the condition holds. */
    public void rejoinOnlyIf(BooleanSupplier condition) {
        group.rejoinOnlyIf(condition);
    }

    /** Tells the coordinator that every finished record is committed. Call it before the subscription. */
    public void promiseCommits() {
        group.promiseCommits();
    }

    /** The positions that are known, without waiting for the others. */
    public Map<TopicPartition, CommittedOffset> positions() {
        return reader.positions();
    }

    /** The topics that the positions belong to. */
    public Map<TopicPartition, UUID> topicIds() {
        return reader.topicIds();
    }

    public CompletableFuture<Map<TopicPartition, CommittedOffset>> committed(Set<TopicPartition> partitions) {
        return group.offsets().committed(partitions);
    }

    /** Returns the member under its last confirmed epoch, or null while it is out of its group. Any thread may ask. */
    public @Nullable MemberIdentity identity() {
        MemberIdentity member = group.identity();
        return MemberIdentity.OUTSIDE.equals(member) ? null : member;
    }

    /** Any thread may use the result. */
    public GroupOffsets offsets() {
        return group.offsets();
    }

    /** Whether the session cannot have run out yet, so that nobody else has its partitions. Any thread may ask. */
    public boolean isSurelyMember() {
        return group.isSurelyMember();
    }

    /** Whether the group has rejected the member, so that it must subscribe again. */
    public boolean isRefused() {
        return group.isRefused();
    }
}
