package io.thalweg.system.doors;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.access.Quota;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.proto.v1.LoginRequest;
import io.thalweg.system.chaos.cluster.BrokerProcess;
import io.thalweg.system.chaos.load.Topic;
import io.thalweg.system.chaos.network.Command;
import io.thalweg.system.chaos.network.Listener;
import io.thalweg.system.doors.rig.Call;
import io.thalweg.system.doors.rig.KeyServer;
import io.thalweg.system.doors.rig.Load;
import io.thalweg.system.doors.rig.Login;
import io.thalweg.system.doors.rig.SecuredCluster;
import io.thalweg.system.doors.rig.Stub;
import io.thalweg.system.doors.rig.Timing;
import io.thalweg.system.doors.rig.Verdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Callers that send too much: too large, too often, too fast. */
abstract class LimitDoors {
    private static final int WRONG_LOGINS = Timing.flood(10_000);
    private static final long NANOS_BETWEEN_LOGINS = 500_000;
    private static final int QUOTA_BYTES = 5_000_000;
    private static final int RECORD_BYTES = 50_000;
    private static final int RECORDS = 600;

    private final SecuredCluster cluster;

    LimitDoors(SecuredCluster cluster) {
        this.cluster = cluster;
    }

    /** The token is valid, so nothing but its size is against it. */
    @ParameterizedTest
    @EnumSource
    void shouldRefuseHeadersOver20KiB(Stub.Transport transport) {
        try (Stub stub = new Stub(cluster.showing(null), cluster.port(Listener.CLIENT))) {
            assertThat(stub.ask(transport, "ProduceStream", paddedJwt(16_000), "topic: 'any'")
                            .code())
                    .isIn(Status.Code.INTERNAL, Status.Code.RESOURCE_EXHAUSTED, Status.Code.UNAVAILABLE);
        }
        assertThat(cluster.stub()
                        .ask(transport, "ProduceStream", paddedJwt(4_000), "topic: 'any'")
                        .code())
                .isEqualTo(Status.Code.PERMISSION_DENIED);
    }

    @Test
    void shouldRefuseLoginMessagesOver4KiBAndKeepNothingOfThem() {
        int count = 100;
        int bytes = 1 << 20;
        LoginRequest huge = Login.opening("n,,n=someone,r=" + "x".repeat(bytes));
        double before = retainedBytes();

        List<Call> calls = new ArrayList<>();
        calls.add(cluster.stub().open("Login", null).send(Login.opening("n,,n=someone,r=" + "x".repeat(4_096))));
        for (int sent = 0; sent < count; sent++) {
            calls.add(cluster.stub().open("Login", null).send(huge));
        }

        assertThat(calls).map(Call::verdict).noneMatch(Verdict::isOk);
        assertThat(retainedBytes() - before).isLessThan(count * bytes / 10.0);
        assertThat(cluster.stub().accepts(cluster.files().adminSecret())).isTrue();
    }

    @Test
    void shouldServeOthersDuringAFloodOfWrongLogins() throws Exception {
        String honest = cluster.user("honest-user").token();
        try (Load load = new Load(cluster.admin(), cluster.topic("during-logins"));
                Stub stub = new Stub(cluster.showing(null), cluster.port(Listener.CLIENT))) {
            long calm = System.nanoTime();
            load.awaitWrites(Timing.flood(500));
            long begin = System.nanoTime();
            List<CompletableFuture<Verdict>> refusals = new ArrayList<>();
            for (int attempt = 0; attempt < WRONG_LOGINS; attempt++) {
                // Paced, because this process shares its processors with the brokers.
                LockSupport.parkNanos(begin + attempt * NANOS_BETWEEN_LOGINS - System.nanoTime());
                if (attempt % 100 == 0) {
                    Login login = new Login(stub, "honest-user");
                    refusals.add(login.finish(login.wrongProof()).end());
                    assertThat(cluster.stub().accepts(honest))
                            .as("no account is locked")
                            .isTrue();
                } else {
                    refusals.add(stub.present(CredentialDoors.UNKNOWN_TOKEN));
                }
            }
            long end = System.nanoTime();

            assertThat(refusals.stream().map(Timing::await).map(Verdict::code).distinct())
                    .isSubsetOf(Status.Code.UNAUTHENTICATED, Status.Code.RESOURCE_EXHAUSTED);
            load.finish();
            load.verify(cluster.admin());
            Timing.atMost(
                    "ms of a producer's p99 during wrong log-ins",
                    load.p99Millis(begin, end),
                    2 * load.p99Millis(calm, begin));
        }
    }

