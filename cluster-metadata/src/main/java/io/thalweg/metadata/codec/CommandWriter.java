package io.thalweg.metadata.codec;

import io.thalweg.metadata.codec.access.AccessWriter;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandHandler;
import io.thalweg.metadata.command.GrowthTerms;
import io.thalweg.metadata.command.HandOffProposal;
import io.thalweg.metadata.command.HolderProposal;
import io.thalweg.metadata.command.PartitionVersion;
import io.thalweg.metadata.command.ReplicaMove;
import io.thalweg.metadata.command.StoragePosition;
import io.thalweg.metadata.command.TrimProposal;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.proto.v1.ConfigureGroup;
import io.thalweg.proto.v1.EndUndo;
import io.thalweg.proto.v1.PartitionAssignment;
import io.thalweg.proto.v1.SetBrokerRates;
import io.thalweg.proto.v1.SetTopicDefaults;
import java.util.List;

/** One message per command. Proto names equal those of our records, so they are written in full here. */
final class CommandWriter implements CommandHandler<io.thalweg.proto.v1.Command> {

    private static io.thalweg.proto.v1.Command.Builder message() {
        return io.thalweg.proto.v1.Command.newBuilder();
    }

    @Override
    public io.thalweg.proto.v1.Command registerBroker(Command.RegisterBroker command) {
        return message()
                .setRegisterBroker(ModelWriter.write(command.registration()))
                .build();
    }

    @Override
    public io.thalweg.proto.v1.Command activateBroker(Command.ActivateBroker command) {
        return message()
                .setActivateBroker(
                        io.thalweg.proto.v1.ActivateBroker.newBuilder().setBroker(ModelWriter.write(command.broker())))
                .build();
    }

    @Override
    public io.thalweg.proto.v1.Command fenceBrokers(Command.FenceBrokers command) {
        io.thalweg.proto.v1.FenceBrokers.Builder fence = io.thalweg.proto.v1.FenceBrokers.newBuilder();
        command.brokers().forEach(broker -> fence.addBrokers(ModelWriter.write(broker)));
        return message().setFenceBrokers(fence).build();
    }

    @Override
    public io.thalweg.proto.v1.Command drainBroker(Command.DrainBroker command) {
        return message()
                .setDrainBroker(io.thalweg.proto.v1.DrainBroker.newBuilder()
                        .setBrokerId(command.broker().value())
                        .setDrain(command.drain())
                        .setDecommission(command.decommission()))
                .build();
    }

    @Override
    public io.thalweg.proto.v1.Command degradeBroker(Command.DegradeBroker command) {
        return message()
                .setDegradeBroker(io.thalweg.proto.v1.DegradeBroker.newBuilder()
                        .setBrokerId(command.broker().value())
                        .setCause(command.cause().name())
                        .setDetail(command.detail())
                        .setPlannedIndex(command.plannedIndex()))
                .build();
    }

    @Override
    public io.thalweg.proto.v1.Command moveLeaders(Command.MoveLeaders command) {
        return message()
                .setMoveLeaders(
                        io.thalweg.proto.v1.MoveLeaders.newBuilder().setBroker(ModelWriter.write(command.broker())))
                .build();
    }

    @Override
    public io.thalweg.proto.v1.Command stopBroker(Command.StopBroker command) {
        return message()
                .setStopBroker(
                        io.thalweg.proto.v1.StopBroker.newBuilder().setBroker(ModelWriter.write(command.broker())))
                .build();
    }

    @Override
    public io.thalweg.proto.v1.Command createTopic(Command.CreateTopic command) {
        return message().setCreateTopic(creation(command)).build();
    }

    static io.thalweg.proto.v1.CreateTopic creation(Command.CreateTopic command) {
        io.thalweg.proto.v1.CreateTopic.Builder create = io.thalweg.proto.v1.CreateTopic.newBuilder()
                .setName(command.name())
                .setTopicId(ModelWriter.write(command.topic()))
                .setInternal(command.internal())
                .putAllConfig(command.config());
        command.replicas().forEach(replicas -> create.addPartitions(assignment(replicas)));
        return create.build();
    }

