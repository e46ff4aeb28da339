package io.thalweg.metadata.apply;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.image.ImageEdit;
import io.thalweg.metadata.image.Succession;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Degradation;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Partition;
import java.util.Map;

/**
 * The two steps of a demotion. The first marks the broker and removes it from the holder sets of the partitions that it
 * follows. The second, after its lease has ended, moves its leaderships. Neither needs the broker's disk.
 */
final class DemotionHandler {

    private DemotionHandler() {}

    static CommandReply handle(ImageEdit edit, Command.DegradeBroker command) {
        if (edit.counters().featureLevel() < FeatureLevel.DEMOTION) {
            return FinaliseFeaturesHandler.notFinalised("demoting a broker", FeatureLevel.DEMOTION);
        }
        Broker broker = edit.broker(command.broker());
        if (broker == null) {
            return new CommandReply.Rejected(
                    RejectionReason.BROKER_NOT_FOUND,
                    "broker " + command.broker() + " is not registered",
                    Map.of("broker", command.broker().toString()));
        }
        Degradation current = broker.degradation();
        boolean automatic = command.cause().automatic();
        boolean stale = Math.max(current.index(), automatic ? broker.epoch().value() : 0) > command.plannedIndex();
        if (current.cause() == command.cause() && (stale || !automatic)) {
            return CommandReply.done();
        }
        if (stale) {
            return CommandReply.rejected(
                    RejectionReason.STALE_VERSION, "the state of broker " + broker.id() + " has changed; try again");
        }
        // A detected fault raises the rank of a broker that an operator has demoted, but does not start a probation.
        boolean pinned = automatic && current.cause() == Degradation.Cause.OPERATOR;
        edit.put(broker.withDegradation(current.changedTo(
                pinned ? current.cause() : command.cause(),
                command.detail(),
                edit.index(),
                edit.counters().timeMillis())));
        for (Partition partition : edit.partitionsOf(broker.id())) {
            edit.replace(partition, Election.electAndTrim(edit, partition, false));
        }
        return CommandReply.done();
    }

    static CommandReply handle(ImageEdit edit, Command.MoveLeaders command) {
        RejectionReason problem = Sender.problem(edit, command.broker());
        if (problem != null) {
            return Sender.rejection(problem, command.broker());
        }
        for (Partition partition : edit.base().partitionsLedBy(command.broker().id())) {
            BrokerId successor = Succession.ofDegraded(edit.base(), partition);
            if (successor != null) {
                Partition moved = partition.withLeader(successor, edit.epoch());
                edit.replace(partition, Election.electAndTrim(edit, moved, false));
            }
        }
        return CommandReply.done();
    }
}
