package io.thalweg.broker.rpc.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.rpc.ScriptedClient;
import io.thalweg.broker.security.quota.ClientActivity;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.TopicDefaults;
import io.thalweg.metadata.model.VoterSet;
import io.thalweg.metadata.planning.AlterationPlan;
import io.thalweg.proto.v1.AlterTopicRequest;
import io.thalweg.proto.v1.BrokerCondition;
import io.thalweg.proto.v1.BrokerSecurityInfo;
import io.thalweg.proto.v1.ChangeVotersRequest;
import io.thalweg.proto.v1.ChangeVotersResponse;
import io.thalweg.proto.v1.CreateTopicRequest;
import io.thalweg.proto.v1.DescribeClusterRequest;
import io.thalweg.proto.v1.DescribeClusterResponse;
import io.thalweg.proto.v1.DescribeVotersResponse;
import io.thalweg.proto.v1.ReportReplicasRequest;
import io.thalweg.proto.v1.ReportReplicasResponse;
import io.thalweg.proto.v1.WriterMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Broker 1 of three, which lead nothing, is asked about the cluster. */
final class AdminEndpointTest implements ReplicaAsker, TopicPlanning, VoterGateway {
    private final LaggingMetadata metadata = new LaggingMetadata(3);
    private final List<Endpoint> asked = new ArrayList<>();
    private final CompletableFuture<ReportReplicasResponse> others = new CompletableFuture<>();
    private final ScriptedClient<DescribeClusterResponse> client = new ScriptedClient<>();
    private final AdminEndpoint admin = new AdminEndpoint(
            new SecurityCensus(new BrokerId(1), BrokerSecurityInfo::getDefaultInstance, this),
            metadata.view,
            new StandingPartitions(),
            metadata.changes,
            this,
            new TopicRules(
                    this,
                    () -> (before, after, force, sizes) -> CompletableFuture.completedFuture(List.of()),
                    UndoPolicy.NONE),
            new AdminEndpoint.PeerWork(
                    (peer, request) -> new CompletableFuture<>(),
                    TierEnablerTest.enabler(),
                    (_, _) -> WriterMetadata.WRITER_METADATA_UNSPECIFIED),
            new LocalSignals(
                    () -> 0, () -> false, new ClientActivity(() -> 0), List::of, () -> false, () -> VoterSet.UNKNOWN),
            () -> 2,
            new AdminEndpoint.Settings("peer", 45_000, () -> TopicDefaults.NONE));

    /**
     * Clients describe the cluster for lists of groups and while they drain: they must not wait for a broker that
     * hangs.
     */
    @Test
    void shouldDescribeTheClusterWithoutAskingTheOthers() {
        admin.describeCluster(DescribeClusterRequest.getDefaultInstance(), client);

        assertThat(asked).isEmpty();
        assertThat(client.heard).singleElement().satisfies(answer -> {
            assertThat(answer.getBrokersCount()).isEqualTo(3);
            assertThat(answer.getMetadataLeader()).isEqualTo(2);
            assertThat(answer.getBrokersAsked()).isFalse();
        });
    }

    @Test
    void shouldAskTheOthersForTheHealth() {
        admin.describeCluster(
                DescribeClusterRequest.newBuilder().setCheckHealth(true).build(), client);

        assertThat(asked)
                .containsOnly(new Endpoint("b2", 7401), new Endpoint("b3", 7401))
                .as("condition and security")
                .hasSize(4);
        assertThat(client.heard).isEmpty();

        others.complete(ReportReplicasResponse.newBuilder()
                .setCondition(BrokerCondition.newBuilder().setDiskFull(true))
                .build());

        assertThat(client.heard).singleElement().satisfies(answer -> {
            assertThat(answer.getBrokersAsked()).isTrue();
            assertThat(answer.getProblemsList()).hasSize(2).allMatch(problem -> problem.contains("rejects writes"));
        });
    }

    @Override
    public CompletableFuture<ReportReplicasResponse> report(Endpoint peer, ReportReplicasRequest request) {
        asked.add(peer);
        return others.copy();
    }

    @Override
    public Plan plan(ClusterImage image, CreateTopicRequest request) {
        throw new AssertionError("these tests plan nothing and ask no voters");
    }

    @Override
    public AlterationPlan.Planned plan(ClusterImage image, AlterTopicRequest request) {
        throw new AssertionError("these tests plan nothing and ask no voters");
    }

    @Override
    public CompletableFuture<DescribeVotersResponse> list() {
        throw new AssertionError("these tests plan nothing and ask no voters");
    }

    @Override
    public CompletableFuture<ChangeVotersResponse> change(ChangeVotersRequest request) {
        throw new AssertionError("these tests plan nothing and ask no voters");
    }
}
