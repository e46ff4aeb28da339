package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.thalweg.proto.v1.FetchOffsetsRequest;
import io.thalweg.proto.v1.FindCoordinatorRequest;
import io.thalweg.proto.v1.GroupServiceGrpc;
import io.thalweg.proto.v1.JoinGroup;
import io.thalweg.proto.v1.MemberCommand;
import io.thalweg.proto.v1.MemberEvent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Brokers with external ports. Nobody dials the external names, so they need not resolve. */
class ExternalPortIT {

    @Test
    void shouldTellEachClientTheAddressesOfThePortThatItCameBy(@TempDir Path folder) {
        try (TestCluster cluster = TestCluster.unstarted(folder, 2)) {
            for (int id = 1; id <= 2; id++) {
                cluster.set(
                        id,
                        Map.of(
                                "listener.external.bind",
                                "127.0.0.1:0",
                                "listener.external.advertised",
                                "broker-" + id + ".test:443"));
            }
            cluster.startAllAgain();
            ManagedChannel channel = NettyChannelBuilder.forAddress(
                            "127.0.0.1", cluster.node(1).ports().external())
                    .usePlaintext()
                    .build();
            try {
                new RawClient(channel).createTopic("orders", 2, 1);
                cluster.awaitServed("orders");
                check(new RawClient(cluster.channel(1)), new RawClient(channel));
            } finally {
                channel.shutdownNow();
            }
        }
    }

    @Test
    void shouldKeepTheMemberStreamsOfBothPortsApart(@TempDir Path folder) throws InterruptedException {
        try (TestCluster cluster = TestCluster.unstarted(folder, 1)) {
            cluster.set(
                    1,
                    Map.of(
                            "listener.external.bind",
                            "127.0.0.1:0",
                            "listener.external.advertised",
                            "broker-1.test:443"));
            cluster.startAllAgain();
            var inside = new RawClient(cluster.channel(1));
            inside.createTopic("orders", 2, 1);
            awaitCoordinator(inside);
            ManagedChannel channel = NettyChannelBuilder.forAddress(
                            "127.0.0.1", cluster.node(1).ports().external())
                    .usePlaintext()
                    .build();
            try (var first = new RawStream<>(inside, GroupServiceGrpc.getMembershipMethod());
                    var second = new RawStream<>(new RawClient(channel), GroupServiceGrpc.getMembershipMethod())) {
                MemberCommand join = MemberCommand.newBuilder()
                        .setJoin(JoinGroup.newBuilder()
                                .setGroup("billing")
                                .addTopics("orders")
                                .setSessionTimeoutMillis(300_000))
                        .build();
                first.send(join);
                assertThat(nextAssignmentSize(first)).isEqualTo(2);

                second.send(join);

                assertThat(nextAssignmentSize(second))
                        .as("before the first member gives a partition up")
                        .isZero();
                assertThat(nextAssignmentSize(first)).isOne();
            } finally {
                channel.shutdownNow();
            }
        }
    }

    private static void awaitCoordinator(RawClient client) {
        var groups = GroupServiceGrpc.newBlockingStub(client.channel());
        await().atMost(Duration.ofMinutes(1))
                .ignoreException(StatusRuntimeException.class)
                .untilAsserted(() -> {
                    groups.findCoordinator(FindCoordinatorRequest.newBuilder()
                            .setGroup("billing")
                            .build());
                    groups.fetchOffsets(
                            FetchOffsetsRequest.newBuilder().setGroup("billing").build());
                });
    }

    private static int nextAssignmentSize(RawStream<MemberCommand, MemberEvent> member) throws InterruptedException {
        return member.next(MemberEvent::hasAssignment).getAssignment().getOwnedList().stream()
                .mapToInt(topic -> topic.getPartitionsCount())
                .sum();
    }

    private static void check(RawClient inside, RawClient outside) {

        int here = outside.metadata("orders").getTopics(0).getPartitions(0).getLeader() == 1 ? 0 : 1;

        outside.produce("orders", here, "a");

        assertThat(inside.values("orders", here, 0)).containsExactly("a");
        assertThat(outside.metadata("orders").getBrokersList())
                .map(broker -> broker.getHost() + ":" + broker.getPort())
                .containsExactly("broker-1.test:443", "broker-2.test:443");
        assertThat(inside.metadata("orders").getBrokersList())
                .extracting("host")
                .containsOnly("127.0.0.1");
        assertSentTo("broker-2.test", () -> outside.produce("orders", 1 - here, "b"));
        assertSentTo("broker-2.test", () -> outside.fetch("orders", 1 - here, 0));
        assertSentTo("127.0.0.1", () -> inside.produce("orders", 1 - here, "b"));
    }

    private static void assertSentTo(String host, Runnable call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        refusal -> assertThat(RawClient.errorInfo(refusal).getMetadataMap())
                                .containsEntry("host", host));
    }
}
