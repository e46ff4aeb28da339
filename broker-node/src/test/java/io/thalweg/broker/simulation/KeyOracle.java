package io.thalweg.broker.simulation;

import io.thalweg.broker.compaction.LogicalLog;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.QuarantinedPart;
import io.thalweg.broker.record.CompactionRecords;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.record.RecordWalk;
import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.replication.message.FollowerMessage;
import io.thalweg.broker.replication.view.LogOffer;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/**
 * Remembers the keys that each disk has held durably in a complete log. In the end, each of them must be in the
 * partition or in the quarantine of that disk, unless a trim has passed it (S22). Without a recovery the partition must
 * have that record of the key or a newer one, and all replicas always serve the same records (S23).
 */
final class KeyOracle {
    private static final long LOOK_MILLIS = 150;

    private final Simulation simulation;
    /** The offset at which each key was seen last. */
    private final Map<Copy, Map<String, Long>> held = new HashMap<>();

    private final Map<PartitionUid, Long> trims = new HashMap<>();

    private record Copy(UUID disk, PartitionUid uid) {
        static Copy of(SimReplica replica) {
            return new Copy(replica.broker.disk().storageId(), replica.uid);
        }
    }

    KeyOracle(Simulation simulation) {
        this.simulation = simulation;
    }

    /** Looks at the replicas from now on. */
    void start() {
        for (SimBroker broker : simulation.brokers()) {
            if (broker.store().unsyncedWrites() == 0) {
                broker.replicas().forEach(this::look);
            }
        }
        simulation.clock().in(LOOK_MILLIS, this::start);
    }

    private void look(SimReplica replica) {
        LogOffer offer = replica.core.offer();
        boolean complete = offer.lastEpoch() > 0 || offer.logStart() == 0;
        if (complete && replica.logs.all().size() == 1) {
            held.computeIfAbsent(Copy.of(replica), unused -> new HashMap<>()).putAll(keys(replica));
        }
    }

    /** A trim to this offset was asked for. */
    void trimmed(PartitionUid uid, long logStart) {
        trims.merge(uid, logStart, Math::max);
    }

    /** A follower without room for two logs may give up the previous one. */
    void onAction(SimReplica replica, ReplicaAction action) {
        if (action instanceof ReplicaAction.SendToLeader send
                && send.message() instanceof FollowerMessage.Unfollow unfollow
                && unfollow.noRoom()) {
            held.remove(Copy.of(replica));
        }
    }

    /** To be called when the cluster is well again. */
    void check() {
        for (Partition partition : simulation.metadata().image().partitions()) {
            SimBroker leader = simulation.broker(Objects.requireNonNull(partition.leader()));
            Map<String, Long> served = keys(Objects.requireNonNull(leader.replica(partition.uid())));
            partition
                    .replicas()
                    .forEach(id ->
                            check(Objects.requireNonNull(simulation.broker(id).replica(partition.uid())), served));
        }
    }

    private void check(SimReplica replica, Map<String, Long> served) {
        Oracle.require(keys(replica).equals(served), "S23", () -> replica + " has other records than its leader");
        Map<String, Long> quarantined = quarantined(replica);
        boolean recovered = simulation.oracle().recoveries().recovered(replica.uid);
        held.getOrDefault(Copy.of(replica), Map.of()).forEach((key, offset) -> {
            if (offset < trims.getOrDefault(replica.uid, 0L)) {
                return;
            }
            Oracle.require(
                    served.containsKey(key) || quarantined.containsKey(key),
                    "S22",
                    () -> replica + " had key " + key + " at " + offset
                            + ", which is neither served nor in quarantine");
            Oracle.require(
                    recovered || served.getOrDefault(key, -1L) >= offset,
                    "S23",
                    () -> replica + " had key " + key + " at " + offset + ", and now at " + served.get(key));
            simulation.rare().seen(RareEvents.Kind.KEY_ONLY_IN_QUARANTINE, !served.containsKey(key));
        });
    }

    /** The newest offset of each key that a consumer would read from a replica. */
    private static Map<String, Long> keys(SimReplica replica) {
        LogicalLog log = replica.logical();
        Map<String, Long> keys = new HashMap<>();
        long start = log.layout().logStart();
        long offset = start;
        while (offset < log.layout().highWatermark()) {
            LogSlice slice = log.read(offset, Integer.MAX_VALUE, ByteBuffer::allocate);
            Oracle.require(slice.nextOffset() > offset, "S23", () -> replica + " cannot be read: " + log.layout());
            RecordBatches.of(slice.batches()).forEach(batch -> collect(batch, keys));
            offset = slice.nextOffset();
        }
        keys.values().removeIf(found -> found < start);
        keys.remove(SimKeys.DELETED_KEY);
        return keys;
    }

    private static Map<String, Long> quarantined(SimReplica replica) {
        Map<String, Long> keys = new HashMap<>();
        var quarantine = replica.broker.disk().quarantine();
        for (QuarantinedPart part : quarantine.parts()) {
            if (part.seed().equals(replica.seed)) {
                quarantine.batches(part).forEach(batch -> collect(batch, keys));
            }
        }
        return keys;
    }

    private static void collect(RecordBatch batch, Map<String, Long> keys) {
        ByteBuffer survivors = CompactionRecords.content(batch, CompactionRecords.Kind.PART);
        if (survivors != null) {
            RecordBatches.of(survivors).forEach(survivor -> collect(survivor, keys));
        } else if (!batch.isControl()) {
            try (RecordWalk walk = RecordWalk.of(batch)) {
                while (walk.next()) {
                    ByteBuffer key = Objects.requireNonNull(walk.key());
                    keys.put(StandardCharsets.US_ASCII.decode(key).toString(), walk.offset());
                }
            }
        }
    }
}