    @Test
    void shouldSlowAUserToItsQuotaWithoutErrors() {
        String token = cluster.user("limited-user").token();
        Topic written = cluster.topic(NewTopic.named("limited-in").partitions(1).replicas(1), "limited-user");
        Topic read = cluster.topic(NewTopic.named("limited-out").partitions(1).replicas(1), "limited-user");
        produce(cluster.admin(), read);
        cluster.admin()
                .access()
                .setQuota(Quota.of("limited-user")
                        .produceBytesPerSecond(QUOTA_BYTES)
                        .fetchBytesPerSecond(QUOTA_BYTES))
                .join();
        cluster.awaitChanges();

        try (ThalwegClient client = cluster.client(Credentials.token(token))) {
            CompletableFuture<List<Double>> produced =
                    Timing.meanwhile("limited-producer", () -> produce(client, written));
            CompletableFuture<List<Double>> consumed =
                    Timing.meanwhile("limited-consumer", () -> consume(client, read));
            List<Double> other = produce(cluster.admin(), written);

            assertHeldToQuota("producer", Timing.await(produced));
            assertHeldToQuota("consumer", Timing.await(consumed));
            Timing.atMost("ms for the same 30 MB of another user on the same partition", other.get(RECORDS - 1), 3_000);
        }
    }

    /** A busy machine can only slow a client down, so the least time always holds. The first third is the burst. */
    private static void assertHeldToQuota(String who, List<Double> arrivalMillis) {
        int burst = RECORDS / 3;
        double bytes = (double) (RECORDS - burst) * RECORD_BYTES;
        double last = arrivalMillis.get(RECORDS - 1);
        assertThat(last).as("ms of the %s", who).isGreaterThan(1_000 * bytes / QUOTA_BYTES);
        Timing.between(
                "MB/s of a " + who + " with a quota of 5",
                bytes / 1_000 / (last - arrivalMillis.get(burst - 1)),
                4.5,
                5.5);
    }

    /** Milliseconds from the start to the acknowledgement of each record. */
    private static List<Double> produce(ThalwegClient client, Topic topic) {
        long begin = System.nanoTime();
        ProducerRecord<byte[], byte[]> record = ProducerRecord.of(topic.name(), new byte[RECORD_BYTES]);
        try (Producer<byte[], byte[]> producer = client.producer(Serdes.bytes(), Serdes.bytes())
                .compression(Compression.NONE)
                .build()) {
            List<CompletableFuture<Double>> sent = Stream.generate(() ->
                            producer.send(record).toCompletableFuture().thenApply(stored -> Timing.millisSince(begin)))
                    .limit(RECORDS)
                    .toList();
            return sent.stream().map(Timing::await).toList();
        }
    }

    /** Milliseconds from the start to the arrival of each record. */
    private static List<Double> consume(ThalwegClient client, Topic topic) {
        long begin = System.nanoTime();
        List<Double> arrivals = new ArrayList<>();
        try (Consumer<byte[], byte[]> consumer =
                client.consumer(Serdes.bytes(), Serdes.bytes()).build()) {
            consumer.assign(List.of(new TopicPartition(topic.name(), 0)));
            while (arrivals.size() < RECORDS) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> arrivals.add(Timing.millisSince(begin)));
            }
        }
        return arrivals;
    }

    private String paddedJwt(int padding) {
        Map<String, Object> claims = KeyServer.claims("padded-user", Duration.ofHours(1));
        claims.put("padding", "x".repeat(padding));
        return cluster.keyServer().key().sign(claims);
    }

    /** What survives a full collection. */
    private double retainedBytes() {
        BrokerProcess broker = cluster.brokers().broker(1);
        Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        Command.require(jcmd.toString(), Long.toString(broker.process().orElseThrow()), "GC.run");
        return SecuredCluster.metric(broker, "jvm_memory_used_bytes{area=\"heap\",id=\"G1 Old Gen\"");
    }
}
