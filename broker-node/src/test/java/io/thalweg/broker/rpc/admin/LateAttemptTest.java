package io.thalweg.broker.rpc.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.rpc.AttemptHeader;
import io.thalweg.broker.rpc.ScriptedClient;
import io.thalweg.broker.security.quota.ClientActivity;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.CallAttempt;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.planning.AlterationPlan;
import io.thalweg.proto.v1.AlterGroupSettingsRequest;
import io.thalweg.proto.v1.AlterTopicRequest;
import io.thalweg.proto.v1.BrokerSecurityInfo;
import io.thalweg.proto.v1.ChangeVotersRequest;
import io.thalweg.proto.v1.ChangeVotersResponse;
import io.thalweg.proto.v1.CreateTopicRequest;
import io.thalweg.proto.v1.DeleteTopicRequest;
import io.thalweg.proto.v1.DescribeVotersResponse;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** An attempt that the client abandoned is executed after its retry, and after a later change. */
final class LateAttemptTest implements TopicPlanning, VoterGateway {

    private static final CreateTopicRequest CREATE =
            CreateTopicRequest.newBuilder().setName("t").build();
    private static final DeleteTopicRequest DELETE =
            DeleteTopicRequest.newBuilder().setName("t").build();

    private LaggingMetadata metadata = new LaggingMetadata(3, FeatureLevel.CALL_ATTEMPTS);

    @Test
    void shouldNotRecreateADeletedTopic() {
        metadata.holds = true;
        var late = call(1, 1, broker()::createTopic, CREATE);
        metadata.holds = false;
        assertThat(call(1, 2, broker()::createTopic, CREATE).completed).isTrue();
        assertThat(call(2, 1, broker()::deleteTopic, DELETE).completed).isTrue();

        metadata.held.removeFirst().run();

        assertThat(metadata.image().topic("t")).isNull();
        assertThat(late.failure).hasMessageContaining("retried");
    }

    @Test
    void shouldNotDeleteARecreatedTopic() {
        metadata.elsewhere(metadata.creation("t"));
        assertThat(call(1, 2, broker()::deleteTopic, DELETE).completed).isTrue();
        metadata.elsewhere(metadata.creation("t"));

        assertThat(call(1, 1, broker()::deleteTopic, DELETE).failure).hasMessageContaining("retried");
        assertThat(metadata.image().topic("t")).isNotNull();
    }

    @Test
    void shouldNotUndoALaterSetting() {
        String key = "consumer.session.timeout.ms";
        var request = AlterGroupSettingsRequest.newBuilder()
                .setGroup("g")
                .putSet(key, "50000")
                .build();
        assertThat(call(1, 2, broker()::alterGroupSettings, request).completed).isTrue();
        metadata.elsewhere(new Command.ConfigureGroup("g", Map.of(), List.of(key)));

        assertThat(call(1, 1, broker()::alterGroupSettings, request).failure).hasMessageContaining("retried");
        assertThat(metadata.image().groupSettings("g")).isEmpty();
    }

    @Test
    void shouldNotProposeAttemptsThatOlderVotersCannotRead() {
        metadata = new LaggingMetadata(3, FeatureLevel.CALL_ATTEMPTS - 1);

        assertThat(call(1, 2, broker()::createTopic, CREATE).completed).isTrue();
        assertThat(metadata.proposed).noneMatch(Command.Attempt.class::isInstance);
    }

    private <Q, A> ScriptedClient<A> call(int id, int number, BiConsumer<Q, StreamObserver<A>> method, Q request) {
        ScriptedClient<A> client = new ScriptedClient<>();
        Context.current()
                .withValue(AttemptHeader.ATTEMPT, new CallAttempt(new UUID(0, id), number))
                .run(() -> method.accept(request, client));
        while (metadata.view.image().index() < metadata.image().index()) {
            metadata.catchUp();
        }
        return client;
    }

    private AdminEndpoint broker() {
        return new AdminEndpoint(
                new SecurityCensus(
                        new BrokerId(1),
                        BrokerSecurityInfo::getDefaultInstance,
                        (peer, request) -> new CompletableFuture<>()),
                metadata.view,
                new StandingPartitions(),
                metadata,
                this,
                new TopicRules(this, () -> (before, after, sizes) -> CompletableFuture.completedFuture(List.of())),
                (peer, request) -> new CompletableFuture<>(),
                new LocalSignals(() -> 0, new ClientActivity(() -> 0)),
                () -> 2,
                new AdminEndpoint.Settings("peer", 45_000));
    }

    @Override
    public TopicPlanning.Plan plan(ClusterImage image, CreateTopicRequest request) {
        return new TopicPlanning.Plan(metadata.creation(request.getName()), List.of());
    }

    @Override
    public AlterationPlan.Planned plan(ClusterImage image, AlterTopicRequest request) {
        throw new AssertionError("not used");
    }

    @Override
    public CompletableFuture<DescribeVotersResponse> list() {
        throw new AssertionError("not used");
    }

    @Override
    public CompletableFuture<ChangeVotersResponse> change(ChangeVotersRequest request) {
        throw new AssertionError("not used");
    }
}
