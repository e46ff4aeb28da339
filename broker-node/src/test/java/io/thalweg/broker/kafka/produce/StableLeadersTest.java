package io.thalweg.broker.kafka.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.apply.CommandApply;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.RestartKind;
import io.thalweg.metadata.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class StableLeadersTest {

    private static final BrokerId ONE = new BrokerId(1);
    private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(2, 2)), 0);

    private ClusterImage image = ClusterImage.empty(new UUID(1, 1));
    private final StableLeaders leaders = new StableLeaders(() -> image);

    @Test
    void shouldTrustTheFirstLeaderAtOnceAndALaterOneAfterAWholeInterval() {
        startBroker(1);
        assertThat(leaders.isStable(PARTITION)).isFalse();
        apply(new Command.CreateTopic(
                PARTITION.topic(), "orders", false, Map.of("min.insync.replicas", "1"), List.of(List.of(ONE))));
        assertThat(leaders.isStable(PARTITION)).isTrue();

        leaders.sample();
        startBroker(2);
        assertThat(leaders.isStable(PARTITION)).isFalse();
        leaders.sample();
        assertThat(leaders.isStable(PARTITION)).isFalse();
        leaders.sample();
        assertThat(leaders.isStable(PARTITION)).isTrue();
    }

    private void startBroker(int incarnation) {
        apply(new Command.RegisterBroker(new BrokerRegistration(
                ONE,
                new UUID(3, incarnation),
                new UUID(3, 3),
                new TreeMap<>(Map.of("peer", new Endpoint("b1", 7401))),
                "",
                RestartKind.LOSSY,
                BrokerEpoch.NONE,
                0,
                List.of(),
                1)));
        apply(new Command.ActivateBroker(
                Objects.requireNonNull(image.broker(ONE)).identity()));
    }

    private void apply(Command command) {
        image = CommandApply.apply(image, command, image.index() + 1).image();
    }
}
