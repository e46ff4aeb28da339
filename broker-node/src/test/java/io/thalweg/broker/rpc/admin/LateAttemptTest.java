package io.thalweg.broker.rpc.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.rpc.AttemptHeader;
import io.thalweg.broker.rpc.ScriptedClient;
import io.thalweg.broker.rpc.StoredResponses;
import io.thalweg.broker.security.quota.ClientActivity;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.ItemOutcome;
import io.thalweg.metadata.command.ReplicaMove;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.CallAttempt;
import io.thalweg.metadata.model.CallResponse;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.RecoveryEvidence;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicDefaults;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.VoterSet;
import io.thalweg.metadata.planning.AlterationPlan;
import io.thalweg.proto.v1.AlterGroupSettingsRequest;
import io.thalweg.proto.v1.AlterTopicRequest;
import io.thalweg.proto.v1.BrokerSecurityInfo;
import io.thalweg.proto.v1.CancelReassignmentRequest;
import io.thalweg.proto.v1.ChangeVotersRequest;
import io.thalweg.proto.v1.ChangeVotersResponse;
import io.thalweg.proto.v1.CreateTopicRequest;
import io.thalweg.proto.v1.CreateTopicResponse;
import io.thalweg.proto.v1.DecommissionBrokerRequest;
import io.thalweg.proto.v1.DeleteTopicRequest;
import io.thalweg.proto.v1.DescribeVotersResponse;
import io.thalweg.proto.v1.EnableTieringRequest;
import io.thalweg.proto.v1.FinaliseFeatureLevelRequest;
import io.thalweg.proto.v1.ReassignPartitionsRequest;
import io.thalweg.proto.v1.WriterMetadata;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An attempt that a client or its broker abandoned is executed, before or after its retry. */
final class LateAttemptTest implements TopicPlanning, VoterGateway {

    private static final CreateTopicRequest CREATE =
            CreateTopicRequest.newBuilder().setName("t").build();
    private static final DeleteTopicRequest DELETE =
            DeleteTopicRequest.newBuilder().setName("t").build();

