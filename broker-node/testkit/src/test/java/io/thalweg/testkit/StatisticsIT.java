package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.group.GroupState;
import io.thalweg.client.api.admin.group.OffsetPlan;
import io.thalweg.client.api.admin.statistics.BrokerStatistics;
import io.thalweg.client.api.admin.statistics.ClusterStatistics;
import io.thalweg.client.api.admin.statistics.GroupLag;
import io.thalweg.client.api.admin.statistics.LagQuery;
import io.thalweg.client.api.admin.statistics.PartitionLag;
import io.thalweg.client.api.admin.statistics.TopicLag;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.harness.ReleaseOnly;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Lag and statistics through the client, from brokers that enforce access rules. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class StatisticsIT {

    private final ThalwegCluster cluster = ThalwegCluster.builder()
            .brokers(2)
            .user("shop")
            .rules(
                    AccessRule.allow("shop", Operation.READ, Resource.topic("orders")),
                    AccessRule.allow("shop", Operation.READ, Resource.group("billing")))
            .start();
    private final Admin admin = cluster.client().admin();

    @BeforeAll
    void fill() {
        try (var producer =
                cluster.client().producer(Serdes.string(), Serdes.string()).build()) {
            for (String topic : List.of("orders", "secret")) {
                admin.createTopic(NewTopic.named(topic).partitions(2).replicas(1))
                        .join();
                IntStream.range(0, 5)
                        .forEach(key -> producer.send(topic, "k" + key, "value").join());
            }
        }
        Map<TopicPartition, Long> start = new HashMap<>();
        for (int partition = 0; partition < 2; partition++) {
            start.put(new TopicPartition("orders", partition), 0L);
            start.put(new TopicPartition("secret", partition), 0L);
        }
        for (String group : List.of("billing", "hidden")) {
            admin.applyReset(new OffsetPlan(group, Map.of(), start)).join();
        }
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void shouldLeaveOutWhatTheUserMayNotSeeAlsoOfTheSums() {
        assertThat(whole(admin, LagQuery.ofGroup("billing"))).map(GroupLag::lag).containsExactly(10L);
        assertThat(whole(cluster.client("shop").admin(), LagQuery.all()))
                .containsExactly(new GroupLag(
                        "billing", GroupState.EMPTY, 0, 5, 0, List.of(new TopicLag("orders", 5, 0, List.of()))));
    }

    @Test
    void shouldRefuseWhatTheUserAsksForAndMayNotSee() {
        Admin shop = cluster.client("shop").admin();

        for (var call : List.of(
                shop.describeLag(LagQuery.ofGroup("hidden")),
                shop.describeLag(LagQuery.ofTopic("secret")),
                shop.describeStatistics())) {
            assertThatThrownBy(call::join)
                    .cause()
                    .isInstanceOfSatisfying(
                            ThalwegException.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.FORBIDDEN));
        }
    }

    @Test
    void shouldCountEverythingForAMemberThatHasCommittedNothing() {
        try (var member = cluster.client()
                .consumer(Serdes.string(), Serdes.string())
                .group("new")
                .build()) {
            member.subscribe(List.of("orders"));

            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(
                                    whole(admin, LagQuery.ofGroup("new").withPartitions()))
                            .filteredOn(group -> group.members() == 1 && group.lag() == 5)
                            .flatMap(GroupLag::topics)
                            .flatMap(TopicLag::partitions)
                            .map(PartitionLag::committed)
                            .containsExactly(-1L, -1L));
        }
    }

    @Test
    void shouldPageThroughACrowdedCoordinatorPartition() {
        List<String> names = IntStream.range(0, 100_000)
                .mapToObj(number -> "a-" + number)
                .filter(name -> coordinatorPartition(name) == 0)
                .limit(200)
                .sorted()
                .toList();
        String last = names.get(names.size() - 1);
        names.stream()
                .map(name -> admin.applyReset(new OffsetPlan(
                        name, Map.of(), Map.of(new TopicPartition(name.equals(last) ? "orders" : "secret", 0), 0L))))
                .toList()
                .forEach(CompletableFuture::join);

        assertThat(whole(admin, LagQuery.all()))
                .map(GroupLag::group)
                .containsAll(names)
                .contains("billing")
                .doesNotHaveDuplicates();
        assertThat(whole(admin, LagQuery.ofTopic("orders")))
                .map(GroupLag::group)
                .contains(last, "billing");
    }

    /** FNV-1a modulo 64. */
    private static int coordinatorPartition(String group) {
        return group.chars().reduce(0x811c9dc5, (hash, next) -> (hash ^ next) * 0x01000193) & 63;
    }

    @Test
    void shouldCountWhatWasProduced() {
        ClusterStatistics all = await().atMost(Duration.ofMinutes(1))
                .until(
                        () -> admin.describeStatistics().join(),
                        told -> told.unavailable().isEmpty());

        assertThat(all.brokers().stream().mapToLong(BrokerStatistics::recordsIn).sum())
                .isEqualTo(10);
    }

    /** Prints how long a call takes. */
    @Test
    @Timeout(600)
    @ReleaseOnly("a measurement; the other tests check the same figures in a small cluster")
    void shouldTellTheLagOfAThousandGroupsInTenThousandPartitions() {
        for (int topic = 0; topic < 100; topic++) {
            String name = "wide-" + topic;
            admin.createTopic(NewTopic.named(name).partitions(100).replicas(1)).join();
            Map<TopicPartition, Long> start = new HashMap<>();
            IntStream.range(0, 100).forEach(partition -> start.put(new TopicPartition(name, partition), 0L));
            IntStream.range(0, 10)
                    .mapToObj(group -> admin.applyReset(new OffsetPlan(name + "-" + group, Map.of(), start)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }

        assertThat(whole(admin, LagQuery.all().withPartitions()))
                .filteredOn(group -> group.group().startsWith("wide-"))
                .hasSize(1_000)
                .allMatch(group ->
                        group.lag() == 0 && group.topics().get(0).partitions().size() == 100);
        for (int call = 0; call < 5; call++) {
            long began = System.nanoTime();
            int groups = whole(admin, LagQuery.all()).size();
            System.out.printf("lag of %d groups: %d ms%n", groups, (System.nanoTime() - began) / 1_000_000);
        }
    }

    /** A report says itself when a broker was too slow for it. */
    private static List<GroupLag> whole(Admin user, LagQuery query) {
        return await().pollDelay(Duration.ZERO)
                .atMost(Duration.ofMinutes(1))
                .until(
                        () -> user.describeLag(query).join(),
                        report -> report.complete()
                                && report.groups().stream().allMatch(group -> group.unknownPartitions() == 0))
                .groups();
    }
}
