package io.thalweg.broker.rpc;

import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.proto.v1.ErrorReason;
import java.util.Map;

/** Says for a client why the runtime refused something for one partition. Pure but for the image it looks into. */
public final class RefusalMapper implements Refusal.Handler<Failure>, Rejection.Handler<Failure> {

    /** The details of a failure that object storage has caused. */
    public static final Map<String, String> OBJECT_STORAGE = Map.of("cause", "OBJECT_STORAGE");

    public static final Map<String, String> DAMAGED_OBJECT = Map.of("cause", "OBJECT_STORAGE", "damaged", "true");

    private final LeaderHints hints;
    private final PartitionId partition;

    private RefusalMapper(LeaderHints hints, PartitionId partition) {
        this.hints = hints;
        this.partition = partition;
    }

    /** For a leader whose high watermark may still lie below what its predecessor has told clients. */
    public static Failure unknownEnd() {
        return Failure.of(
                ErrorReason.ERROR_REASON_OFFSET_NOT_YET_AVAILABLE,
                "The leader is new, and does not know the end of the log until enough replicas have confirmed it."
                        + " If this lasts, start the partition's other brokers.");
    }

    /** Returns the failure for that refusal; {@code hints} name the leader of the day. */
    public static Failure failure(Refusal refusal, PartitionId partition, LeaderHints hints) {
        return refusal.dispatch(new RefusalMapper(hints, partition));
    }

    @Override
    public Failure replica(Refusal.ByReplica refusal) {
        return refusal.rejection().dispatch(this);
    }

    @Override
    public Failure unknownPartition(Refusal.UnknownPartition refusal) {
        return PartitionLookup.unknownTopic(hints.topicName(partition));
    }

    @Override
    public Failure offsetOutOfRange(Refusal.OffsetOutOfRange refusal) {
        return new Failure(
                ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE,
                "Offset " + refusal.offset() + " is not between " + refusal.logStart() + " and "
                        + refusal.highWatermark() + ", or belongs to a diverged log.",
                Map.of(
                        "offset",
                        Long.toString(refusal.offset()),
                        "logStart",
                        Long.toString(refusal.logStart()),
                        "trimmedTo",
                        Long.toString(refusal.trimmedTo()),
                        "highWatermark",
                        Long.toString(refusal.highWatermark())));
    }

    @Override
    public Failure offsetNotYetAvailable(Refusal.OffsetNotYetAvailable refusal) {
        return new Failure(
                ErrorReason.ERROR_REASON_OFFSET_NOT_YET_AVAILABLE,
                "Offset " + refusal.offset() + " is not committed on this broker yet.",
                Map.of(
                        "offset", Long.toString(refusal.offset()),
                        "highWatermark", Long.toString(refusal.highWatermark())));
    }

    @Override
    public Failure diskFull(Refusal.DiskFull refusal) {
        return new Failure(
                ErrorReason.ERROR_REASON_DISK_FULL,
                "The broker's disk has " + refusal.freeBytes() + " bytes left.",
                Map.of("freeBytes", Long.toString(refusal.freeBytes())));
    }

    @Override
    public Failure notReady(Refusal.NotReady refusal) {
        return Failure.of(ErrorReason.ERROR_REASON_BROKER_NOT_READY, "The broker is starting or stopping.");
    }

    /** Clients of every release retry this reason at the same broker and offset. */
    @Override
    public Failure tier(Refusal.ByTier refusal) {
        boolean damaged = refusal instanceof Refusal.TierUnavailable failure && failure.damaged();
        return new Failure(
                ErrorReason.ERROR_REASON_OFFSET_NOT_YET_AVAILABLE,
                refusal.message(),
                damaged ? DAMAGED_OBJECT : OBJECT_STORAGE);
    }

    @Override
    public Failure notLeader(Rejection.NotLeader rejection) {
        return hints.notLeader(partition);
    }

    @Override
    public Failure leadershipLost(Rejection.LeadershipLost rejection) {
        return hints.leadershipLost(partition);
    }

    @Override
    public Failure notEnoughReplicas(Rejection.NotEnoughReplicas rejection) {
        return new Failure(
                ErrorReason.ERROR_REASON_NOT_ENOUGH_REPLICAS,
                rejection.inSync() + " replicas in sync, " + rejection.required() + " required.",
                Map.of(
                        "required", Integer.toString(rejection.required()),
                        "inSync", Integer.toString(rejection.inSync())));
    }

    @Override
    public Failure leaseExpired(Rejection.LeaseExpired rejection) {
        return hints.leaseExpired(partition);
    }

    @Override
    public Failure outOfOrderSequence(Rejection.OutOfOrderSequence rejection) {
        return new Failure(
                ErrorReason.ERROR_REASON_OUT_OF_ORDER_SEQUENCE,
                rejection.expected() < 0
                        ? "A conflict has fenced this producer id in the partition; use a new one."
                        : "Received sequence " + rejection.got() + ", but expected " + rejection.expected() + ".",
                Map.of("expected", Long.toString(rejection.expected()), "got", Long.toString(rejection.got())));
    }

    @Override
    public Failure producerFenced(Rejection.ProducerFenced rejection) {
        return Failure.of(
                ErrorReason.ERROR_REASON_PRODUCER_FENCED,
                "The producer id is in use with epoch " + rejection.currentEpoch() + ".");
    }

    @Override
    public Failure byTransaction(Rejection.ByTransaction rejection) {
        return TransactionFailures.of(rejection.error(), rejection.message());
    }

    @Override
    public Failure logEndMismatch(Rejection.LogEndMismatch rejection) {
        return new Failure(
                ErrorReason.ERROR_REASON_LOG_END_MISMATCH,
                "The log ends at " + rejection.logEnd() + ", not at " + rejection.expected() + ".",
                Map.of("expected", Long.toString(rejection.expected()), "logEnd", Long.toString(rejection.logEnd())));
    }

    @Override
    public Failure partitionsChanged(Rejection.PartitionsChanged rejection) {
        return new Failure(
                ErrorReason.ERROR_REASON_PARTITIONS_CHANGED,
                "The topic has grown to " + rejection.partitions() + " partitions, and the batch was partitioned by"
                        + " a former count. Send its records again. If the application chooses partitions itself,"
                        + " set key.order=none on the topic.",
                Map.of("partitions", Integer.toString(rejection.partitions())));
    }

    @Override
    public Failure overloaded(Rejection.Overloaded rejection) {
        return Failure.of(ErrorReason.ERROR_REASON_OVERLOADED, "Too many requests are pending for the partition.");
    }

    @Override
    public Failure timedOut(Rejection.TimedOut rejection) {
        return Failure.of(ErrorReason.ERROR_REASON_TIMED_OUT, "The request timed out before its outcome was known.");
    }

    @Override
    public Failure faulted(Rejection.Faulted rejection) {
        return Failure.of(ErrorReason.ERROR_REASON_INTERNAL, rejection.message());
    }
}
