package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.thalweg.proto.v1.DeleteTopicRequest;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LateAttemptIT {

    @Test
    void shouldRejectAnAttemptThatArrivesAfterItsRetry(@TempDir Path folder) {
        try (TestCluster cluster = TestCluster.unstarted(folder, 1)) {
            cluster.startAllAgain();
            attempt(cluster, "2").createTopic("orders", 1, 1);
            new RawClient(cluster.channel(1))
                    .admin()
                    .deleteTopic(
                            DeleteTopicRequest.newBuilder().setName("orders").build());

            assertThatThrownBy(() -> attempt(cluster, "1").createTopic("orders", 1, 1))
                    .hasMessageContaining("retried");
            assertThatThrownBy(() -> attempt(cluster, "x").createTopic("orders", 1, 1))
                    .hasMessageContaining("UUID/NUMBER");
        }
    }

    private static RawClient attempt(TestCluster cluster, String number) {
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("thalweg-attempt", Metadata.ASCII_STRING_MARSHALLER), new UUID(1, 2) + "/" + number);
        return new RawClient(
                ClientInterceptors.intercept(cluster.channel(1), MetadataUtils.newAttachHeadersInterceptor(headers)));
    }
}
