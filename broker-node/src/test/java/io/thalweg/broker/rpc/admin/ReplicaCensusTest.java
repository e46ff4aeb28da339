package io.thalweg.broker.rpc.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Holder;
import io.thalweg.metadata.model.LeaderEpoch;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.Recovery;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.PartitionReplicas;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ReplicaCensusTest {

    @Test
    void shouldNotReportALowerMinimumAsARecovery() {
        var broker = new BrokerId(1);
        List<Holder> holders = List.of(new Holder(broker, BrokerEpoch.NONE));
        var id = new PartitionId(new TopicId(new UUID(2, 2)), 0);
        Partition created = Partition.created(new PartitionUid(1), id, List.of(broker), holders, new LeaderEpoch(5));
        Partition recovered =
                created.withRecovery(broker, holders, new Recovery(6, broker, true, "lost", List.of()), 6);
        var census = new ReplicaCensus((peer, request) -> new CompletableFuture<>());

        List<PartitionReplicas> described = census.of(
                        ClusterImage.empty(new UUID(1, 1)), List.of(created.regrowing(7), recovered.regrowing(7)))
                .join();

        assertThat(described).map(PartitionReplicas::getRecoveriesCount).containsExactly(0, 1);
    }
}