    @Override
    public io.thalweg.proto.v1.Command alterTopic(Command.AlterTopic command) {
        io.thalweg.proto.v1.AlterTopic.Builder alter = io.thalweg.proto.v1.AlterTopic.newBuilder()
                .setTopicId(ModelWriter.write(command.topic()))
                .setVersion(command.version())
                .putAllConfig(command.config())
                .addAllResetConfig(command.reset())
                .setFirstAdded(command.firstAdded());
        command.added().forEach(replicas -> alter.addAdded(assignment(replicas)));
        if (!command.growth().equals(GrowthTerms.PLAIN)) {
            alter.setGrowth(GrowthCodec.write(command.growth()));
        }
        return message().setAlterTopic(alter).build();
    }

    private static PartitionAssignment assignment(List<BrokerId> replicas) {
        return PartitionAssignment.newBuilder()
                .addAllReplicas(replicas.stream().map(BrokerId::value).toList())
                .build();
    }

    @Override
    public io.thalweg.proto.v1.Command deleteTopic(Command.DeleteTopic command) {
        return message()
                .setDeleteTopic(
                        io.thalweg.proto.v1.DeleteTopic.newBuilder().setTopicId(ModelWriter.write(command.topic())))
                .build();
    }

    @Override
    public io.thalweg.proto.v1.Command forgetTopic(Command.ForgetTopic command) {
        return message()
                .setForgetTopic(
                        io.thalweg.proto.v1.ForgetTopic.newBuilder().setTopicId(ModelWriter.write(command.topic())))
                .build();
    }

    @Override
    public io.thalweg.proto.v1.Command proposeHolders(Command.ProposeHolders command) {
        io.thalweg.proto.v1.ProposeHolders.Builder propose =
                io.thalweg.proto.v1.ProposeHolders.newBuilder().setProposer(ModelWriter.write(command.proposer()));
        for (HolderProposal item : command.items()) {
            io.thalweg.proto.v1.HolderProposal.Builder proposal = io.thalweg.proto.v1.HolderProposal.newBuilder()
                    .setPartitionUid(item.partition().value())
                    .setLeaderEpoch(item.leaderEpoch().value())
                    .setVersion(item.version());
            item.holders().forEach(holder -> proposal.addHolders(ModelWriter.write(holder)));
            propose.addItems(proposal);
        }
        return message().setProposeHolders(propose).build();
    }

    @Override
    public io.thalweg.proto.v1.Command handOff(Command.HandOff command) {
        io.thalweg.proto.v1.HandOff.Builder handOff =
                io.thalweg.proto.v1.HandOff.newBuilder().setProposer(ModelWriter.write(command.proposer()));
        for (HandOffProposal item : command.items()) {
            handOff.addItems(io.thalweg.proto.v1.HandOffProposal.newBuilder()
                    .setPartitionUid(item.partition().value())
                    .setLeaderEpoch(item.leaderEpoch().value())
                    .setVersion(item.version())
                    .setTarget(ModelWriter.write(item.target())));
        }
        return message().setHandOff(handOff).build();
    }

    @Override
    public io.thalweg.proto.v1.Command setKeyPlacement(Command.SetKeyPlacement command) {
        return message()
                .setSetKeyPlacement(io.thalweg.proto.v1.SetKeyPlacement.newBuilder()
                        .setTopicId(ModelWriter.write(command.topic()))
                        .setVersion(command.version())
                        .setMisplaced(command.misplaced()))
                .build();
    }

    @Override
    public io.thalweg.proto.v1.Command changeGrowth(Command.ChangeGrowth command) {
        return message().setChangeGrowth(GrowthCodec.write(command)).build();
    }

    @Override
    public io.thalweg.proto.v1.Command trimPartitions(Command.TrimPartitions command) {
        io.thalweg.proto.v1.TrimPartitions.Builder trims =
                io.thalweg.proto.v1.TrimPartitions.newBuilder().setProposer(ModelWriter.write(command.proposer()));
        for (TrimProposal item : command.items()) {
            trims.addItems(io.thalweg.proto.v1.TrimProposal.newBuilder()
                    .setPartitionUid(item.partition().value())
                    .setLeaderEpoch(item.leaderEpoch().value())
                    .setOffset(item.offset())
                    .setRequested(item.requested())
                    .setUndoEntry(item.undoEntry()));
        }
        return message().setTrimPartitions(trims).build();
    }

