package io.thalweg.metadata.apply;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.image.ImageEdit;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerRates;
import io.thalweg.metadata.model.FeatureLevel;
import java.util.Map;

/** Changes the replication rates of a registered broker, or the defaults of the cluster. */
final class SetBrokerRatesHandler {
    private SetBrokerRatesHandler() {}

    static CommandReply handle(ImageEdit edit, Command.SetBrokerRates command) {
        if (edit.counters().featureLevel() < FeatureLevel.KAFKA_RUNBOOKS) {
            return FinaliseFeaturesHandler.notFinalised("a replication rate", FeatureLevel.KAFKA_RUNBOOKS);
        }
        int id = command.broker();
        if (id != BrokerRates.ALL_BROKERS && (id < 0 || edit.broker(new BrokerId(id)) == null)) {
            return new CommandReply.Rejected(
                    RejectionReason.BROKER_NOT_FOUND,
                    "broker " + id + " is not registered",
                    Map.of("broker", Integer.toString(id)));
        }
        try {
            edit.rates(edit.rates().changed(id, command.set(), command.unset()));
            return CommandReply.done();
        } catch (IllegalArgumentException invalid) {
            return new CommandReply.Rejected(
                    RejectionReason.INVALID_CONFIG, String.valueOf(invalid.getMessage()), Map.of());
        }
    }
}
