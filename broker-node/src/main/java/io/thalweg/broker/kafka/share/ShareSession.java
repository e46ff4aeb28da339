package io.thalweg.broker.kafka.share;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.runtime.share.Acquired;
import io.thalweg.broker.share.ShareKey;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** What a broker remembers of one share consumer between its requests. Thread-safe. */
final class ShareSession {

    static final int INITIAL_EPOCH = 0;
    static final int FINAL_EPOCH = -1;

    /** Identifies a consumer. */
    record Member(GroupId group, String id) implements Comparable<Member> {
        @Override
        public int compareTo(Member other) {
            int order = group.compareTo(other.group);
            return order != 0 ? order : id.compareTo(other.id);
        }
    }

    private static final int SESSION_BYTES = 1024;
    private static final int PARTITION_BYTES = 120;

    /** Kafka's default. franz-go logs a warning for each response with a lock duration of 0. */
    private static final int DEFAULT_LOCK_MILLIS = 30_000;

    private final Member member;

    /** The partition that was asked least recently is first. */
    @GuardedBy("this")
    private final Set<NamedPartition> partitions = new LinkedHashSet<>();

    /** Where the member may hold locks. A consumer keeps the locks of a partition that it stops fetching. */
    @GuardedBy("this")
    private final Set<NamedPartition> locked = new HashSet<>();

    @GuardedBy("this")
    private int epoch = INITIAL_EPOCH + 1;

    @GuardedBy("this")
    private int lockMillis = DEFAULT_LOCK_MILLIS;

    @GuardedBy("this")
    private int emptyFetches;

    @GuardedBy("this")
    private boolean owesAcknowledgements;

    @GuardedBy("this")
    private boolean ended;

    ShareSession(Member member) {
        this.member = member;
    }

    Member member() {
        return member;
    }

    ShareKey key(NamedPartition partition) {
        return new ShareKey(member.group(), partition.id());
    }

    /** Returns false, and changes nothing, unless this is the epoch of the next request. */
    synchronized boolean advance(int requestEpoch) {
        if (requestEpoch != epoch) {
            return false;
        }
        epoch = epoch == Integer.MAX_VALUE ? INITIAL_EPOCH + 1 : epoch + 1;
        return true;
    }

    synchronized void update(
            List<NamedPartition> added, List<NamedPartition> forgotten, Predicate<NamedPartition> exists) {
        boolean changed = partitions.addAll(added);
        for (NamedPartition partition : forgotten) {
            changed |= partitions.remove(partition);
        }
        if (changed) {
            locked.removeIf(exists.negate());
        }
    }

    /** An estimate that includes the locks which the next fetch may add. */
    synchronized long bytes() {
        long count = partitions.size();
        for (NamedPartition partition : locked) {
            count += partitions.contains(partition) ? 0 : 1;
        }
        return SESSION_BYTES + count * PARTITION_BYTES;
    }

    synchronized List<NamedPartition> partitions() {
        return List.copyOf(partitions);
    }

    /** Moves a partition behind the others, so that none starves. */
    synchronized void onAsked(NamedPartition partition) {
        if (partitions.remove(partition)) {
            partitions.add(partition);
        }
    }

    /** Returns false if the session has ended, so that nothing will release these locks. */
    synchronized boolean onAcquired(NamedPartition partition, Acquired acquired) {
        lockMillis = acquired.lockMillis();
        if (!ended && !acquired.parts().isEmpty()) {
            locked.add(partition);
        }
        return !ended;
    }

    synchronized void onFetched(boolean hadRecords) {
        emptyFetches = hadRecords ? 0 : Math.min(emptyFetches + 1, Short.SIZE);
        owesAcknowledgements |= hadRecords;
    }

    synchronized void onAcknowledged() {
        owesAcknowledgements = false;
    }

    /** Whether the consumer has received records since its last acknowledgement. */
    synchronized boolean owesAcknowledgements() {
        return owesAcknowledgements;
    }

    /** The number of consecutive fetches without records, up to 16. */
    synchronized int emptyFetches() {
        return emptyFetches;
    }

    /** The group's lock duration at the last acquisition; the default before the first. */
    synchronized int lockMillis() {
        return lockMillis;
    }

    /** Returns the partitions in which the member may hold locks. Repeatable. */
    synchronized List<NamedPartition> end() {
        List<NamedPartition> held = List.copyOf(locked);
        locked.clear();
        ended = true;
        return held;
    }
}