    @Override
    public io.thalweg.proto.v1.Command reportFault(Command.ReportFault command) {
        return message()
                .setReportFault(io.thalweg.proto.v1.ReportFault.newBuilder()
                        .setBroker(ModelWriter.write(command.broker()))
                        .setPartitionUid(command.partition().value())
                        .setSettledFault(command.handledFault())
                        .setCause(command.cause()))
                .build();
    }

    @Override
    public io.thalweg.proto.v1.Command allocateProducerIds(Command.AllocateProducerIds command) {
        return message()
                .setAllocateProducerIds(io.thalweg.proto.v1.AllocateProducerIds.newBuilder()
                        .setBroker(ModelWriter.write(command.broker()))
                        .setRequestNumber(command.requestNumber()))
                .build();
    }

    @Override
    public io.thalweg.proto.v1.Command tick(Command.Tick command) {
        io.thalweg.proto.v1.Tick.Builder tick =
                io.thalweg.proto.v1.Tick.newBuilder().setTimeMillis(command.timeMillis());
        for (StoragePosition position : command.positions()) {
            tick.addPositions(io.thalweg.proto.v1.StoragePosition.newBuilder()
                    .setBroker(ModelWriter.write(position.broker()))
                    .setSynced(position.sequences().synced())
                    .setWritten(position.sequences().written()));
        }
        command.extendedLeases().forEach(broker -> tick.addExtendedLeases(broker.value()));
        return message().setTick(tick).build();
    }

    @Override
    public io.thalweg.proto.v1.Command barrier(Command.Barrier command) {
        return message()
                .setBarrier(io.thalweg.proto.v1.Barrier.getDefaultInstance())
                .build();
    }

    @Override
    public io.thalweg.proto.v1.Command digest(Command.Digest command) {
        return message()
                .setDigest(io.thalweg.proto.v1.Digest.newBuilder()
                        .setIndex(command.imageIndex())
                        .setHash(command.hash()))
                .build();
    }

    @Override
    public io.thalweg.proto.v1.Command recoverLeader(Command.RecoverLeader command) {
        io.thalweg.proto.v1.RecoverLeader.Builder recover = io.thalweg.proto.v1.RecoverLeader.newBuilder()
                .setPartitionUid(command.partition().value())
                .setLeaderEpoch(command.leaderEpoch().value())
                .setVersion(command.version())
                .setForced(command.forced())
                .setReason(command.reason())
                .setSkipTo(command.skipTo());
        command.evidence().forEach(evidence -> recover.addEvidence(ModelWriter.write(evidence)));
        if (command.chosen() != null) {
            recover.setChosen(command.chosen().value());
        }
        return message().setRecoverLeader(recover).build();
    }

    @Override
    public io.thalweg.proto.v1.Command reassign(Command.Reassign command) {
        io.thalweg.proto.v1.Reassign.Builder reassign = io.thalweg.proto.v1.Reassign.newBuilder();
        for (ReplicaMove item : command.items()) {
            reassign.addItems(io.thalweg.proto.v1.ReplicaMove.newBuilder()
                    .setPartitionUid(item.partition().value())
                    .setVersion(item.version())
                    .setThrottle(item.throttle())
                    .addAllReplicas(
                            item.replicas().stream().map(BrokerId::value).toList()));
        }
        return message().setReassign(reassign).build();
    }

    @Override
    public io.thalweg.proto.v1.Command cancelReassign(Command.CancelReassign command) {
        io.thalweg.proto.v1.CancelReassign.Builder cancel = io.thalweg.proto.v1.CancelReassign.newBuilder();
        for (PartitionVersion item : command.items()) {
            cancel.addItems(io.thalweg.proto.v1.PartitionVersion.newBuilder()
                    .setPartitionUid(item.partition().value())
                    .setVersion(item.version()));
        }
        return message().setCancelReassign(cancel).build();
    }

