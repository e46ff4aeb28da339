package io.thalweg.broker.simulation;

import io.thalweg.broker.runtime.partition.ReplicaLogs;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.RecoveryEvidence;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Checks what the beginning of an epoch guarantees, whether it is an EpochStart batch or an adoption. */
final class EpochOracle {
    /**
     * A log that was offered for a recovery, as the oracle found it.
     *
     * @param epoch the newest epoch whose beginning the log has
     */
    private record Offered(long chain, long epoch) {}

    private final Oracle oracle;
    private final IdentityHashMap<RecoveryEvidence, Offered> offers = new IdentityHashMap<>();
    /** By partition and leader epoch: the chain hash of the leader's log when it was established. */
    private final Map<PartitionUid, TreeMap<Long, Long>> established = new HashMap<>();

    EpochOracle(Oracle oracle) {
        this.oracle = oracle;
    }

    /** A replica reports this evidence; everything that it has requested is written. */
    void onEvidence(SimReplica replica, RecoveryEvidence evidence) {
        History.Node last = oracle.history(replica.uid).at(replica.chain());
        long adopted = ReplicaLogs.adoptedEpoch(replica.broker.store(), replica.log());
        offers.put(evidence, new Offered(replica.chain(), Math.max(adopted, last == null ? 0 : last.leaderEpoch())));
    }

    /**
     * Z2: a recovery keeps a committed record if an undamaged candidate has the record and the beginning of the epoch
     * that committed it. Candidates that have not reached the previous recovery prove nothing.
     */
    void onRecovery(Command.RecoverLeader recover, BrokerId winner, long previousRecovery) {
        PartitionUid uid = recover.partition();
        long kept = recover.evidence().stream()
                .filter(evidence -> evidence.broker().id().equals(winner))
                .mapToLong(evidence -> committedPrefix(uid, offered(evidence)))
                .findFirst()
                .orElseThrow();
        for (RecoveryEvidence evidence : recover.evidence()) {
            Offered other = offered(evidence);
            long vouched =
                    Math.min(committedPrefix(uid, other), oracle.committed(uid).endBefore(other.epoch + 1));
            Oracle.require(
                    evidence.damaged()
                            || other.epoch < previousRecovery
                            || vouched <= Math.max(kept, evidence.logStart()),
                    "Z2",
                    () -> "the recovery of " + uid + " keeps the records below " + kept + ", but " + evidence
                            + " has those below " + vouched);
        }
    }

    private Offered offered(RecoveryEvidence evidence) {
        return Objects.requireNonNull(offers.get(evidence));
    }

    private long committedPrefix(PartitionUid uid, Offered log) {
        History history = oracle.history(uid);
        History.Node node = history.at(log.chain);
        while (node != null && !oracle.committed(uid).has(node)) {
            node = history.at(node.chainBefore());
        }
        return node == null ? 0 : node.next();
    }

    void onEstablished(SimReplica replica, long epoch) {
        established.computeIfAbsent(replica.uid, unused -> new TreeMap<>()).put(epoch, replica.chain());
    }

    /** Z3: once a leader is established, only a recovery can commit a batch of an earlier epoch that it lacks. */
    void onCommitted(PartitionUid uid, History.Node batch) {
        established
                .getOrDefault(uid, new TreeMap<>())
                .tailMap(batch.leaderEpoch(), false)
                .forEach((epoch, chain) -> Oracle.require(
                        oracle.recoveries().deposed(uid, epoch)
                                || oracle.history(uid).path(batch.chain(), chain) != null,
                        "Z3",
                        () -> batch + " of " + uid + " is committed, but the established leader of epoch " + epoch
                                + " lacked it"));
    }
}
