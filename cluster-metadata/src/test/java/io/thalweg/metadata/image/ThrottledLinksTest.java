package io.thalweg.metadata.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.apply.AccessFixture;
import io.thalweg.metadata.apply.ClusterFixture;
import io.thalweg.metadata.codec.ImageCodec;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.ItemOutcome;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.command.ReplicaMove;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerRates;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.ThrottledReplicas;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class ThrottledLinksTest {
    private final ClusterFixture cluster = AccessFixture.withBrokers(4, FeatureLevel.KAFKA_RUNBOOKS);

    @Test
    void shouldDivideEachRateAmongTheLinksOfItsBroker() {
        move("a", 1, 3, "*", 0);
        move("b", 1, 4, "0:1, 0:4", 0);
        move("c", 2, 4, "*", 0);
        assertThat(ratesFrom(1)).isEmpty();

        cluster.accept(rate(BrokerRates.ALL_BROKERS, BrokerRates.LEADER, 1000));
        assertThat(ratesFrom(1)).isEqualTo(Map.of(3, 500L, 4, 500L));
        assertThat(ratesFrom(2)).isEqualTo(Map.of(4, 1000L));

        cluster.accept(rate(4, BrokerRates.FOLLOWER, 600));
        cluster.accept(rate(1, BrokerRates.LEADER, 4000));
        assertThat(ratesFrom(1)).isEqualTo(Map.of(3, 2000L, 4, 300L));
        assertThat(ratesFrom(2)).isEqualTo(Map.of(4, 300L));
    }

    @Test
    void shouldSkipUnlistedReplicasAndMovesWithTheirOwnThrottle() {
        cluster.accept(rate(1, BrokerRates.LEADER, 1000));
        move("unlisted", 1, 2, "1:1,0:3", 0);
        move("own", 1, 3, "*", 1 << 20);

        assertThat(ratesFrom(1)).isEmpty();
    }

    @Test
    void shouldKeepRatesUntilTheirBrokerIsRemoved() throws Exception {
        cluster.accept(rate(4, BrokerRates.LEADER, 1000));
        cluster.fence(4);
        assertThat(ImageCodec.decode(ImageCodec.encode(cluster.image()))).isEqualTo(cluster.image());
        assertThat(cluster.image().rates().of(4)).containsEntry(BrokerRates.LEADER, 1000L);

        cluster.accept(new Command.DrainBroker(new BrokerId(4), true));
        cluster.accept(new Command.RemoveBroker(cluster.identity(4)));

        assertThat(cluster.image().rates()).isEqualTo(BrokerRates.NONE);
        assertThat(cluster.reject(rate(4, BrokerRates.LEADER, 1))).isEqualTo(RejectionReason.BROKER_NOT_FOUND);
    }

    @Test
    void shouldRejectWhatThePreviousReleaseRejectsUntilTheLevelIsFinalized() {
        ClusterFixture before = AccessFixture.withBrokers(1, FeatureLevel.KAFKA_RUNBOOKS - 1);

        assertThat(List.of(
                        rate(1, BrokerRates.LEADER, 1),
                        creation("t", 1, Map.of(ThrottledReplicas.LEADERS, "*")),
                        creation("t", 1, Map.of("message.timestamp.after.max.ms", "3600000"))))
                .map(before::reject)
                .containsOnly(RejectionReason.FEATURE_LEVEL_UNSUPPORTED);
        before.accept(creation("t", 1, Map.of(ThrottledReplicas.LEADERS, "")));
    }

    @Test
    void shouldLimitAListByTheNumberOfPartitions() {
        assertThat(cluster.reject(creation("t", 1, Map.of(ThrottledReplicas.LEADERS, "0:1,".repeat(8000)))))
                .isEqualTo(RejectionReason.INVALID_CONFIG);
    }

    private static Command rate(int broker, String name, long bytesPerSecond) {
        return new Command.SetBrokerRates(broker, Map.of(name, bytesPerSecond), List.of());
    }

    private static Command creation(String name, int broker, Map<String, String> settings) {
        Map<String, String> config = new HashMap<>(settings);
        config.put(TopicConfig.MIN_INSYNC_REPLICAS, "1");
        return new Command.CreateTopic(
                new TopicId(new UUID(7, name.hashCode())), name, false, config, List.of(List.of(new BrokerId(broker))));
    }

    private void move(String name, int from, int to, String list, long throttle) {
        cluster.accept(
                creation(name, from, Map.of(ThrottledReplicas.LEADERS, list, ThrottledReplicas.FOLLOWERS, list)));
        PartitionUid uid =
                Objects.requireNonNull(cluster.image().topic(name)).partitions().get(0);
        var move = new ReplicaMove(uid, cluster.partition(uid).version(), List.of(new BrokerId(to)), throttle);
        assertThat(cluster.accept(new Command.Reassign(List.of(move))).items()).containsOnly(ItemOutcome.ACCEPTED);
    }

    private Map<Integer, Long> ratesFrom(int leader) {
        return ThrottledLinks.from(new BrokerId(leader), cluster.image()).bytesPerSecond().entrySet().stream()
                .collect(Collectors.toMap(link -> link.getKey().value(), Map.Entry::getValue));
    }
}
