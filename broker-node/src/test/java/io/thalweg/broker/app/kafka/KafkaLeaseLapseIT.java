package io.thalweg.broker.app.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.app.TestCluster;
import io.thalweg.broker.net.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Brokers 1 and 2 host a partition. Broker 3 is the only voter, so the test decides when their leases lapse. */
final class KafkaLeaseLapseIT {
    private static final String TOPIC = "orders";
    private static final int VOTER = 3;
    private static final int PRODUCE_VERSION = 9;
    private static final int LIST_OFFSETS_VERSION = 7;

    @Test
    void shouldServeAPartitionWhileThereIsNoMetadataLeader(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = TestCluster.unstarted(directory, 3)) {
            int port = startWithTopic(cluster);
            try (RawKafka raw = new RawKafka(port)) {
                var init = new InitProducerIdRequestData().setTransactionalId(null);
                long producerId =
                        raw.ask(init, 2, InitProducerIdResponseData.class).producerId();
                long first = produce(raw, -1, sequenced(producerId, 0)).baseOffset();
                assertThat(sequenceGap(raw, producerId)).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);

                cluster.kill(VOTER);
                TestCluster.soon(
                        () -> assertThat(sequenceGap(raw, producerId)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER));
                long lapsedNanos = System.nanoTime();

                raw.send(write(0, plain()), PRODUCE_VERSION);
                assertThat(produce(raw, 1, plain()).baseOffset()).isEqualTo(first + 2);

                raw.send(latestOffset(), LIST_OFFSETS_VERSION);
                var response = CompletableFuture.supplyAsync(
                        () -> raw.receive(LIST_OFFSETS_VERSION, ListOffsetsResponseData.class));
                var heldNanos = response.thenApply(received -> System.nanoTime() - lapsedNanos);
                cluster.startAgain(VOTER);

                var latest = response.get().topics().get(0).partitions().get(0);
                if (latest.errorCode() == Errors.OFFSET_NOT_AVAILABLE.code()) {
                    // On a slow machine, the restart can outlast the grace period.
                    assertThat(heldNanos.get()).isGreaterThan(TimeUnit.SECONDS.toNanos(3));
                } else {
                    assertThat(latest.offset()).isEqualTo(first + 3);
                }
            }
        }
    }

    /** Returns the Kafka port of the partition's leader. */
    private static int startWithTopic(TestCluster cluster) throws Exception {
        List<Integer> ports = FreePorts.find(3);
        for (int id = 1; id <= 3; id++) {
            cluster.set(
                    id,
                    Map.of(
                            "metadata.voters",
                            cluster.asOnlyVoter(VOTER),
                            "metadata.election.timeout",
                            "300ms",
                            "session.timeout",
                            "6s",
                            "listener.kafka.bind",
                            "127.0.0.1:" + ports.get(id - 1)));
        }
        cluster.startOrClose();
        try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", "127.0.0.1:" + ports.get(0)))) {
            admin.createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(1, 2)))))
                    .all()
                    .get();
        }
        cluster.awaitPreferredLeaders(TOPIC);
        return ports.get(0);
    }

    private static ProduceRequestData write(int acks, MemoryRecords records) {
        var request = new ProduceRequestData().setAcks((short) acks).setTimeoutMs(30_000);
        request.topicData()
                .add(new TopicProduceData()
                        .setName(TOPIC)
                        .setPartitionData(List.of(new PartitionProduceData().setRecords(records))));
        return request;
    }

    private static PartitionProduceResponse produce(RawKafka raw, int acks, MemoryRecords records) {
        var response = raw.ask(write(acks, records), PRODUCE_VERSION, ProduceResponseData.class);
        return response.responses().iterator().next().partitionResponses().get(0);
    }

    private static ListOffsetsRequestData latestOffset() {
        var partitions = List.of(new ListOffsetsPartition().setTimestamp(-1));
        return new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setTopics(List.of(new ListOffsetsTopic().setName(TOPIC).setPartitions(partitions)));
    }

    /** Reveals the lease without waiting for it: only its holder reports a sequence gap. */
    private static Errors sequenceGap(RawKafka raw, long producerId) {
        return Errors.forCode(produce(raw, -1, sequenced(producerId, 5)).errorCode());
    }

    private static MemoryRecords sequenced(long producerId, int sequence) {
        return MemoryRecords.withIdempotentRecords(
                Compression.NONE, producerId, (short) 0, sequence, new SimpleRecord(new byte[1]));
    }

    private static MemoryRecords plain() {
        return MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
    }
}
