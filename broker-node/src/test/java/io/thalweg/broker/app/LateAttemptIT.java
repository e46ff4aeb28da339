package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.thalweg.proto.v1.AlterQueueRequest;
import io.thalweg.proto.v1.AlterTopicRequest;
import io.thalweg.proto.v1.CreateQueueRequest;
import io.thalweg.proto.v1.DeleteQueueRequest;
import io.thalweg.proto.v1.DeleteTopicRequest;
import io.thalweg.proto.v1.DescribeQueueRequest;
import io.thalweg.proto.v1.FetchOffsetsRequest;
import io.thalweg.proto.v1.GroupServiceGrpc;
import io.thalweg.proto.v1.QueueAdminServiceGrpc;
import io.thalweg.proto.v1.ResetOffsetsRequest;
import io.thalweg.proto.v1.ResetQueueRequest;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LateAttemptIT {

    private final Map<Function<RawClient, Object>, Object> responses = new LinkedHashMap<>();

    /** All calls share one UUID, so only their requests tell them apart. */
    @Test
    void shouldRepeatResponsesButNotChangesAfterARestart(@TempDir Path folder) {
        try (TestCluster cluster = TestCluster.unstarted(folder, 1)) {
            cluster.startAllAgain();
            RawClient first = attempt(cluster, "2");
            var other = new RawClient(cluster.channel(1));
            ByteString topic = changeTopics(first, other);
            changeQueue(first, other);
            TestCluster.soon(() -> call(first, client -> resetGroup(client, topic, 5)));
            resetGroup(other, topic, 9);
            var schemas = new RawSchemas(first);
            schemas.register("s", RawSchemas.avro("R"));
            schemas.register("s", RawSchemas.avro("R", "a:int?"));
            call(attempt(cluster, "1"), client -> new RawSchemas(client).delete("s", -1, false));
            assertThat(schemas.get("s", -1).getVersion()).isOne();
            call(first, client -> new RawSchemas(client).register("s", RawSchemas.avro("R")));
            List<Object> newer = state(other);

            cluster.kill(1);
            cluster.startAgain(1);
            TestCluster.soon(
                    () -> assertThat(state(new RawClient(cluster.channel(1)))).isEqualTo(newer));

            RawClient retry = attempt(cluster, "3");
            responses.forEach((call, response) -> assertThat(call.apply(retry)).isEqualTo(response));
            assertThatThrownBy(() -> new RawSchemas(retry).register("s", RawSchemas.avro("R", "a:int?")))
                    .hasMessageContaining("deleted since");
            RawClient late = attempt(cluster, "1");
            responses
                    .keySet()
                    .forEach(call -> RawSchemas.outcome(
                            () -> assertThat(call.apply(late)).isNotNull()));
            assertThat(state(new RawClient(cluster.channel(1)))).isEqualTo(newer);
            deleteTopic(new RawClient(cluster.channel(1)));
            assertThatThrownBy(() -> late.createTopic("orders", 1, 1)).hasMessageContaining("retried");
            assertThatThrownBy(() -> attempt(cluster, "x").createTopic("orders", 1, 1))
                    .hasMessageContaining("UUID/NUMBER");
        }
    }

    private ByteString changeTopics(RawClient first, RawClient other) {
        call(first, client -> client.createTopic("orders", 1, 1));
        var alter = AlterTopicRequest.newBuilder().setName("orders").setPartitions(2);
        call(first, client -> client.admin().alterTopic(alter.build()));
        call(first, LateAttemptIT::deleteTopic);
        return other.createTopic("orders", 1, 1).getTopicId();
    }

    private void changeQueue(RawClient first, RawClient other) {
        var create = CreateQueueRequest.newBuilder().setGroup("q").build();
        TestCluster.soon(() -> queues(other).createQueue(create));
        var alter = AlterQueueRequest.newBuilder().setGroup("q").putSet("order", "key");
        call(first, client -> queues(client).alterQueue(alter.build()));
        var reset = ResetQueueRequest.newBuilder().setGroup("q");
        reset.addOffsetsBuilder().setTopic("orders");
        call(first, client -> queues(client).resetQueue(reset.build()));
        var delete = DeleteQueueRequest.newBuilder().setGroup("q").setForce(true);
        call(first, client -> queues(client).deleteQueue(delete.build()));
        call(first, client -> queues(client).createQueue(create));
    }

    private void call(RawClient client, Function<RawClient, Object> call) {
        responses.put(call, call.apply(client));
    }

    private static Object deleteTopic(RawClient client) {
        return client.admin()
                .deleteTopic(DeleteTopicRequest.newBuilder()
                        .setName("orders")
                        .setForce(true)
                        .build());
    }

    private static Object resetGroup(RawClient client, ByteString topic, long offset) {
        var request = ResetOffsetsRequest.newBuilder().setGroup("g");
        request.addOffsetsBuilder().setTopicId(topic).setOffset(offset);
        return GroupServiceGrpc.newBlockingStub(client.channel()).resetOffsets(request.build());
    }

    private static List<Object> state(RawClient client) {
        return List.of(
                client.metadata("orders").getTopics(0).getPartitionsCount(),
                queues(client)
                        .describeQueue(
                                DescribeQueueRequest.newBuilder().setGroup("q").build()),
                GroupServiceGrpc.newBlockingStub(client.channel())
                        .fetchOffsets(
                                FetchOffsetsRequest.newBuilder().setGroup("g").build()),
                new RawSchemas(client).get("s", -1));
    }

    private static QueueAdminServiceGrpc.QueueAdminServiceBlockingStub queues(RawClient client) {
        return QueueAdminServiceGrpc.newBlockingStub(client.channel());
    }

    private static RawClient attempt(TestCluster cluster, String number) {
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("thalweg-attempt", Metadata.ASCII_STRING_MARSHALLER), new UUID(1, 2) + "/" + number);
        return new RawClient(
                ClientInterceptors.intercept(cluster.channel(1), MetadataUtils.newAttachHeadersInterceptor(headers)));
    }
}
