package io.thalweg.broker.runtime.partition;

import io.thalweg.broker.log.QuarantinedPart;
import io.thalweg.broker.replication.PartitionReplica;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells the operator and the replica how a copy to quarantine has ended. For any thread. */
final class QuarantineOutcome implements QuarantineCopy.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(QuarantineOutcome.class);

    private final HostedPartition partition;
    private final PartitionEnvironment environment;
    private final QuarantineCopy.Source source;
    private final QuarantinedPart part;
    private final boolean previous;

    /** @param previous whether the part is the replica's previous log */
    QuarantineOutcome(
            HostedPartition partition,
            PartitionEnvironment environment,
            QuarantineCopy.Source source,
            QuarantinedPart part,
            boolean previous) {
        this.source = source;
        this.partition = partition;
        this.environment = environment;
        this.part = part;
        this.previous = previous;
    }

    @Override
    public void copied(long bytes) {
        LOG.warn(
                "Partition {}: records {} to {} are in quarantine: after the recovery of epoch {} the leader does not"
                        + " have them, and they are truncated from the log.",
                partition.name().text(),
                part.from(),
                part.to() - 1,
                part.recoveryEpoch());
        environment.listener().quarantined(partition.name().id(), part.to() - part.from(), bytes);
        partition.tell(previous ? replica -> replica.onPreviousQuarantined(true) : PartitionReplica::onQuarantined);
    }

    @Override
    public void failed(String cause, boolean damaged) {
        if (!previous) {
            partition.tell(replica -> replica.onQuarantineFailed(cause));
        } else if (damaged) {
            new QuarantineSalvage(source, part, new Salvaged()).proceed();
        } else {
            retryLater();
        }
    }

    private void retryLater() {
        LOG.error(
                "Partition {}: the previous log cannot be copied to quarantine. It is kept, and the copy will be"
                        + " retried.",
                partition.name().text());
        partition.tell(replica -> replica.onPreviousQuarantined(false));
    }

    /** The log stays in the store, because it may have the only copy of the damaged batches. */
    private final class Salvaged implements QuarantineCopy.Listener {
        @Override
        public void copied(long bytes) {
            if (bytes > 0) {
                environment.listener().quarantined(partition.name().id(), part.to() - part.from(), bytes);
            }
            keep("Its readable records are in quarantine");
        }

        @Override
        public void failed(String cause, boolean damaged) {
            if (damaged) {
                keep("Only some of its readable records may be in quarantine");
            } else {
                retryLater();
            }
        }

        private void keep(String result) {
            LOG.error(
                    "Partition {}: the previous log is damaged, and is kept. {}. To free its space, move the replica"
                            + " to another broker.",
                    partition.name().text(),
                    result);
            partition.tell(PartitionReplica::onPreviousDamaged);
        }
    }
}
