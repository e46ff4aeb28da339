package io.thalweg.broker.kafka.fetch;

import io.thalweg.broker.runtime.access.Subscription;
import io.thalweg.metadata.model.PartitionId;
import java.util.Comparator;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.Uuid;
import thalweg.shaded.kafka.common.message.FetchRequestData.FetchPartition;
import thalweg.shaded.kafka.common.message.FetchResponseData.PartitionData;
import thalweg.shaded.kafka.common.protocol.Errors;

/**
 * One partition of a {@link FetchSession}: what the client last requested, and the offsets that it was last told. For
 * one thread at a time, except {@link #woken}.
 */
final class SessionPartition {
    private static final long UNREPORTED = -1;

    /** A topic as requests name it. Depending on the version, either the name is empty or the id is zero. */
    record TopicKey(String name, Uuid id) implements Comparable<TopicKey> {
        private static final Comparator<TopicKey> ORDER =
                Comparator.comparing(TopicKey::name).thenComparing(TopicKey::id);

        @Override
        public int compareTo(TopicKey other) {
            return ORDER.compare(this, other);
        }
    }

    record Key(TopicKey topic, int index) implements Comparable<Key> {
        private static final Comparator<Key> ORDER =
                Comparator.comparing(Key::topic).thenComparingInt(Key::index);

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    /** True while the partition is in its session's queue of wake-ups. */
    final AtomicBoolean woken = new AtomicBoolean();

    private final Key key;
    private long fetchOffset;
    private int maxBytes;
    private int leaderEpoch;
    private long highWatermark = UNREPORTED;
    private long lastStableOffset;
    private long logStart;
    private @Nullable PartitionId watched;
    private @Nullable Subscription subscription;

    SessionPartition(Key key) {
        this.key = key;
    }

    /** Copies the fields, because the request can carry unknown tagged fields of any size. */
    void update(FetchPartition request) {
        fetchOffset = request.fetchOffset();
        maxBytes = request.partitionMaxBytes();
        leaderEpoch = request.currentLeaderEpoch();
    }

    Key key() {
        return key;
    }

    long fetchOffset() {
        return fetchOffset;
    }

    int maxBytes() {
        return maxBytes;
    }

    /** The leader epoch that the client knows; negative if it did not say. */
    int leaderEpoch() {
        return leaderEpoch;
    }

    /** Records the response's offsets, and returns whether an incremental response must include the partition. */
    boolean report(PartitionData response) {
        boolean diverted = response.errorCode() != Errors.NONE.code() || response.preferredReadReplica() >= 0;
        boolean changed = highWatermark != response.highWatermark()
                || lastStableOffset != response.lastStableOffset()
                || logStart != response.logStartOffset();
        // A client that stays after an error or a redirect is told the offsets again.
        highWatermark = diverted ? UNREPORTED : response.highWatermark();
        lastStableOffset = response.lastStableOffset();
        logStart = response.logStartOffset();
        return diverted || changed || response.records().sizeInBytes() > 0;
    }

    /** Subscribes, unless this partition is watched already. The id changes when a named topic is recreated. */
    void watch(PartitionId id, Supplier<Subscription> subscribe) {
        if (!id.equals(watched)) {
            unwatch();
            subscription = subscribe.get();
            watched = id;
        }
    }

    boolean isWatched() {
        return watched != null;
    }

    void unwatch() {
        if (subscription != null) {
            subscription.close();
        }
        subscription = null;
        watched = null;
    }
}
