package io.thalweg.metadata.consensus;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.CallResponse;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.RestartKind;
import io.thalweg.metadata.model.UserAttempt;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** Commands for tests of the log. */
final class TestCommands {

    private TestCommands() {}

    /** A command of about that many encoded bytes, which the state machine rejects. */
    static Command ofSize(int bytes) {
        BrokerIdentity nobody = new BrokerIdentity(new BrokerId(9), new BrokerEpoch(1));
        return new Command.ReportFault(nobody, new PartitionUid(1), 0, "x".repeat(bytes));
    }

    /** Registers a new process of broker 1, whose release supports that feature level. */
    static Command registration(int featureLevel) {
        return new Command.RegisterBroker(new BrokerRegistration(
                new BrokerId(1),
                UUID.randomUUID(),
                new UUID(1, 2),
                new TreeMap<>(),
                "",
                RestartKind.LOSSY,
                BrokerEpoch.NONE,
                0,
                List.of(),
                featureLevel));
    }

    /** An admin change of feature level 5, which gives the group a setting. */
    static Command adminChange(String group) {
        var change = new Command.ConfigureGroup(group, Map.of("consumer.session.timeout.ms", "50000"), List.of());
        return new Command.Once(new UserAttempt(1, UUID.randomUUID(), 1), 7, 1, CallResponse.EMPTY, change);
    }
}
