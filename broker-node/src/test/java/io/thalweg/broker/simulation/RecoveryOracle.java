package io.thalweg.broker.simulation;

import io.thalweg.broker.log.QuarantinedPart;
import io.thalweg.broker.log.StoredLog;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.runtime.partition.ReplicaLogs;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.RecoveryEvidence;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Knows which recoveries were recorded and what they declared lost. What a deposed leader commits after a recovery,
 * with those who have not heard of it, is lost too; it is no part of the committed log, but counts here like what was.
 */
final class RecoveryOracle {
    private final Simulation simulation;
    private final Map<PartitionUid, Long> recoveries = new HashMap<>();
    /** The chain hash at the end of the log that the last recovery chose. */
    private final Map<PartitionUid, Long> recoveredChains = new HashMap<>();
    /** Chain hashes of all batches that any leader ever committed. */
    private final Set<Long> everCommitted = new HashSet<>();

    /** The tier end, if the leader of the last recovery has to restart its log there. */
    private final Map<PartitionUid, Long> restarts = new HashMap<>();

    RecoveryOracle(Simulation simulation) {
        this.simulation = simulation;
    }

    /** A command was applied; to be called before anybody sees the new image. */
    void onApplied(ClusterImage after, Command command) {
        if (!(command instanceof Command.RecoverLeader recover)) {
            return;
        }
        Partition partition = Objects.requireNonNull(after.partition(recover.partition()));
        if (recover.chosen() == null && !simulation.compacts()) {
            long previous = recoveries.getOrDefault(partition.uid(), 0L);
            simulation.oracle().epochs().onRecovery(recover, Objects.requireNonNull(partition.leader()), previous);
        }
        recoveries.put(partition.uid(), partition.recoveryEpoch());
        simulation.rare().seen(RareEvents.Kind.RECOVERED_BY_FORCE, recover.forced());
        simulation.rare().seen(RareEvents.Kind.RECOVERED_BY_EVIDENCE, !recover.forced());
        if (!recover.forced()) {
            simulation.oracle().committed(partition.uid()).forbidReuse();
        }
        boolean loses = adopt(partition, recover);
        simulation.rare().seen(RareEvents.Kind.COMMITTED_AND_LOST, loses);
    }

    /** From now on what is committed is what was ever committed and the new leader has. */
    private boolean adopt(Partition partition, Command.RecoverLeader recover) {
        SimBroker leader = simulation.broker(Objects.requireNonNull(partition.leader()));
        CommittedLog committed = simulation.oracle().committed(partition.uid());
        History history = simulation.oracle().history(partition.uid());
        List<History.Node> kept = new ArrayList<>();
        long tip = alignWithTier(partition, recover, offeredChain(leader, recover));
        recoveredChains.put(partition.uid(), tip);
        History.Node node = history.at(tip);
        while (node != null && !committed.has(node)) {
            if (everCommitted.contains(node.chain())) {
                kept.add(0, node);
            }
            tip = node.chainBefore();
            node = history.at(tip);
        }
        return committed.recovered(partition.recoveryEpoch(), tip, kept);
    }

    /** Uploaded records are final, so they take the place of a log that does not continue them. */
    private long alignWithTier(Partition partition, Command.RecoverLeader recover, long offered) {
        long end = partition.tier().endOffset();
        boolean gap = partition.trimmedTo() < end
                && recover.evidence().stream()
                        .anyMatch(each -> partition.ledBy(each.broker().id()) && each.logStart() > end);
        if (!gap && TierOracle.continuesTier(simulation.oracle().history(partition.uid()), partition, offered)) {
            restarts.remove(partition.uid());
            return offered;
        }
        restarts.put(partition.uid(), end);
        simulation.oracle().committed(partition.uid()).producersLost();
        simulation
                .rare()
                .seen(
                        offered == 0
                                ? RareEvents.Kind.EMPTY_LOG_RESTARTED_AT_TIER_END
                                : RareEvents.Kind.LOG_RESTARTED_AT_TIER_END,
                        true);
        return partition.tier().endChain();
    }

    /** Whether the last recovery kept only the uploaded records, and nothing was committed since. */
    boolean keepsOnlyTier(PartitionUid uid) {
        return restarts.getOrDefault(uid, -1L)
                == simulation.oracle().committed(uid).end();
    }

