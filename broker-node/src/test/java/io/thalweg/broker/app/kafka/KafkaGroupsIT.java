package io.thalweg.broker.app.kafka;

import static io.thalweg.broker.app.TestCluster.soon;
import static io.thalweg.broker.app.kafka.GroupRequests.position;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.thalweg.broker.app.RawClient;
import io.thalweg.proto.v1.CommitOffsetsRequest;
import io.thalweg.proto.v1.DescribeGroupRequest;
import io.thalweg.proto.v1.FetchOffsetsRequest;
import io.thalweg.proto.v1.GroupServiceGrpc;
import io.thalweg.proto.v1.OffsetCommit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.SubscriptionPattern;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.GroupSubscribedToTopicException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.errors.UnreleasedInstanceIdException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Groups as Kafka's own consumer and admin client see them, beside members of our own protocol. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KafkaGroupsIT {
    private static final Duration POLL = Duration.ofMillis(20);

    @TempDir
    private static Path folder;

    private static KafkaCluster cluster;
    private static Admin admin;

    /** Of each test's topic and group. */
    private String name;

    @BeforeAll
    static void start() {
        cluster = KafkaCluster.start(folder, 3);
        admin = cluster.admin("retry.backoff.ms", "20");
    }

    @BeforeEach
    void prepare(TestInfo test) {
        name = test.getTestMethod().orElseThrow().getName();
        cluster.createTopic(name, 2, Map.of());
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @Test
    void shouldSetListAndDeletePositions() throws Exception {
        var first = new OffsetAndMetadata(7, Optional.of(3), "by hand");
        var all = new ListConsumerGroupOffsetsSpec();

        admin.alterConsumerGroupOffsets(name, Map.of(partition(0), first, partition(1), new OffsetAndMetadata(9)))
                .all()
                .get();
        admin.deleteConsumerGroupOffsets(name, Set.of(partition(1))).all().get();

        assertThat(admin.listConsumerGroupOffsets(Map.of(name, all, "other", all))
                        .all()
                        .get())
                .isEqualTo(Map.of(name, Map.of(partition(0), first), "other", Map.of()));
        assertThat(listed(new ListGroupsOptions().inGroupStates(Set.of(GroupState.EMPTY))))
                .containsOnlyOnce(name);
        assertThat(listed(new ListGroupsOptions().inGroupStates(Set.of(GroupState.STABLE))))
                .doesNotContain(name);
        assertThat(described().groupState()).isEqualTo(GroupState.EMPTY);
        admin.deleteConsumerGroups(List.of(name)).all().get();
        assertThat(positions()).isEmpty();
        assertThatThrownBy(this::described).hasCauseInstanceOf(GroupIdNotFoundException.class);
        assertThatThrownBy(() -> admin.deleteConsumerGroups(List.of(name)).all().get())
                .hasCauseInstanceOf(GroupIdNotFoundException.class);
    }

    @Test
    void shouldGoOnFromOneKindOfClientToTheNext() throws Exception {
        long first = nativeClient().produce(name, 0, "a", "b", "c").getBaseOffset();
        commitNatively(0, first + 1, -1);

        List<String> read = new ArrayList<>();
        for (String protocol : List.of("classic", "consumer")) {
            try (var consumer = consumer(protocol, "max.poll.records", "1")) {
                consumer.subscribe(List.of(name));
                int before = read.size();
                pollUntil(
                        () -> consumer.poll(POLL).forEach(record -> read.add(record.value())),
                        () -> read.size() > before);
                consumer.commitSync();

                assertThat(described().type()).isEqualTo(GroupType.parse(protocol));
                assertThat(groups().describeGroup(DescribeGroupRequest.newBuilder()
                                        .setGroup(name)
                                        .build())
                                .getMembersList())
                        .singleElement()
                        .satisfies(member -> assertThat(member.getOwned(0).getPartitionsList())
                                .containsOnly(0, 1));
            }
        }

        assertThat(read).containsExactly("b", "c");
        assertThat(groups().fetchOffsets(
                                FetchOffsetsRequest.newBuilder().setGroup(name).build())
                        .getOffsets(0)
                        .getOffset())
                .isEqualTo(first + 3);
    }

    @Test
    void shouldShowNoNegativeLagBehindControlRecords() throws Exception {
        long end = nativeClient().produce(name, 0, "a").getBaseOffset() + 1;
        nativeClient().leaveGap(name, end, end + 1);
        commitNatively(0, end + 1, 5);
        commitNatively(1, 100, 1L << 40);

        soon(() -> assertThat(positions())
                .isEqualTo(Map.of(partition(0), new OffsetAndMetadata(end), partition(1), new OffsetAndMetadata(100))));

        var own = new OffsetAndMetadata(end + 1);
        admin.alterConsumerGroupOffsets(name, Map.of(partition(0), own)).all().get();
        assertThat(positions()).containsEntry(partition(0), own);
    }

    @Test
    void shouldShareAGroupBetweenKafkaAndNativeMembers() throws Exception {
        try (var consumer = consumer("consumer", "client.id", "kafka")) {
            consumer.subscribe(new SubscriptionPattern(name + ".*"));
            pollUntil(() -> consumer.poll(POLL), () -> owned(consumer).size() == 2);

            try (var own = new NativeMember(cluster.brokers().channel(coordinator()), name, name)) {
                pollUntil(
                        () -> {
                            assertThat(own.owned()).noneMatch(owned(consumer)::contains);
                            consumer.poll(POLL);
                        },
                        () -> own.owned().size() == 1);

                assertThat(owned(consumer)).hasSize(1).doesNotContainAnyElementsOf(own.owned());
                var expected = List.of(tuple("kafka", owned(consumer)), tuple("native", own.owned()));
                assertThat(described().members())
                        .extracting(MemberDescription::clientId, KafkaGroupsIT::owned)
                        .hasSameElementsAs(expected);
                assertThat(admin.describeClassicGroups(List.of(name))
                                .all()
                                .get()
                                .values())
                        .flatExtracting(group -> group.members())
                        .extracting(MemberDescription::clientId, KafkaGroupsIT::owned)
                        .hasSameElementsAs(expected);
                assertThat(listed(new ListGroupsOptions().withTypes(Set.of(GroupType.CONSUMER))))
                        .contains(name);
                assertThat(listed(new ListGroupsOptions().withTypes(Set.of(GroupType.CLASSIC))))
                        .doesNotContain(name);
                assertToolsCannotChangeTheGroup();
            }
            pollUntil(() -> consumer.poll(POLL), () -> owned(consumer).size() == 2);
        }
    }

    private void assertToolsCannotChangeTheGroup() {
        assertThatThrownBy(() -> admin.deleteConsumerGroups(List.of(name)).all().get())
                .hasCauseInstanceOf(GroupNotEmptyException.class);
        assertThatThrownBy(() -> admin.deleteConsumerGroupOffsets(name, Set.of(partition(0)))
                        .all()
                        .get())
                .hasCauseInstanceOf(GroupSubscribedToTopicException.class);
        assertThatThrownBy(() -> admin.alterConsumerGroupOffsets(name, Map.of(partition(0), new OffsetAndMetadata(0)))
                        .all()
                        .get())
                .hasCauseInstanceOf(UnknownMemberIdException.class);
    }

    @Test
    void shouldGiveAStaticIdToTheNextProcessOnlyWhenTheFormerHasStopped() throws Exception {
        String[] settings = {"group.instance.id", "pod-0", "group.remote.assignor", "range"};
        try (var first = consumer("consumer", settings);
                var copy = consumer("consumer", settings)) {
            first.subscribe(List.of(name));
            pollUntil(() -> first.poll(POLL), () -> owned(first).size() == 2);
            copy.subscribe(List.of(name));

            assertThatThrownBy(() -> copy.poll(Duration.ofMinutes(1)))
                    .isInstanceOf(UnreleasedInstanceIdException.class);
        }
        soon(() -> assertThat(described().members())
                .extracting(MemberDescription::memberEpoch)
                .containsExactly(Optional.of(-2)));

        try (var next = consumer("consumer", settings)) {
            next.subscribe(List.of(name));
            pollUntil(() -> next.poll(POLL), () -> owned(next).size() == 2);
            assertThat(described().partitionAssignor()).isEqualTo("range");
        }
    }

    @Test
    void shouldAnswerEachPartitionOfACommitByItselfInEveryVersion() {
        var requests = new GroupRequests(name);
        try (RawKafka raw = cluster.raw(coordinator());
                RawKafka wrong = cluster.raw(coordinator() % 3 + 1)) {
            for (int version = 2; version <= 9; version++) {
                var commit = requests.commit(
                        position(0, version, "m"),
                        position(1, 1, "x".repeat(4_097)),
                        position(1, -2, ""),
                        position(2, 1, ""));
                int fetchVersion = Math.min(version - 1, 7);

                assertThat(GroupRequests.errors(raw.ask(commit, version, OffsetCommitResponseData.class)))
                        .containsExactly(
                                Errors.NONE,
                                Errors.OFFSET_METADATA_TOO_LARGE,
                                Errors.NONE,
                                Errors.UNKNOWN_TOPIC_OR_PARTITION);
                assertThat(raw.ask(requests.fetch(0, 1, 2), fetchVersion, OffsetFetchResponseData.class)
                                .topics()
                                .get(0)
                                .partitions())
                        .extracting(OffsetFetchResponsePartition::committedOffset)
                        .containsExactly((long) version, -2L, -1L);
            }
            assertThat(GroupRequests.errors(
                            wrong.ask(requests.commit(position(0, 1, "")), 9, OffsetCommitResponseData.class)))
                    .containsExactly(Errors.NOT_COORDINATOR);
            assertThat(wrong.ask(requests.fetch(0), 1, OffsetFetchResponseData.class)
                            .topics()
                            .get(0)
                            .partitions()
                            .get(0)
                            .errorCode())
                    .isEqualTo(Errors.NOT_COORDINATOR.code());
            assertThat(wrong.ask(requests.fetch(0), 2, OffsetFetchResponseData.class)
                            .errorCode())
                    .isEqualTo(Errors.NOT_COORDINATOR.code());
        }
    }

    @Test
    void shouldDescribeAndListInEveryVersion() {
        commitNatively(0, 0, 0);
        try (RawKafka raw = cluster.raw(coordinator())) {
            for (int version = 0; version <= 5; version++) {
                var describe = new DescribeGroupsRequestData().setGroups(List.of(name, ""));
                var find = version < 4
                        ? new FindCoordinatorRequestData().setKey("")
                        : new FindCoordinatorRequestData().setCoordinatorKeys(List.of(name, ""));
                var found = raw.ask(find, version, FindCoordinatorResponseData.class);
                int listVersion = version;

                assertThat(
                                version < 4
                                        ? found.errorCode()
                                        : found.coordinators().get(1).errorCode())
                        .isEqualTo(Errors.INVALID_GROUP_ID.code());
                assertThat(raw.ask(describe, version, DescribeGroupsResponseData.class)
                                .groups())
                        .extracting(group -> Errors.forCode(group.errorCode()), group -> group.groupState())
                        .containsExactly(tuple(Errors.NONE, "Empty"), tuple(Errors.INVALID_GROUP_ID, ""));
                soon(() -> assertThat(raw.ask(new ListGroupsRequestData(), listVersion, ListGroupsResponseData.class)
                                .groups())
                        .anyMatch(group -> group.groupId().equals(name)));
            }
        }
    }

    @Test
    void shouldSayWhatIsWrongWithAHeartbeat() {
        var requests = new GroupRequests(name);
        try (RawKafka raw = cluster.raw(coordinator())) {
            Function<ConsumerGroupHeartbeatRequestData, Errors> error =
                    request -> Errors.forCode(raw.ask(request, 1, ConsumerGroupHeartbeatResponseData.class)
                            .errorCode());

            assertThat(error.apply(requests.join())).isEqualTo(Errors.INVALID_REQUEST);
            assertThat(error.apply(requests.join().setMemberId("m").setServerAssignor("sticky")))
                    .isEqualTo(Errors.UNSUPPORTED_ASSIGNOR);
            assertThat(error.apply(requests.join().setMemberId("m").setSubscribedTopicRegex("(")))
                    .isEqualTo(Errors.INVALID_REGULAR_EXPRESSION);
            assertThat(error.apply(requests.join().setMemberId("m").setMemberEpoch(4)))
                    .isEqualTo(Errors.UNKNOWN_MEMBER_ID);
            assertThat(raw.ask(requests.join(), 0, ConsumerGroupHeartbeatResponseData.class)
                            .memberId())
                    .isNotEmpty();
        }
    }

    @Test
    void shouldLetNoHeartbeatMemberIntoAClassicGroup() {
        try (var classic = consumer("classic");
                RawKafka raw = cluster.raw(coordinator())) {
            classic.subscribe(List.of(name));
            pollUntil(() -> classic.poll(POLL), () -> owned(classic).size() == 2);

            var answer = raw.ask(new GroupRequests(name).join(), 0, ConsumerGroupHeartbeatResponseData.class);

            assertThat(answer.errorCode()).isEqualTo(Errors.GROUP_ID_NOT_FOUND.code());
            assertThat(answer.errorMessage()).contains("classic");
        }
    }

    /** Last, because coordinators move back for a while after it. */
    @Test
    @Order(Integer.MAX_VALUE)
    void shouldKeepMembersAndPositionsWhenTheCoordinatorDies() throws Exception {
        int coordinator = coordinator();
        try (var first = consumer("consumer");
                var second = consumer("consumer")) {
            first.subscribe(List.of(name), new ConsumerRebalanceListener() {
                @Override
                public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}

                @Override
                public void onPartitionsAssigned(Collection<TopicPartition> partitions) {}
            });
            pollUntil(() -> first.poll(POLL), () -> owned(first).size() == 2);
            first.commitSync(Map.of(partition(0), new OffsetAndMetadata(0, "before")));
            // Its listener runs only in a poll, so the coordinator dies in the middle of a revocation.
            second.subscribe(List.of(name));
            soon(() -> {
                second.poll(POLL);
                assertThat(described().groupState()).isEqualTo(GroupState.RECONCILING);
            });
            List<String> members = described().members().stream()
                    .map(MemberDescription::consumerId)
                    .toList();

            cluster.brokers().kill(coordinator);

            pollUntil(
                    () -> {
                        first.poll(POLL);
                        second.poll(POLL);
                        assertThat(owned(second)).noneMatch(owned(first)::contains);
                    },
                    () -> owned(second).size() == 1);
            assertThat(described().members())
                    .extracting(MemberDescription::consumerId)
                    .hasSameElementsAs(members);
            assertThat(positions()).containsEntry(partition(0), new OffsetAndMetadata(0, "before"));
        } finally {
            cluster.brokers().startAllAgain();
        }
    }

    /** Unlike {@code soon}, it lets no failure of a step pass. */
    private static void pollUntil(Runnable step, BooleanSupplier done) {
        long deadline = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        while (!done.getAsBoolean()) {
            assertThat(deadline - System.nanoTime()).as("time left").isPositive();
            step.run();
        }
    }

    private KafkaConsumer<String, String> consumer(String protocol, String... further) {
        return cluster.consumer(
                Stream.concat(Stream.of("group.id", name, "group.protocol", protocol), Stream.of(further))
                        .toArray(String[]::new));
    }

    private static Set<Integer> owned(KafkaConsumer<?, ?> consumer) {
        return consumer.assignment().stream().map(TopicPartition::partition).collect(Collectors.toSet());
    }

    private static Set<Integer> owned(MemberDescription member) {
        return member.assignment().topicPartitions().stream()
                .map(TopicPartition::partition)
                .collect(Collectors.toSet());
    }

    /** The broker that serves the group. */
    private int coordinator() {
        var serving = new AtomicInteger();
        soon(() -> {
            try (RawKafka raw = cluster.raw(1)) {
                serving.set(raw.ask(new FindCoordinatorRequestData().setKey(name), 3, FindCoordinatorResponseData.class)
                        .nodeId());
            }
            assertThat(serving.get()).isPositive();
            GroupServiceGrpc.newBlockingStub(cluster.brokers().channel(serving.get()))
                    .fetchOffsets(
                            FetchOffsetsRequest.newBuilder().setGroup(name).build());
        });
        return serving.get();
    }

    private GroupServiceGrpc.GroupServiceBlockingStub groups() {
        return GroupServiceGrpc.newBlockingStub(cluster.brokers().channel(coordinator()));
    }

    /** At the leader of partition 0. */
    private RawClient nativeClient() {
        int leader = new RawClient(cluster.brokers().channel(1))
                .metadata(name)
                .getTopics(0)
                .getPartitions(0)
                .getLeader();
        return new RawClient(cluster.brokers().channel(leader));
    }

    private void commitNatively(int partition, long offset, long leaderEpoch) {
        groups().commitOffsets(CommitOffsetsRequest.newBuilder()
                .setGroup(name)
                .addOffsets(OffsetCommit.newBuilder()
                        .setTopicId(nativeClient().metadata(name).getTopics(0).getTopicId())
                        .setPartition(partition)
                        .setOffset(offset)
                        .setLeaderEpoch(leaderEpoch))
                .build());
    }

    private static List<String> listed(ListGroupsOptions options) throws Exception {
        return admin.listGroups(options).all().get().stream()
                .map(GroupListing::groupId)
                .toList();
    }

    private ConsumerGroupDescription described() throws Exception {
        return Objects.requireNonNull(
                admin.describeConsumerGroups(List.of(name)).all().get().get(name));
    }

    private TopicPartition partition(int index) {
        return new TopicPartition(name, index);
    }

    private Map<TopicPartition, OffsetAndMetadata> positions() throws Exception {
        return admin.listConsumerGroupOffsets(name)
                .partitionsToOffsetAndMetadata()
                .get();
    }
}
