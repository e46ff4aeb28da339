package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.harness.ReleaseOnly;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * How long a test waits for its first record. Run alone, the first figure is that of a cold JVM. The bound is asserted
 * with {@code -Dtestkit.timing=true}, which needs an idle machine.
 */
@ReleaseOnly("measures start-up time, which needs an idle machine")
final class FirstRecordIT {
    @ParameterizedTest
    @ValueSource(ints = {1, 1, 3})
    void shouldReadTheFirstRecordWithinThreeSeconds(int brokers) {
        long start = System.nanoTime();
        try (ThalwegCluster cluster = ThalwegCluster.start(brokers)) {
            long readyMillis = (System.nanoTime() - start) / 1_000_000;
            ThalwegClient client = cluster.client();
            client.admin().createTopic(NewTopic.named("orders")).join();
            client.producer(Serdes.string(), Serdes.string()).build().send("orders", "k", "v");
            var consumer = client.consumer(Serdes.string(), Serdes.string()).build();
            consumer.assign(List.of(new TopicPartition("orders", 0)));

            var records = consumer.poll(Duration.ofMinutes(1));

            long millis = (System.nanoTime() - start) / 1_000_000;
            System.out.printf(
                    "%d brokers: ready after %d ms, first record after %d ms%n", brokers, readyMillis, millis);
            assertThat(records).hasSize(1);
            if (Boolean.getBoolean("testkit.timing")) {
                assertThat(millis).isLessThan(3_000);
            }
        }
    }
}