    private int voterChanges;
    private LaggingMetadata metadata = new LaggingMetadata(3);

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
    void shouldConfirmACreationOnlyToItsOwnRetry() {
        CreateTopicResponse lost =
                call(1, 1, broker()::createTopic, CREATE).heard.get(0);

        var retry = call(1, 2, broker()::createTopic, CREATE);

        assertThat(retry.heard).containsExactly(lost);
        assertThat(call(2, 2, broker()::createTopic, CREATE).failure).hasMessageContaining("exists");

        Topic topic = metadata.topic("t");
        metadata.elsewhere(new Command.AlterTopic(
                topic.id(), topic.version(), Map.of("retention.ms", "60000"), Set.of(), 1, List.of()));
        assertThat(call(1, 3, broker()::createTopic, CREATE).heard).containsExactly(lost);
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
    void shouldConfirmADeletionThatAnEarlierCopyApplied() {
        Command.CreateTopic creation = metadata.creation("t");
        metadata.elsewhere(creation);
        metadata.earlierCopies.add(copy -> {
            metadata.elsewhere(copy);
            metadata.elsewhere(new Command.ForgetTopic(creation.topic()));
        });

        assertThat(call(1, 1, broker()::deleteTopic, DELETE).completed).isTrue();
    }

    @Test
    void shouldNotRefuseACreationThatAnEarlierCopyApplied() {
        metadata.earlierCopies.add(copy -> {
            metadata.elsewhere(copy);
            metadata.elsewhere(new Command.DeleteTopic(metadata.topic("t").id()));
        });

        assertThat(call(1, 1, broker()::createTopic, CREATE).completed).isTrue();
        assertThat(metadata.image().topic("t")).isNull();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldFenceACopyThatIsStillInTransit(boolean withHeader) {
        List<Command> late = new ArrayList<>();
        metadata.earlierCopies.add(late::add);
        BiConsumer<CreateTopicRequest, StreamObserver<CreateTopicResponse>> create = (request, client) ->
                (withHeader ? Context.current() : Context.ROOT).run(() -> broker().createTopic(request, client));
        assertThat(call(1, 1, create, CREATE).completed).isTrue();
        TopicId topic = metadata.topic("t").id();
        metadata.elsewhere(new Command.DeleteTopic(topic));
        metadata.elsewhere(new Command.ForgetTopic(topic));

        metadata.apply(late.get(0));

        assertThat(metadata.image().topic("t")).isNull();
    }

    @Test
    void shouldNotRefuseAFeatureLevelThatIsFinalised() {
        metadata.holds = true;
        var request = FinaliseFeatureLevelRequest.newBuilder()
                .setLevel(FeatureLevel.SUPPORTED)
                .build();
        var client = call(1, 1, broker()::finaliseFeatureLevel, request);
        metadata.reachable = false;

        metadata.held.removeFirst().run();

        assertThat(client.failure).hasMessageContaining("may have taken effect");
    }

    @Test
    void shouldNotRefuseAnItemThatAnEarlierCopyApplied() {
        metadata.elsewhere(metadata.creation("t"));
        Topic topic = metadata.topic("t");
        var move = new ReplicaMove(
                topic.partitions().get(0), topic.version(), List.of(new BrokerId(1), new BrokerId(2)), 0);
        metadata.earlierCopies.add(copy -> {
            assertThat(metadata.apply(copy)).isEqualTo(CommandReply.items(List.of(ItemOutcome.ACCEPTED)));
            metadata.elsewhere(new Command.DeleteTopic(topic.id()));
        });

        var outcome = metadata.changes.items(new Command.Reassign(List.of(move)));
        metadata.catchUp();

        assertThat(outcome.join().items()).containsExactly(ItemOutcome.ACCEPTED);
    }

    @Test
    void shouldConfirmARecoveryThatAnEarlierCopyApplied() {
        metadata.elsewhere(metadata.creation("t"));
        List<BrokerIdentity> brokers =
                metadata.image().brokers().stream().map(Broker::identity).toList();
        metadata.elsewhere(new Command.FenceBrokers(brokers.subList(0, 1)));
        metadata.elsewhere(new Command.FenceBrokers(brokers.subList(1, 3)));
        metadata.elsewhere(new Command.ActivateBroker(brokers.get(0)));
        Partition partition = metadata.image().partitions().iterator().next();
        var evidence = List.of(new RecoveryEvidence(brokers.get(0), 0, 0, 0, 0, false));
        metadata.earlierCopies.add(metadata::elsewhere);

        var outcome = metadata.changes.propose(
                new Command.RecoverLeader(
                        partition.uid(), partition.leaderEpoch(), partition.version(), evidence, true, "lost", null, 0),
                true);
        metadata.catchUp();

        assertThat(outcome.join().reply()).isEqualTo(CommandReply.done());
    }

    @Test
    void shouldReturnTheFirstResultInsteadOfUndoingANewerChange() {
        var created = call(1, 1, broker()::createTopic, CREATE);
        assertThat(call(1, 1, broker()::createTopic, CREATE).heard).isEqualTo(created.heard);
        var deleted = call(2, 1, broker()::deleteTopic, DELETE);
        metadata.elsewhere(metadata.creation("t"));
        Topic newer = metadata.topic("t");

        var retry = call(2, 2, broker()::deleteTopic, DELETE);

        assertThat(metadata.image().topic("t")).isEqualTo(newer);
        assertThat(retry.heard).hasSize(1).isEqualTo(deleted.heard);
        assertThat(call(1, 2, broker()::createTopic, CREATE).heard).hasSize(1).isEqualTo(created.heard);
    }

    @Test
    void shouldApplyOnlyOneCopyOfAProposalWithoutAHeader() {
        BrokerId id = new BrokerId(3);
        metadata.earlierCopies.add(copy -> {
            metadata.elsewhere(copy);
            metadata.elsewhere(new Command.DrainBroker(id, false));
        });

        var outcome = metadata.changes.accepted(new Command.DrainBroker(id, true), false);
        metadata.catchUp();

        assertThat(outcome).isCompleted();
        assertThat(metadata.image().brokers()).noneMatch(Broker::draining);
        assertThat(metadata.proposed).hasSize(1);
    }

    @Test
    void shouldChangeTheVotersOnce() {
        var request = ChangeVotersRequest.newBuilder().setAddBroker(3).build();
        var first = call(1, 2, broker()::changeVoters, request);

        assertThat(call(1, 3, broker()::changeVoters, request).heard).hasSize(1).isEqualTo(first.heard);
        assertThat(call(1, 1, broker()::changeVoters, request).failure).hasMessageContaining("retried");
        assertThat(voterChanges).isOne();
    }

    @Test
    void shouldShortenAResponseThatIsTooLargeToStore() {
        var response = CreateTopicResponse.newBuilder().setPartitions(3).putConfig("a", "b");
        CallResponse expected = StoredResponses.encode(response.build());

        response.addAllWarnings(Collections.nCopies(1_000, "w".repeat(100)));

        assertThat(StoredResponses.encode(response.build())).isEqualTo(expected);
    }

    @Test
    void shouldNotBeginCanceledMovesAgain() {
        metadata = new LaggingMetadata(4, FeatureLevel.SUPPORTED);
        metadata.elsewhere(metadata.creation("t"));
        var request = ReassignPartitionsRequest.newBuilder();
        request.addMovesBuilder().setTopic("t").addAllTo(List.of(1, 2, 4));
        metadata.earlierCopies.add(metadata::elsewhere);
        var first = response(call(1, 1, broker()::reassignPartitions, request.build()));
        var cancel = CancelReassignmentRequest.newBuilder().setTopic("t").build();
        var canceled = response(call(2, 1, broker()::cancelReassignment, cancel));

        var retry = response(call(1, 2, broker()::reassignPartitions, request.build()));

        assertThat(retry.getBegunList()).hasSize(1).isEqualTo(first.getBegunList());
        assertThat(MoveBatches.moving(metadata.image())).isEmpty();
        assertThat(response(call(2, 2, broker()::cancelReassignment, cancel))).isEqualTo(canceled);
    }

    @Test
    void shouldConfirmADecommissionOfSeveralCommands() {
        metadata = new LaggingMetadata(4, FeatureLevel.SUPPORTED);
        var request = DecommissionBrokerRequest.newBuilder().setBrokerId(4).build();

        assertThat(response(call(1, 1, broker()::decommissionBroker, request)).getRemoved())
                .isTrue();
        assertThat(response(call(1, 2, broker()::decommissionBroker, request)).getRemoved())
                .isTrue();
    }

    @Test
    void shouldTellARetryThatItsCallEnabledTiering() {
        var request = EnableTieringRequest.newBuilder()
                .setLocation("s3://bucket/path")
                .build();
        var first = response(call(1, 1, broker()::enableTiering, request));

        assertThat(response(call(1, 2, broker()::enableTiering, request))).isEqualTo(first);
    }

    /** Some calls continue on another thread. */
    private <A> A response(ScriptedClient<A> client) {
        await().pollInterval(Duration.ofMillis(1)).atMost(Duration.ofMinutes(1)).until(() -> {
            metadata.catchUp();
            return client.completed || client.failure != null;
        });
        assertThat(client.failure).isNull();
        return client.heard.get(0);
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
                        () -> 0,
                        () -> false,
                        new ClientActivity(() -> 0),
                        List::of,
                        () -> false,
                        () -> VoterSet.UNKNOWN),
                () -> 2,
                new AdminEndpoint.Settings("peer", 45_000, () -> TopicDefaults.NONE));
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
        return CompletableFuture.completedFuture(DescribeVotersResponse.getDefaultInstance());
    }

    @Override
    public CompletableFuture<ChangeVotersResponse> change(ChangeVotersRequest request) {
        var response = ChangeVotersResponse.newBuilder();
        response.getVotersBuilder().setIndex(++voterChanges);
        return CompletableFuture.completedFuture(response.build());
    }
}
