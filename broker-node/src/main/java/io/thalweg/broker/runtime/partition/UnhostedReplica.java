package io.thalweg.broker.runtime.partition;

import io.thalweg.broker.runtime.loop.PartitionLoop;
import io.thalweg.broker.runtime.loop.Turn;
import io.thalweg.broker.runtime.loop.TurnMember;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A replica whose log could not be opened. The metadata may keep it as the leader until its fault is reported, so the
 * report is repeated until the image shows the fault or no longer lists the replica. Only for the loop.
 */
record UnhostedReplica(
        PartitionUid uid,
        BrokerIdentity self,
        FaultReport report,
        PartitionLoop loop,
        LoopProposals proposals,
        Supplier<@Nullable ClusterImage> images)
        implements TurnMember {

    @Override
    public Next onTick(Turn turn) {
        ClusterImage image = images.get();
        Partition partition = image == null ? null : image.partition(uid);
        if (partition == null || !partition.replicas().contains(self.id()) || partition.fault(self.id()) > 0) {
            loop.remove(this);
        } else if (report.due(turn.monotonicMillis())) {
            proposals.fault(self, uid, 0, report.cause());
        }
        return Next.LATER;
    }

    @Override
    public void afterWrite(Turn turn) {}

    @Override
    public void onSynced(Turn turn, long sequence) {}
}
