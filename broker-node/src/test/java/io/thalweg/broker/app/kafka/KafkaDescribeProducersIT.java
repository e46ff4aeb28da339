package io.thalweg.broker.app.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class KafkaDescribeProducersIT {
    /** More than one page of the producer table. */
    private static final int PRODUCERS = 1_500;

    private static final int IN_FLIGHT = 100;
    private static final int VERSION = 11;

    @Test
    void shouldListEveryProducerOfAPartitionOnce(@TempDir Path directory) throws Exception {
        var written = new TopicPartition("orders", 0);
        var empty = new TopicPartition("orders", 1);
        try (KafkaCluster cluster = KafkaCluster.start(directory, 1);
                RawKafka raw = cluster.raw(1);
                Admin admin = cluster.admin()) {
            cluster.createTopic("orders", 2, Map.of());
            for (int first = 1; first <= PRODUCERS; first += IN_FLIGHT) {
                LongStream.range(first, first + IN_FLIGHT).forEach(id -> raw.send(twoRecordsOf(id), VERSION));
                for (int i = 0; i < IN_FLIGHT; i++) {
                    assertThat(raw.receive(VERSION, ProduceResponseData.class).toString())
                            .contains("errorCode=0");
                }
            }

            var described = admin.describeProducers(List.of(written, empty));

            assertThat(described.partitionResult(written).get().activeProducers())
                    .extracting(ProducerState::producerId, ProducerState::producerEpoch, ProducerState::lastSequence)
                    .containsExactlyElementsOf(LongStream.rangeClosed(1, PRODUCERS)
                            .mapToObj(id -> tuple(id, 3, 1))
                            .toList());
            assertThat(described.partitionResult(empty).get().activeProducers()).isEmpty();
        }
    }

    private static ProduceRequestData twoRecordsOf(long producerId) {
        var record = new SimpleRecord(new byte[1]);
        var records = MemoryRecords.withIdempotentRecords(Compression.NONE, producerId, (short) 3, 0, record, record);
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName("orders")
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
        return request;
    }
}
