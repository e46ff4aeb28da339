package io.thalweg.broker.runtime.access;

import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.metadata.model.PartitionId;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Why a request to a partition was not done. The names are those of error.proto. */
public sealed interface Refusal {
    /**
     * Whether nothing was stored, so that the request may be given up or sent anew; else it must be retried as it is.
     */
    default boolean definite() {
        return true;
    }

    <R> R dispatch(Handler<R> handler);

    /** One method per refusal. */
    interface Handler<R> {
        R replica(ByReplica refusal);

        R unknownPartition(UnknownPartition refusal);

        R offsetOutOfRange(OffsetOutOfRange refusal);

        R offsetNotYetAvailable(OffsetNotYetAvailable refusal);

        R diskFull(DiskFull refusal);

        R notReady(NotReady refusal);

        R tier(ByTier refusal);
    }

    /** The records exist, but cannot be returned now. The reader must keep its position. */
    sealed interface ByTier extends Refusal {
        String message();

        @Override
        default <R> R dispatch(Handler<R> handler) {
            return handler.tier(this);
        }
    }

    /**
     * A load from object storage or the disk is in progress. Its end wakes the partition's subscribers.
     *
     * @param progress completes when the load ends or becomes slow
     * @param slow whether a request that holds up other work should stop waiting; never for the disk
     * @param awaitedBy as {@link io.thalweg.broker.log.NotCached#awaitedBy}
     */
    record Loading(CompletionStage<Void> progress, boolean slow, Consumer<Object> awaitedBy) implements ByTier {
        /** A load from object storage, where readers take no turns. */
        public Loading(CompletionStage<Void> progress, boolean slow) {
            this(progress, slow, reader -> {});
        }

        @Override
        public String message() {
            return "The records are still being loaded from object storage. Retry the request.";
        }
    }

    /**
     * Object storage has failed.
     *
     * @param damaged whether an object is missing or corrupt, which only an operator can repair
     */
    record TierUnavailable(String message, boolean damaged) implements ByTier {
        public TierUnavailable(String message) {
            this(message, false);
        }
    }

    /** The replica said no; also when no replica is here, as {@link Rejection.NotLeader}. */
    record ByReplica(Rejection rejection) implements Refusal {
        @Override
        public boolean definite() {
            return rejection.definite();
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.replica(this);
        }
    }

    /** The image of this broker has no such partition. */
    record UnknownPartition(PartitionId partition) implements Refusal {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.unknownPartition(this);
        }
    }

    /**
     * The offset is below the log start, or the reader saw a history that was recovered away.
     *
     * @param trimmedTo the records below it were deleted on purpose, and those from there to the log start have expired
     */
    record OffsetOutOfRange(long offset, long logStart, long highWatermark, long trimmedTo) implements Refusal {
        public OffsetOutOfRange(long offset, long logStart, long highWatermark) {
            this(offset, logStart, highWatermark, 0);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.offsetOutOfRange(this);
        }
    }

    /** The position, or "latest", is ahead of what this leader has committed so far: wait and ask again. */
    record OffsetNotYetAvailable(long offset, long highWatermark) implements Refusal {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.offsetNotYetAvailable(this);
        }
    }

    /** The disk is nearly full; reads go on. */
    record DiskFull(long freeBytes) implements Refusal {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.diskFull(this);
        }
    }

    /** The broker is starting or stopping. */
    record NotReady() implements Refusal {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.notReady(this);
        }
    }
}