    @Override
    public io.thalweg.proto.v1.Command finaliseFeatures(Command.FinaliseFeatures command) {
        return message()
                .setFinaliseFeatures(
                        io.thalweg.proto.v1.FinaliseFeatures.newBuilder().setLevel(command.level()))
                .build();
    }

    @Override
    public io.thalweg.proto.v1.Command raiseFeatureLevel(Command.RaiseFeatureLevel command) {
        return message()
                .setRaiseFeatureLevel(
                        io.thalweg.proto.v1.RaiseFeatureLevel.newBuilder().setLevel(command.level()))
                .build();
    }

    @Override
    public io.thalweg.proto.v1.Command removeBroker(Command.RemoveBroker command) {
        return message()
                .setRemoveBroker(
                        io.thalweg.proto.v1.RemoveBroker.newBuilder().setBroker(ModelWriter.write(command.broker())))
                .build();
    }

    @Override
    public io.thalweg.proto.v1.Command reportSecurity(Command.ReportSecurity command) {
        return message()
                .setReportSecurity(io.thalweg.proto.v1.ReportSecurity.newBuilder()
                        .setBroker(ModelWriter.write(command.broker()))
                        .setSecurity(ModelWriter.write(command.security())))
                .build();
    }

    @Override
    public io.thalweg.proto.v1.Command changeAccess(Command.ChangeAccess command) {
        return message().setChangeAccess(AccessWriter.command(command)).build();
    }

    @Override
    public io.thalweg.proto.v1.Command configureGroup(Command.ConfigureGroup command) {
        return message()
                .setConfigureGroup(ConfigureGroup.newBuilder()
                        .setGroup(command.group())
                        .putAllSet(command.set())
                        .addAllUnset(command.unset()))
                .build();
    }

    @Override
    public io.thalweg.proto.v1.Command setTopicDefaults(Command.SetTopicDefaults command) {
        return message()
                .setSetTopicDefaults(
                        SetTopicDefaults.newBuilder().putAllSet(command.set()).addAllUnset(command.unset()))
                .build();
    }

    @Override
    public io.thalweg.proto.v1.Command setBrokerRates(Command.SetBrokerRates command) {
        return message()
                .setSetBrokerRates(SetBrokerRates.newBuilder()
                        .setBrokerId(command.broker())
                        .putAllSet(command.set())
                        .addAllUnset(command.unset()))
                .build();
    }

    @Override
    public io.thalweg.proto.v1.Command changeTier(Command.ChangeTier command) {
        return message().setChangeTier(TierCodec.write(command.change())).build();
    }

    @Override
    public io.thalweg.proto.v1.Command changeSchemas(Command.ChangeSchemas command) {
        return message().setChangeSchemas(SchemaCodec.write(command.change())).build();
    }

    @Override
    public io.thalweg.proto.v1.Command undoable(Command.Undoable command) {
        return message().setUndoable(UndoCodec.write(command)).build();
    }

    @Override
    public io.thalweg.proto.v1.Command undo(Command.Undo command) {
        return message().setUndo(UndoCodec.write(command)).build();
    }

    @Override
    public io.thalweg.proto.v1.Command endUndo(Command.EndUndo command) {
        return message()
                .setEndUndo(EndUndo.newBuilder().addAllEntries(command.entries()))
                .build();
    }

    @Override
    public io.thalweg.proto.v1.Command once(Command.Once command) {
        return io.thalweg.proto.v1.Command.newBuilder()
                .setOnce(CallCodec.write(command))
                .build();
    }

    @Override
    public io.thalweg.proto.v1.Command attempt(Command.Attempt command) {
        var message = io.thalweg.proto.v1.Command.newBuilder();
        message.getAttemptBuilder()
                .setAttempt(command.attempt().text())
                .setCommand(command.command().dispatch(this));
        return message.build();
    }

    /** Reads back as undecodable: a message without a command. */
    @Override
    public io.thalweg.proto.v1.Command undecodable(Command.Undecodable command) {
        return io.thalweg.proto.v1.Command.getDefaultInstance();
    }
}
