package io.thalweg.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.runtime.testing.DirectMetadata;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.Degradation;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.RestartKind;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ControllerIdTest {
    private final DirectMetadata metadata = new DirectMetadata(new UUID(1, 1));

    @Test
    void shouldNameAHealthyBrokerInsteadOfADegradedOne() {
        IntStream.rangeClosed(1, 3).forEach(this::register);
        metadata.apply(new Command.FinaliseFeatures(FeatureLevel.SUPPORTED));

        metadata.apply(new Command.DegradeBroker(
                new BrokerId(1),
                Degradation.Cause.OPERATOR,
                "",
                metadata.image().index()));

        assertThat(IntStream.rangeClosed(1, 3)
                        .map(id -> KafkaIds.controller(metadata.image(), new BrokerId(id), KafkaParts.LISTENER)))
                .containsExactly(2, 2, 3);
    }

    private void register(int id) {
        var registration = new BrokerRegistration(
                new BrokerId(id),
                new UUID(4, id),
                new UUID(3, id),
                new TreeMap<>(Map.of(KafkaParts.LISTENER, new Endpoint("127.0.0.1", id))),
                "",
                RestartKind.LOSSY,
                BrokerEpoch.NONE,
                0,
                List.of(),
                FeatureLevel.SUPPORTED);
        var reply = (CommandReply.Accepted) metadata.apply(new Command.RegisterBroker(registration));
        metadata.apply(new Command.ActivateBroker(new BrokerIdentity(new BrokerId(id), reply.brokerEpoch())));
    }
}
