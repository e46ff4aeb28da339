package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.serde.Serdes;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code thalweg consume --group}. It runs within a test that has a broker already. */
interface ConsumeGroupCases {
    String bootstrap();

    @Test
    default void shouldEndWithoutAPartitionWhenNoRecordIsLeft() {
        run("topic create idle --partitions 1").ended(0);
        try (ThalwegClient client = ThalwegClient.connect(bootstrap());
                var owner = client.consumer(Serdes.string(), Serdes.string())
                        .group("idlers")
                        .build()) {
            owner.subscribe(List.of("idle"));
            await().pollInSameThread()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> owner.poll(Duration.ofMillis(50)).isEmpty()
                            && !owner.assignment().isEmpty());

            run("consume idle --group idlers --until-end").ended(0);

            produce("idle", "unread");
            run("consume idle --group idlers --until-end --from latest").ended(0);
            run("consume idle --group idlers --until-end --timeout 10s").ended(6, "TIMED_OUT");
        }
    }

    @Test
    default void shouldContinueWhereARunFromTheLatestOffsetStarted() {
        run("topic create ticks --partitions 2").ended(0);
        produce("ticks", "old");
        String consume = "consume ticks --group tickers --from latest --until-end";
        assertThat(run(consume).ended(0).lines()).isEmpty();

        produce("ticks", "new");

        assertThat(run(consume).ended(0).lines()).containsExactly("new");
    }

    private void produce(String topic, String value) {
        CommandRun.withInput(value + "\n", "produce", topic, "--bootstrap", bootstrap())
                .ended(0);
    }

    private CommandRun run(String words) {
        return CommandRun.of((words + " --bootstrap " + bootstrap()).split(" "));
    }
}
