package io.thalweg.broker.simulation.transaction;

import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.simulation.Violation;
import io.thalweg.broker.simulation.coordinator.CoordinatorProcess;
import io.thalweg.metadata.model.PartitionId;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/** Compares what producers did and were told with the final logs and offsets: T1, T2 and T6. */
final class OutcomeOracle {
    private final World world;
    /** The transaction under which each readable record is stored. */
    private final Map<Long, LogOracle.Key> readable = new HashMap<>();

    private final Map<LogOracle.Key, Attempt> owners = new HashMap<>();

    OutcomeOracle(World world) {
        this.world = world;
        for (ModelPartition partition : world.partitions) {
            for (LogOracle.Entry entry : partition.oracle.entries()) {
                if (entry.key != null && !entry.isAborted() && readable.put(entry.recordId, entry.key) != null) {
                    throw new Violation("T2", "record " + entry.recordId + " is readable twice");
                }
            }
        }
    }

    void check(Application application) {
        SortedSet<Long> processed = new TreeSet<>();
        for (Attempt attempt : application.attempts) {
            if (isCommitted(attempt) && attempt.position.isPresent() && !processed.add(attempt.position.getAsLong())) {
                throw new Violation("T6", attempt + " has processed input " + attempt.position.getAsLong() + " again");
            }
        }
        CoordinatorProcess process =
                world.cluster.shards.get(application.groupShard()).leader();
        SortedMap<PartitionId, CommittedOffset> offsets = world.cluster.ask(
                "the last fetch",
                found -> process.groups.offsets(
                        application.group, Set.of(), process.listener("fetch", found, refusal -> {})));
        long committed =
                offsets.values().stream().mapToLong(CommittedOffset::offset).sum();
        if (processed.size() != committed || !processed.tailSet(committed).isEmpty()) {
            throw new Violation(
                    "T1", application.name + " has offset " + committed + " and the output for " + processed);
        }
    }

    private boolean isCommitted(Attempt attempt) {
        boolean committed = attempt.sends.stream().anyMatch(send -> readable.containsKey(send.recordId));
        if (committed) {
            checkCommitted(attempt);
        } else if (attempt.told == Attempt.Told.COMMITTED) {
            throw new Violation("T2", attempt + " was acknowledged, and is lost");
        }
        if (attempt.fenced) {
            world.reach(Situation.FENCED_COMMIT_REQUESTED);
        }
        if (attempt.commitRequested && attempt.told == Attempt.Told.NOTHING) {
            world.reach(committed ? Situation.UNKNOWN_OUTCOME_COMMITTED : Situation.UNKNOWN_OUTCOME_ABORTED);
        }
        return committed;
    }

    private void checkCommitted(Attempt attempt) {
        if (!attempt.commitRequested) {
            throw new Violation("T2", attempt + " is readable, but nobody committed it");
        }
        if (attempt.fenced) {
            throw new Violation("T6", attempt + " committed after a newer init");
        }
        if (attempt.told == Attempt.Told.ABORTED) {
            throw new Violation("T1", attempt + " is readable, but its commit was refused");
        }
        for (Attempt.Send send : attempt.sends) {
            LogOracle.Key key = readable.get(send.recordId);
            if (key == null && send.acknowledged) {
                throw new Violation("T1", attempt + " is torn: record " + send.recordId + " is missing");
            }
            if (key != null && !owners.computeIfAbsent(key, first -> attempt).equals(attempt)) {
                throw new Violation("T2", attempt + " shares " + key + " with " + owners.get(key));
            }
        }
        if (attempt.confirmed < attempt.sends.size()) {
            world.reach(Situation.COMMIT_WITH_BATCH_IN_FLIGHT);
        }
    }
}
