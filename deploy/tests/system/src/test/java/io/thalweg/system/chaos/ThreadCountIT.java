package io.thalweg.system.chaos;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.harness.ReleaseOnly;
import io.thalweg.system.chaos.cluster.BrokerProcess;
import io.thalweg.system.chaos.cluster.BrokerSet;
import io.thalweg.system.chaos.cluster.Patience;
import io.thalweg.system.chaos.network.Listener;
import io.thalweg.system.chaos.network.NetworkKind;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Counts the threads of three brokers: one as on 64 CPUs, one with a single loop, and one as in all other tests. */
@EnabledOnOs(OS.LINUX)
@ReleaseOnly("counts threads, and guards no data")
final class ThreadCountIT {
    private static final Path HOME = Path.of("../../..").toAbsolutePath().normalize();

    /** The JVM starts all its own threads immediately, instead of under load. */
    private static final String LARGE_HOST =
            "-XX:ActiveProcessorCount=64 -XX:-UseDynamicNumberOfGCThreads -XX:-UseDynamicNumberOfCompilerThreads";

    /** Pools start a thread for each connection or call, until they are full. */
    private static final int CALLS = 64;

    @Test
    void shouldSizeThePoolsOfEachBrokerForItsCpus(@TempDir Path directory) throws Exception {
        try (BrokerSet brokers = BrokerSet.of(HOME, directory, "20s", 3, NetworkKind.LOOPBACK)) {
            BrokerProcess large = brokers.broker(1);
            large.setVariable("THALWEG_JAVA_OPTS", LARGE_HOST);
            large.setVariable("MALLOC_ARENA_MAX", "");
            brokers.broker(2).setVariable("THALWEG_BROKER_CPUS", "1");
            brokers.heal();
            Patience.await("ready brokers", Duration.ofMinutes(2), brokers::areReady);

            fillPools(brokers);

            List<String> threads = threads(large);
            assertThat(threads).hasSizeLessThan(200);
            assertThat(count(threads, "thalweg-loop-")).isEqualTo(8);
            assertThat(count(threads, "b1-net-")).isEqualTo(8);
            assertThat(count(threads, "b1-peer-net-")).isEqualTo(8);
            assertThat(count(threads, "b1-rpc-")).isLessThanOrEqualTo(16);
            assertThat(count(threads, "-worker-ELG-"))
                    .as("the default loops of gRPC and Ratis")
                    .isBetween(1L, 16L);
            assertThat(count(threads, "GC Thread#")).isBetween(1L, 13L);
            assertThat(Path.of("/proc/" + large.process().orElseThrow(), "environ"))
                    .content(ISO_8859_1)
                    .withFailMessage("the malloc arenas are not limited")
                    .contains("MALLOC_ARENA_MAX=16");
            assertThat(count(threads(brokers.broker(2)), "thalweg-loop-")).isOne();
            assertThat(count(threads(brokers.broker(3)), "thalweg-loop-"))
                    .as("the build sets TEST_THALWEG_MIN_LOOPS=2")
                    .isGreaterThan(1);
        }
    }

    private static void fillPools(BrokerSet brokers) throws IOException {
        for (Listener listener : List.of(Listener.CLIENT, Listener.PEER, Listener.RAFT)) {
            var address = brokers.address(1, listener);
            for (int connection = 0; connection < CALLS; connection++) {
                new Socket(address.host(), address.port()).close();
            }
        }
        try (var client = ThalwegClient.builder().bootstrap(brokers.bootstrap()).connect()) {
            client.admin()
                    .createTopic(NewTopic.named("spread").partitions(8).replicas(3))
                    .join();
            for (int call = 0; call < CALLS; call++) {
                client.admin().describeTopic("spread").join();
            }
        }
    }

    private static long count(List<String> threads, String name) {
        return threads.stream().filter(thread -> thread.contains(name)).count();
    }

    private static List<String> threads(BrokerProcess broker) throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process dump = new ProcessBuilder(jcmd, Long.toString(broker.process().orElseThrow()), "Thread.print")
                .redirectErrorStream(true)
                .start();
        String text = new String(dump.getInputStream().readAllBytes(), UTF_8);
        assertThat(dump.waitFor()).as(text).isZero();
        return text.lines()
                .filter(line -> line.startsWith("\""))
                .map(line -> line.substring(1, line.indexOf('"', 1)))
                .toList();
    }
}
