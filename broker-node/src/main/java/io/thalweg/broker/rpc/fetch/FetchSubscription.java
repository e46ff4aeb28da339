package io.thalweg.broker.rpc.fetch;

import io.thalweg.broker.runtime.access.ReadMode;
import io.thalweg.broker.runtime.access.Subscription;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.proto.v1.OpenPartition;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** One partition of a fetch stream: where its reader is. Used by the stream's working thread only. */
final class FetchSubscription {

    private final int number;
    private final PartitionId partition;
    private final ReadMode mode;
    private final String rack;
    private final boolean asStored;
    private final @Nullable FileReads fileReads;
    private long offset;
    private OptionalLong positionEpoch;
    private boolean told;
    private @Nullable Subscription wakeUps;

    FetchSubscription(OpenPartition open, PartitionId partition, @Nullable FileReads fileReads) {
        this.fileReads = fileReads;
        ReadMode isolation = NativeBatches.mode(open.getReadUncommitted());
        this.mode = open.getFromFollower() ? isolation.orFollower() : isolation;
        this.rack = open.getRack();
        this.number = open.getSubscription();
        this.partition = partition;
        this.offset = open.getOffset();
        this.positionEpoch = open.hasPositionEpoch() ? OptionalLong.of(open.getPositionEpoch()) : OptionalLong.empty();
        this.asStored = open.getAsStored();
    }

    int number() {
        return number;
    }

    PartitionId partition() {
        return partition;
    }

    ReadMode mode() {
        return mode;
    }

    /** The consumer's rack; empty for none. */
    String rack() {
        return rack;
    }

    /** Whether it may have to move to another replica for a reason that causes no wake-up. */
    boolean needsReview() {
        return !rack.isEmpty() || mode.allowsFollower();
    }

    /** Whether the client decodes Kafka records. */
    boolean asStored() {
        return asStored;
    }

    /** Null unless both the client and its connection take batches straight from files. */
    @Nullable
    FileReads fileReads() {
        return fileReads;
    }

    long offset() {
        return offset;
    }

    OptionalLong positionEpoch() {
        return positionEpoch;
    }

    /** Moves on behind what was sent. The epoch mattered for the first read only. */
    void advance(long nextOffset) {
        offset = nextOffset;
        positionEpoch = OptionalLong.empty();
        told = true;
    }

    /**
     * Whether the client has had an answer yet; the first is sent even without data, to tell the high watermark.
     */
    boolean told() {
        return told;
    }

    void wakeBy(Subscription subscription) {
        wakeUps = subscription;
    }

    void close() {
        if (wakeUps != null) {
            wakeUps.close();
        }
    }
}
