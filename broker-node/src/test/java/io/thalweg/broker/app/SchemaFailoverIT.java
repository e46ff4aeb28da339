package io.thalweg.broker.app;

import static io.thalweg.broker.app.RawSchemas.avro;
import static io.thalweg.broker.app.RawSchemas.outcome;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.thalweg.broker.app.registry.RawHttp;
import io.thalweg.proto.v1.ListSchemasRequest;
import io.thalweg.proto.v1.SchemaDefinition;
import io.thalweg.proto.v1.SchemaVersion;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The registry on three brokers that race and fail. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SchemaFailoverIT {
    private static final int WRITERS = 6;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final TestCluster cluster;
    private final List<RawSchemas> brokers;

    SchemaFailoverIT(@TempDir Path directory) {
        cluster = TestCluster.unstarted(directory, 3);
        cluster.set(1, Map.of("listener.registry.bind", "127.0.0.1:0"));
        cluster.startOrClose();
        brokers = Stream.of(1, 2, 3)
                .map(id -> new RawSchemas(new RawClient(cluster.channel(id))))
                .toList();
    }

    @AfterAll
    void stop() {
        threads.shutdownNow();
        cluster.close();
    }

    @Test
    void shouldAcceptOnlyOneOfConcurrentSchemasThatExcludeEachOther() {
        for (int round = 0; round < 10; round++) {
            String subject = "race" + round;
            var calls = IntStream.range(0, WRITERS)
                    .mapToObj(writer -> CompletableFuture.supplyAsync(
                            () -> outcome(
                                    () -> brokers.get(writer % 3).register(subject, avro("R", "f" + writer + ":int"))),
                            threads))
                    .toList();

            assertThat(calls.stream().map(CompletableFuture::join))
                    .containsOnly("ok", "409")
                    .containsOnlyOnce("ok");
        }
    }

    @Test
    void shouldNeverGiveOneIdToTwoSchemasWhileBrokersAreKilled() {
        Set<SchemaVersion> acknowledged = ConcurrentHashMap.newKeySet();
        AtomicBoolean done = new AtomicBoolean();
        var writers = IntStream.range(0, WRITERS)
                .mapToObj(writer -> CompletableFuture.runAsync(() -> write(writer, acknowledged, done), threads))
                .toList();
        try {
            // One of the three is the metadata leader when it is killed.
            for (int id = 1; id <= 3; id++) {
                awaitMore(acknowledged);
                cluster.kill(id);
                awaitMore(acknowledged);
                cluster.startAgain(id);
            }
        } finally {
            done.set(true);
            writers.forEach(CompletableFuture::join);
        }

        for (RawSchemas broker : brokers) {
            List<SchemaVersion> stored = broker.list(
                    ListSchemasRequest.newBuilder().setPrefix("killed").setIncludeText(true));
            assertThat(acknowledged).allMatch(Set.copyOf(stored)::contains).hasSameSizeAs(stored);
        }
        var pairs = acknowledged.stream()
                .map(each -> Map.entry(each.getId(), each.getSchema()))
                .distinct()
                .toList();
        assertThat(pairs).extracting(Map.Entry::getKey).doesNotHaveDuplicates();
        assertThat(pairs).extracting(Map.Entry::getValue).doesNotHaveDuplicates();
    }

    /** Writers share subjects and schemas, and repeat a request on the next broker until it is acknowledged. */
    private void write(int writer, Set<SchemaVersion> acknowledged, AtomicBoolean done) {
        AtomicInteger attempts = new AtomicInteger(writer);
        for (int number = 0; !done.get(); number++) {
            SchemaDefinition schema = avro("R", "f" + writer / 2 + "_" + number + ":int?");
            SchemaVersion version = await().pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(10))
                    .atMost(Duration.ofMinutes(1))
                    .ignoreExceptionsMatching(SchemaFailoverIT::isOutage)
                    .until(
                            () -> brokers.get(attempts.incrementAndGet() % 3).register("killed" + writer % 3, schema),
                            any -> true);
            assertThat(version.getSchema().getText()).isEqualTo(schema.getText());
            acknowledged.add(version);
        }
    }

    private static boolean isOutage(Throwable problem) {
        return Set.of(
                        Status.Code.UNAVAILABLE,
                        Status.Code.DEADLINE_EXCEEDED,
                        Status.Code.CANCELLED,
                        Status.Code.RESOURCE_EXHAUSTED)
                .contains(Status.fromThrowable(problem).getCode());
    }

    private static void awaitMore(Set<SchemaVersion> acknowledged) {
        int target = acknowledged.size() + 20;
        TestCluster.soon(() -> assertThat(acknowledged.size()).isGreaterThan(target));
    }

    @Test
    void shouldServeKnownSchemasWithoutAQuorumAndAfterASnapshot() {
        RawSchemas survivor = brokers.get(0);
        SchemaVersion known = survivor.register("known", avro("Known"));
        cluster.stop(2);
        cluster.kill(3);
        try {
            var calls = Stream.<Runnable>of(
                            () -> survivor.get(known.getId()),
                            () -> survivor.get("known", -1),
                            () -> survivor.register("known", avro("Known")),
                            () -> survivor.get(1_000_000),
                            () -> survivor.get("unknown", 1),
                            () -> survivor.register("unknown", avro("Known")))
                    .map(call -> CompletableFuture.supplyAsync(() -> outcome(call), threads))
                    .toList();

            assertRestWithoutQuorum(known);
            assertThat(calls.subList(0, 3)).extracting(CompletableFuture::join).containsOnly("ok");
            assertThat(calls.subList(3, 6)).extracting(CompletableFuture::join).containsOnly("NO_METADATA_QUORUM");
        } finally {
            cluster.startAllAgain();
        }
        assertThat(brokers)
                .allSatisfy(broker -> assertThat(broker.get("known", 1)).isEqualTo(known));
    }

    /** A client would take a 404 or an empty list as definite. */
    private void assertRestWithoutQuorum(SchemaVersion known) {
        var http = new RawHttp(() -> new Socket(
                InetAddress.getLoopbackAddress(), cluster.node(1).ports().registry()));
        http.send("GET /schemas/ids/" + known.getId()).ok();
        Stream.<Supplier<RawHttp.Reply>>of(
                        () -> http.send("GET /schemas/ids/1000000"),
                        () -> http.send("GET /subjects"),
                        () -> http.send("POST /subjects/unknown/versions", RawHttp.schema("'int'")))
                .map(call -> CompletableFuture.supplyAsync(call, threads))
                .toList()
                .forEach(reply -> reply.join().fails(503, "no metadata leader"));
    }
}
