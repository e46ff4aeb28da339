package io.thalweg.metadata.planning;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Holder;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.RecoveryEvidence;
import java.util.ArrayList;
import java.util.List;

/** Says what a recovery loses or may lose, by comparing the new leader's log with the others'. Pure. */
final class RecoveryLosses {

    private final ClusterImage image;
    private final Partition partition;
    private final RecoveryEvidence leader;
    private final List<String> sentences = new ArrayList<>();

    /**
     * @param leader evidence of the replica that would lead
     */
    RecoveryLosses(ClusterImage image, Partition partition, RecoveryEvidence leader) {
        this.image = image;
        this.partition = partition;
        this.leader = leader;
    }

    /** At least one sentence. */
    List<String> sentences(List<RecoveryEvidence> evidence, List<BrokerId> missing) {
        missing.forEach(this::missing);
        for (RecoveryEvidence other : evidence) {
            if (!other.equals(leader)) {
                compare(other);
            }
        }
        if (leader.damaged()) {
            sentences.add("The new leader's replica is damaged: its unreadable records are lost.");
        }
        if (leader.incomplete()) {
            sentences.add("The new leader's replica" + incompleteness(leader) + " These keys will be lost.");
        }
        long tierEnd = partition.tier().endOffset();
        if (leader.logEnd() < tierEnd) {
            sentences.add("The new leader's log ends below offset " + tierEnd + ", where the records in object storage"
                    + " end: these records are kept, and the log continues at that offset.");
        } else if (leader.logEnd() == 0) {
            sentences.add("The new leader's log is empty: the partition restarts without records.");
        }
        if (sentences.isEmpty()) {
            sentences.add("No replica has more records than broker " + name(leader)
                    + "; any records that all replicas lost are already gone.");
        }
        return List.copyOf(sentences);
    }

    private void missing(BrokerId id) {
        Holder entry = partition.holder(id);
        if (entry != null && image.validated(entry)) {
            sentences.add("Broker " + id
                    + " has every acknowledged record and is not running: start it instead if possible. Records"
                    + " that only this broker has will be lost.");
        } else {
            sentences.add(
                    "Records that only broker " + id + " has will be lost; it did not report the state of its log.");
        }
    }

    private void compare(RecoveryEvidence other) {
        long end = Math.max(leader.logEnd(), partition.tier().endOffset());
        if (other.damaged()) {
            sentences.add("The replica on broker " + name(other) + " is damaged.");
        }
        if (other.incomplete()) {
            sentences.add("The replica on broker " + name(other) + incompleteness(other));
        }
        if (other.lastEpoch() > leader.lastEpoch() && !leader.incomplete()) {
            sentences.add(
                    "Broker " + name(other) + " has reached leader epoch " + other.lastEpoch()
                            + ", later than the new leader's last, " + leader.lastEpoch()
                            + ": records that only it has may have been acknowledged and will be lost, whatever their offsets.");
        }
        if (other.highWatermark() > end) {
            sentences.add("Records " + range(end, other.highWatermark()) + " were committed, according to broker "
                    + name(other) + ", and will be lost.");
        }
        long from = Math.max(end, other.highWatermark());
        if (other.logEnd() > from) {
            sentences.add("Records " + range(from, other.logEnd()) + ", which broker " + name(other)
                    + " has, may have been acknowledged and will be lost.");
        }
    }

    private static String incompleteness(RecoveryEvidence evidence) {
        return " is incomplete. If the topic is compacted or internal, it lacks its clean section or snapshot: the"
                + " keys that were last written below offset " + evidence.logStart() + ".";
    }

    private static String range(long from, long endExclusive) {
        return from + ".." + (endExclusive - 1);
    }

    private static String name(RecoveryEvidence evidence) {
        return evidence.broker().id().toString();
    }
}
