package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.group.GroupDescription;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.serde.Serdes;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** {@code thalweg consume --group} and {@code group remove-member}. It runs within a test that has a broker already. */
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

    /** Only a partition with an offset can report that its records have expired. */
    @Test
    default void shouldCommitTheStartOfPartitionsFromWhichNothingWasPrinted() {
        run("topic create sparse --partitions 3").ended(0);
        run("consume sparse --group before --until-end").ended(0);
        for (String partition : List.of("0", "1")) {
            CommandRun.withInput("a\nb\n", "produce", "sparse", "--partition", partition, "--bootstrap", bootstrap())
                    .ended(0);
        }
        run("consume sparse --group all --until-end").ended(0);
        run("consume sparse --group one --max 1").ended(0);

        assertThat(committedInSparse("before")).containsExactly(0L, 0L, 0L);
        assertThat(committedInSparse("all")).containsExactlyInAnyOrder(2L, 2L, 0L);
        assertThat(committedInSparse("one")).containsExactlyInAnyOrder(1L, 0L, 0L);
        assertThat(run("consume sparse --group one --until-end").ended(0).lines())
                .hasSize(3);
    }

    private List<Long> committedInSparse(String group) {
        try (ThalwegClient client = ThalwegClient.connect(bootstrap());
                var outsider = client.consumer(Serdes.string(), Serdes.string())
                        .group(group)
                        .build()) {
            var partitions = Stream.of(0, 1, 2)
                    .map(each -> new TopicPartition("sparse", each))
                    .toList();
            return outsider.committed(partitions).values().stream()
                    .map(CommittedOffset::offset)
                    .toList();
        }
    }

    @Test
    default void shouldKeepThePartitionsFromARemovedMemberUntilItPollsAgain() {
        run("topic create held --partitions 2").ended(0);
        try (ThalwegClient client = ThalwegClient.connect(bootstrap());
                var stuck = client.consumer(Serdes.string(), Serdes.string())
                        .group("holders")
                        .staticId("pod-0")
                        .build();
                var healthy = client.consumer(Serdes.string(), Serdes.string())
                        .group("holders")
                        .build()) {
            stuck.subscribe(List.of("held"));
            pollUntil(() -> stuck.assignment().size() == 2, stuck);
            healthy.subscribe(List.of("held"));
            Supplier<GroupDescription> group =
                    () -> client.admin().describeGroup("holders").join();
            pollUntil(() -> group.get().members().size() == 2, healthy);
            run("group remove-member holders pod-1").ended(3, "UNKNOWN_MEMBER", "group describe holders");
            run("group remove-member nobody pod-0").ended(3, "GROUP_NOT_FOUND");
            assertThat(client.admin().removeGroupMember("holders", "")).failsWithin(Duration.ofMinutes(1));

            run("group remove-member holders pod-0").ended(0);

            pollUntil(() -> healthy.assignment().size() == 2, healthy);
            assertThat(group.get().members())
                    .extracting(member ->
                            member.staticId() + " owns " + member.owned().size())
                    .containsExactly(" owns 2");
            pollUntil(
                    () -> stuck.assignment().size() == 1 && healthy.assignment().size() == 1, stuck, healthy);
        }
    }

    @Test
    default void shouldNotLetARemovedStaticMemberEvictItsReplacement() {
        run("topic create replaced").ended(0);
        try (ThalwegClient client = ThalwegClient.connect(bootstrap())) {
            var members = client.consumer(Serdes.string(), Serdes.string())
                    .group("pods")
                    .staticId("pod-0");
            try (var stuck = members.build();
                    var replacement = members.build()) {
                stuck.subscribe(List.of("replaced"));
                pollUntil(() -> stuck.assignment().size() == 1, stuck);
                run("group remove-member pods pod-0").ended(0);
                replacement.subscribe(List.of("replaced"));
                pollUntil(() -> replacement.assignment().size() == 1, replacement);

                assertThatThrownBy(() -> stuck.poll(Duration.ofSeconds(30))).hasMessageContaining("pod-0");

                produce("replaced", "kept");
                assertThat(replacement.poll(Duration.ofMinutes(1))).hasSize(1);
            }
        }
    }

    @Test
    default void shouldResetOnlyForwardOrOnlyOnePartition() {
        run("topic create uneven --partitions 2").ended(0);
        for (String partition : List.of("0", "1")) {
            CommandRun.withInput("a\nb\nc\n", "produce", "uneven", "--partition", partition, "--bootstrap", bootstrap())
                    .ended(0);
        }
        run("group reset skipping --new --topic uneven --to earliest --yes").ended(0);
        run("group reset skipping --partition 2 --to latest --yes").ended(2);

        run("group reset skipping --partition 1 --to latest --yes").ended(0);
        run("group reset skipping --to 2 --forward-only --yes").ended(0);

        assertThat(run("consume uneven --group skipping --until-end").ended(0).lines())
                .containsExactly("c");
    }

    private static void pollUntil(BooleanSupplier condition, Consumer<?, ?>... consumers) {
        await().pollInSameThread().atMost(Duration.ofMinutes(1)).until(() -> {
            List.of(consumers).forEach(consumer -> consumer.poll(Duration.ofMillis(50)));
            return condition.getAsBoolean();
        });
    }

    private void produce(String topic, String value) {
        CommandRun.withInput(value + "\n", "produce", topic, "--bootstrap", bootstrap())
                .ended(0);
    }

    private CommandRun run(String words) {
        return CommandRun.of((words + " --bootstrap " + bootstrap()).split(" "));
    }
}
