package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.access.NewUser;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.observe.ClientState;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.api.security.Tls;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.harness.ReleaseOnly;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Services that start under bad conditions, against a secured cluster. */
@Timeout(300)
final class ServiceStartIT {
    private static final String PASSWORD = "a password of the test";

    @RegisterExtension
    static final ThalwegExtension THALWEG = ThalwegExtension.of(
            ThalwegCluster.builder()
                    .brokers(3)
                    .user(NewUser.named("service").superUser(true).password(PASSWORD)),
            NewTopic.named("orders"));

    @Test
    void shouldStartWhileTheClusterIsAway(ThalwegCluster cluster) {
        cluster.brokers().forEach(ClusterBroker::kill);
        try (var client = cluster.clientBuilder()
                .credentials(Credentials.password("service", PASSWORD))
                .connectInBackground()
                .connect()) {
            var sent = client.producer(Serdes.string(), Serdes.string()).build().send("orders", "k", "early");
            var consumer = client.consumer(Serdes.string(), Serdes.string())
                    .group("billing")
                    .build();
            consumer.subscribe(List.of("orders"));
            Awaitility.await().forever().until(() -> client.state() == ClientState.DISCONNECTED);

            cluster.startBrokers();

            assertThat(consumer.poll(Duration.ofMinutes(2)))
                    .singleElement()
                    .extracting(ConsumerRecord::offset)
                    .isEqualTo(sent.join().offset());
            cluster.leaderOf("orders", 0).kill();
            assertThat(consumer.lag())
                    .as("the offset of the new leader is no record")
                    .isZero();
        }
    }

    @Test
    void shouldBeRefusedUntilTheTokenIsReplaced(ThalwegCluster cluster, @TempDir Path folder) throws Exception {
        Path token = Files.writeString(folder.resolve("token"), "not-a-token-of-this-cluster");
        try (var client = cluster.clientBuilder()
                .credentials(Credentials.tokenFile(token))
                .connectInBackground()
                .connect()) {
            Awaitility.await().forever().until(() -> client.state() == ClientState.REFUSED);
            assertThat(client.connectionFailure().map(ThalwegException::reason)).contains(ErrorReason.UNAUTHENTICATED);

            Files.writeString(token, Files.readString(cluster.adminSecretFile()));

            client.connected().get();
            assertThat(client.connectionFailure()).isEmpty();
        }
    }

    /** One processor, taken away for half of each 100 ms: what the limit of a container does. */
    @Test
    @ReleaseOnly("depends on start-up time, which needs an idle machine")
    void shouldConnectFromAColdJvmWithHalfAProcessor(ThalwegCluster cluster, @TempDir Path folder) throws Exception {
        Assumptions.assumeTrue(Files.isExecutable(Path.of("/usr/bin/taskset")), "needs taskset");
        String throttle = """
                cpus=$(taskset -cp $$); taskset -c "${cpus##*[ ,-]}" "$@" & child=$!
                while kill -STOP $child; do sleep 0.05; kill -CONT $child; sleep 0.05; done 2>/dev/null
                wait $child""";
        Path output = folder.resolve("output");
        Process service = new ProcessBuilder(
                        "bash",
                        "-c",
                        throttle,
                        "throttle",
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        ColdService.class.getName(),
                        cluster.bootstrap(),
                        cluster.ca().toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(service.waitFor()).as(Files.readString(output)).isZero();
            System.out.print(Files.readString(output));
        } finally {
            service.descendants().forEach(ProcessHandle::destroyForcibly);
            service.destroyForcibly().onExit().join();
        }
    }

    /** Connects in the dearest way, with TLS and a password, and with the default timeouts. */
    static final class ColdService {
        private ColdService() {}

        public static void main(String[] arguments) {
            long start = System.nanoTime();
            try (var client = ThalwegClient.builder()
                    .bootstrap(arguments[0])
                    .tls(Tls.trusting(Path.of(arguments[1])))
                    .credentials(Credentials.password("service", PASSWORD))
                    .connect()) {
                System.out.println("connected after " + (System.nanoTime() - start) / 1_000_000 + " ms");
                client.producer(Serdes.string(), Serdes.string())
                        .build()
                        .send("orders", "k", "cold")
                        .join();
            }
        }
    }
}
