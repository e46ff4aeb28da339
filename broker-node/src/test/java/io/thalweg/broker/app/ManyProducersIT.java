package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.app.kafka.RawKafka;
import io.thalweg.broker.net.FreePorts;
import io.thalweg.harness.ReleaseOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A service uses a new producer id for each request, against a broker process with a limited heap. */
final class ManyProducersIT {
    private static final String TOPIC = "requests";
    private static final int VERSION = 11;
    private static final int PARTITIONS = 50;
    private static final int IN_FLIGHT = 20;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    private final List<Process> started = new ArrayList<>();
    private int port;

    @AfterEach
    void kill() {
        started.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Test
    void shouldRecognizeRetriesOfMoreProducersThanFitInTheHeap() throws IOException {
        floodAndRestart(4_000, "-Xmx64m");

        try (RawKafka raw = new RawKafka(port)) {
            for (int i = 0; i < 1_000; i++) {
                raw.ask(new InitProducerIdRequestData().setTransactionalId(null), 4, InitProducerIdResponseData.class);
            }
        }
        awaitLog("new producer ids came from client \"raw\" at ");
    }

    @ReleaseOnly("writes 10 million batches")
    @Timeout(1_800)
    @Test
    void shouldServeTenMillionRowsButRefuseToListThem() throws IOException {
        floodAndRestart(200_000, "-Xmx512m");

        var topic =
                new DescribeProducersRequestData.TopicRequest().setName(TOPIC).setPartitionIndexes(List.of(0));
        var request = new DescribeProducersRequestData();
        request.topics().add(topic);
        try (RawKafka raw = new RawKafka(port)) {
            var response = raw.ask(request, 0, DescribeProducersResponseData.class);
            assertThat(response.topics().get(0).partitions().get(0).errorMessage())
                    .startsWith("Too many producers");
        }
    }

    private void floodAndRestart(int producers, String heap) throws IOException {
        Map<String, String> settings = TestCluster.unstarted(directory, 1).settings(1);
        port = FreePorts.find(1).get(0);
        settings.put("listener.kafka.bind", "127.0.0.1:" + port);
        start(settings, heap);
        try (RawKafka raw = new RawKafka(port)) {
            var create = new CreateTopicsRequestData();
            create.topics()
                    .add(new CreateTopicsRequestData.CreatableTopic()
                            .setName(TOPIC)
                            .setNumPartitions(PARTITIONS)
                            .setReplicationFactor((short) 1));
            raw.ask(create, 7, CreateTopicsResponseData.class);
            awaitOffset(raw, 0, 0, 0);
            for (int id = 0; id < producers + IN_FLIGHT; id++) {
                if (id < producers) {
                    raw.send(request(id, 0), VERSION);
                }
                if (id >= IN_FLIGHT) {
                    assertThat(offsets(raw)).containsExactly((long) id - IN_FLIGHT);
                }
            }
            awaitOffset(raw, 1, 0, 1);
        }
        kill();
        start(settings, heap);
        try (RawKafka raw = new RawKafka(port)) {
            awaitOffset(raw, 2, 0, 2);
            awaitOffset(raw, producers - 1, 0, producers - 1);
            awaitOffset(raw, 3, 1, producers);
            awaitOffset(raw, producers, 0, producers + 1);
        }
    }

    /** Retries until every partition has a leader. */
    private void awaitOffset(RawKafka raw, int producer, int sequence, int offset) {
        Awaitility.await().atMost(TIMEOUT).untilAsserted(() -> {
            raw.send(request(producer, sequence), VERSION);
            assertThat(offsets(raw)).containsExactly((long) offset);
        });
    }

    private static List<Long> offsets(RawKafka raw) {
        return raw.receive(VERSION, ProduceResponseData.class).responses().stream()
                .flatMap(topic -> topic.partitionResponses().stream())
                .map(ProduceResponseData.PartitionProduceResponse::baseOffset)
                .distinct()
                .toList();
    }

    private ProduceRequestData request(long producer, int sequence) {
        var records = MemoryRecords.withIdempotentRecords(
                Compression.NONE, producer, (short) 0, sequence, new SimpleRecord(new byte[1]));
        var topic = new ProduceRequestData.TopicProduceData().setName(TOPIC);
        for (int index = 0; index < PARTITIONS; index++) {
            topic.partitionData()
                    .add(new ProduceRequestData.PartitionProduceData()
                            .setIndex(index)
                            .setRecords(records));
        }
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
        request.topicData().add(topic);
        return request;
    }

    private void start(Map<String, String> settings, String heap) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                ProcessHandle.current().info().command().orElse("java"),
                heap,
                "-XX:MaxDirectMemorySize=256m",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Djava.io.tmpdir=" + directory,
                "-cp",
                System.getProperty("java.class.path"),
                ServerMain.class.getName()));
        settings.forEach((key, value) -> command.addAll(List.of("--set", key + "=" + value)));
        started.add(new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start());
        awaitLog("ready: broker 1");
    }

    private void awaitLog(String text) {
        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(Files.readString(directory.resolve("log"))).contains(text));
    }
}
