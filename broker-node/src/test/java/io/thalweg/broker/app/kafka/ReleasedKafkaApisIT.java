package io.thalweg.broker.app.kafka;

import io.thalweg.harness.ReleasedList;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A Kafka client that works with a release keeps working: a broker advertises every released version of every API. */
final class ReleasedKafkaApisIT {

    @Test
    void shouldAdvertiseEveryReleasedVersion(@TempDir Path directory) throws Exception {
        List<String> versions = new ArrayList<>();
        try (var cluster = KafkaCluster.start(directory, 1);
                var connection = new RawKafka(cluster.port(1))) {
            var response = connection.ask(new ApiVersionsRequestData(), 0, ApiVersionsResponseData.class);
            for (var api : response.apiKeys()) {
                for (int version = api.minVersion(); version <= api.maxVersion(); version++) {
                    versions.add(ApiKeys.forId(api.apiKey()) + " " + version);
                }
            }
        }

        ReleasedList.assertKept("kafka-apis", versions);
    }
}