    /** Chain hash at the end of the log that the new leader named in its evidence. */
    private long offeredChain(SimBroker leader, Command.RecoverLeader recover) {
        RecoveryEvidence evidence = recover.evidence().stream()
                .filter(each -> each.broker().id().equals(leader.id()))
                .findFirst()
                .orElseThrow();
        simulation
                .rare()
                .seen(RareEvents.Kind.RECOVERED_WITHOUT_CLEAN_SECTION, simulation.compacts() && evidence.incomplete());
        List<StoredLog> logs = leader.store().recover().stream()
                .filter(stored -> stored.id().owner() == recover.partition().value())
                .toList();
        StoredLog current = ReplicaLogs.current(leader.store(), logs);
        for (StoredLog log : logs) {
            long reached = Math.max(log.lastEpoch(), ReplicaLogs.adoptedEpoch(leader.store(), log.id()));
            if (!log.equals(current) && log.logEnd() == evidence.logEnd() && reached == evidence.lastEpoch()) {
                return log.chain();
            }
        }
        return current == null ? 0 : current.chain();
    }

    /** Whether a partition was ever recovered. */
    boolean recovered(PartitionUid uid) {
        return recoveries.containsKey(uid);
    }

    /** Whether a recovery was recorded after this leader epoch began. */
    boolean deposed(PartitionUid uid, long leaderEpoch) {
        return leaderEpoch < recoveries.getOrDefault(uid, 0L);
    }

    /** Whether the replica has not heard of a recovery that is recorded. */
    boolean behind(SimReplica replica) {
        return deposed(replica.uid, replica.core.positions().leaderEpoch().value());
    }

    /** A leader committed everything up to here. */
    void committed(SimReplica replica, long end) {
        History history = simulation.oracle().history(replica.uid);
        long chain = replica.broker.store().chainAt(replica.log(), end).orElse(0);
        History.Node node = history.at(chain);
        while (node != null && everCommitted.add(node.chain())) {
            node = history.at(node.chainBefore());
        }
    }

    /** Whether what a replica has below an offset was committed at some time. */
    boolean wasCommitted(SimReplica replica, long end) {
        OptionalLong chain = replica.broker.store().chainAt(replica.log(), end);
        return recovered(replica.uid) && chain.isPresent() && everCommitted.contains(chain.getAsLong());
    }

    /** Whether what a replica has below an offset is a prefix of the log that the last recovery chose. */
    boolean wasKept(SimReplica replica, long end) {
        History history = simulation.oracle().history(replica.uid);
        History.Node node = history.at(recoveredChains.getOrDefault(replica.uid, 0L));
        while (node != null && node.next() > end) {
            node = history.at(node.chainBefore());
        }
        return node != null
                && replica.broker.store().chainAt(replica.log(), end).equals(OptionalLong.of(node.chain()));
    }

    /** A replica cuts its log here: what was ever committed and is lost must be in its quarantine. */
    void onCut(SimReplica replica, long from) {
        if (!recovered(replica.uid)) {
            return;
        }
        History history = simulation.oracle().history(replica.uid);
        CommittedLog committed = simulation.oracle().committed(replica.uid);
        History.Node node = history.at(replica.chain());
        while (node != null && node.base() >= from && node.next() > replica.logStart()) {
            History.Node cut = node;
            boolean lost = everCommitted.contains(cut.chain()) && !committed.has(cut);
            Oracle.require(
                    !lost || inQuarantine(replica, cut),
                    "S20",
                    () -> replica + " cuts " + cut + ", which was committed, without a copy in quarantine");
            node = history.at(node.chainBefore());
        }
    }

    /** A replica drops its log for one that begins later. */
    void onReset(SimReplica replica) {
        // A replica that has not heard of the recovery follows the retention of the deposed leader.
        if (!behind(replica)) {
            onCut(replica, 0);
        }
        History.Node last = simulation.oracle().history(replica.uid).at(replica.chain());
        boolean copied = last != null && inQuarantine(replica, last);
        simulation.rare().seen(RareEvents.Kind.RESET_AFTER_QUARANTINE, copied);
    }

    private static boolean inQuarantine(SimReplica replica, History.Node wanted) {
        var quarantine = replica.broker.disk().quarantine();
        for (QuarantinedPart part : quarantine.parts()) {
            if (part.seed().equals(replica.seed) && part.from() <= wanted.base() && wanted.next() <= part.to()) {
                for (RecordBatch batch : quarantine.batches(part)) {
                    if (batch.baseOffset() == wanted.base()
                            && batch.crc() == wanted.crc()
                            && batch.leaderEpoch() == wanted.leaderEpoch()) {
                        return true;
                    }
                }
            }
        }
        return false;
    }
}
