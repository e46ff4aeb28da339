package io.thalweg.broker.app.kafka;

import static io.thalweg.broker.app.TestCluster.soon;
import static io.thalweg.broker.app.kafka.GroupRequests.position;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import io.thalweg.proto.v1.DescribeGroupRequest;
import io.thalweg.proto.v1.FetchOffsetsRequest;
import io.thalweg.proto.v1.GroupServiceGrpc;
import io.thalweg.proto.v1.OffsetCommit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What clients of both ports see of a group without members. */
final class KafkaEmptyGroupsIT {

    @TempDir
    static Path folder;

    private static KafkaCluster cluster;
    private static Admin admin;

    @BeforeAll
    static void start() {
        cluster = KafkaCluster.start(folder, 1);
        admin = cluster.admin("retry.backoff.ms", "20");
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @Test
    void shouldReturnNegativeOffsetsToKafkaClientsAndHideThemFromNativeOnes() throws Exception {
        GroupRequests requests = prepare("negative");
        try (RawKafka raw = cluster.raw(1)) {
            raw.ask(requests.commit(position(0, 5, ""), position(1, 5, "")), 7, OffsetCommitResponseData.class);
            var commit = requests.commit(position(0, -2, "earliest"), position(1, -1, "latest"), position(2, 3, ""));

            assertThat(GroupRequests.errors(raw.ask(commit, 7, OffsetCommitResponseData.class)))
                    .containsOnly(Errors.NONE);
            assertThat(raw.ask(requests.fetch(0, 1, 2), 7, OffsetFetchResponseData.class)
                            .topics()
                            .get(0)
                            .partitions())
                    .extracting(each -> each.committedOffset(), each -> each.metadata())
                    .containsExactly(tuple(-2L, "earliest"), tuple(-1L, "latest"), tuple(3L, ""));
        }
        var groups = GroupServiceGrpc.newBlockingStub(cluster.brokers().channel(1));
        var fetched = groups.fetchOffsets(
                FetchOffsetsRequest.newBuilder().setGroup("negative").build());
        var described = groups.describeGroup(
                DescribeGroupRequest.newBuilder().setGroup("negative").build());
        assertThat(fetched.getOffsetsList()).map(OffsetCommit::getPartition).containsExactly(2);
        assertThat(described.getOffsetsList()).isEqualTo(fetched.getOffsetsList());
        assertThat(describe("negative").isSimpleConsumerGroup()).isTrue();
    }

    @Test
    void shouldKeepTheConsumerTypeAfterItsMembersWereRemoved() throws Exception {
        GroupRequests requests = prepare("typed");
        try (RawKafka raw = cluster.raw(1)) {
            raw.ask(requests.join(), 0, ConsumerGroupHeartbeatResponseData.class);
            raw.ask(requests.join().setInstanceId("pod-0"), 0, ConsumerGroupHeartbeatResponseData.class);
        }
        assertThat(describe("typed").members()).hasSize(2);

        admin.removeMembersFromConsumerGroup("typed", new RemoveMembersFromConsumerGroupOptions())
                .all()
                .get();

        assertThat(describe("typed").groupState()).isEqualTo(GroupState.EMPTY);
        assertThat(describe("typed").type()).isEqualTo(GroupType.CONSUMER);
        soon(() -> assertThat(admin.listGroups().all().get())
                .filteredOn(group -> group.groupId().equals("typed"))
                .map(group -> group.type())
                .containsExactly(Optional.of(GroupType.CONSUMER)));
        admin.deleteConsumerGroups(List.of("typed")).all().get();
    }

    @Test
    void shouldRemoveASilentMemberAfterTheConfiguredSessionTimeout(@TempDir Path directory) throws Exception {
        try (var impatient = KafkaCluster.start(directory, 1, id -> Map.of("kafka.consumer.session.timeout", "3s"));
                Admin client = impatient.admin("retry.backoff.ms", "20");
                RawKafka raw = impatient.raw(1)) {
            client.listConsumerGroupOffsets("silent").all().get();
            var joined = raw.ask(new GroupRequests("silent").join(), 0, ConsumerGroupHeartbeatResponseData.class);
            assertThat(joined.errorCode()).isZero();

            // Less than the default timeout.
            await().atMost(Duration.ofSeconds(40))
                    .untilAsserted(() -> assertThat(client.describeConsumerGroups(List.of("silent"))
                                    .all()
                                    .get()
                                    .values())
                            .map(ConsumerGroupDescription::groupState)
                            .containsExactly(GroupState.EMPTY));
        }
    }

    /** Creates the topic, and waits for the coordinator of the group. */
    private static GroupRequests prepare(String name) throws Exception {
        cluster.createTopic(name, 3, Map.of());
        admin.listConsumerGroupOffsets(name).all().get();
        return new GroupRequests(name);
    }

    private static ConsumerGroupDescription describe(String name) throws Exception {
        return Objects.requireNonNull(
                admin.describeConsumerGroups(List.of(name)).all().get().get(name));
    }
}
