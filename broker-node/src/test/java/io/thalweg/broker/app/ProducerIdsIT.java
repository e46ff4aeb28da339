package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.proto.v1.InitProducerRequest;
import io.thalweg.proto.v1.InitProducerResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A broker keeps issuing unique producer ids, to plain and transactional producers, without a restart. */
@Timeout(120)
final class ProducerIdsIT {
    @Test
    void shouldIssueIdsAfterAMetadataOutage(@TempDir Path directory) {
        try (TestCluster cluster = TestCluster.start(directory, 3)) {
            // Broker 3 must not be the metadata leader, which could log the request and commit it later.
            cluster.stop(3);
            cluster.startAgain(3);
            cluster.kill(1);
            cluster.kill(2);
            assertThatThrownBy(() -> init(cluster, 3).get()).hasMessageContaining("No producer id could be allocated");

            cluster.startAgain(1);

            TestCluster.soon(() -> assertThat(init(cluster, 3).get().getProducerId())
                    .isNotEqualTo(init(cluster, 1).get().getProducerId()));
        }
    }

    @Test
    void shouldBeginATransactionAfterManyProducersStartTogether(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 1)) {
            List<Long> ids = new ArrayList<>();

            for (var response :
                    Stream.generate(() -> init(cluster, 1)).limit(200).toList()) {
                ids.add(response.get().getProducerId());
            }
            ids.add(new RawTransactions(cluster::channel, 1, "shop").init(0).getProducerId());

            assertThat(ids).doesNotHaveDuplicates();
        }
    }

    private static Future<InitProducerResponse> init(TestCluster cluster, int broker) {
        var stub = new RawClient(cluster.channel(broker)).produces();
        return CompletableFuture.supplyAsync(
                () -> stub.initProducer(InitProducerRequest.getDefaultInstance()), call -> new Thread(call).start());
    }
}
