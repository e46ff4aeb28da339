package io.thalweg.metadata.codec;

import io.thalweg.metadata.codec.access.AccessReader;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.GrowthTerms;
import io.thalweg.metadata.command.HandOffProposal;
import io.thalweg.metadata.command.HolderProposal;
import io.thalweg.metadata.command.PartitionVersion;
import io.thalweg.metadata.command.ReplicaMove;
import io.thalweg.metadata.command.StoragePosition;
import io.thalweg.metadata.command.TrimProposal;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.CallAttempt;
import io.thalweg.metadata.model.Degradation;
import io.thalweg.metadata.model.LeaderEpoch;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.StorageSequences;
import io.thalweg.proto.v1.ConfigureGroup;
import io.thalweg.proto.v1.PartitionAssignment;
import io.thalweg.proto.v1.SetBrokerRates;
import io.thalweg.proto.v1.SetTopicDefaults;
import java.util.HashSet;
import java.util.List;

/** Messages to commands; throws {@code IllegalArgumentException} for whatever the model does not allow. */
final class CommandReader {

    private CommandReader() {}

    static Command read(io.thalweg.proto.v1.Command message) {
        return switch (message.getCommandCase()) {
            case REGISTER_BROKER -> new Command.RegisterBroker(ModelReader.registration(message.getRegisterBroker()));
            case ACTIVATE_BROKER ->
                new Command.ActivateBroker(
                        ModelReader.identity(message.getActivateBroker().getBroker()));
            case FENCE_BROKERS -> fenceBrokers(message.getFenceBrokers());
            case ONCE -> CallCodec.read(message.getOnce());
            case UNDOABLE -> UndoCodec.read(message.getUndoable());
            case UNDO -> UndoCodec.read(message.getUndo());
            case END_UNDO -> new Command.EndUndo(message.getEndUndo().getEntriesList());
            case ATTEMPT -> attempt(message.getAttempt());
            case DRAIN_BROKER -> drainBroker(message.getDrainBroker());
            case DEGRADE_BROKER -> degradeBroker(message.getDegradeBroker());
            case MOVE_LEADERS ->
                new Command.MoveLeaders(
                        ModelReader.identity(message.getMoveLeaders().getBroker()));
            case STOP_BROKER ->
                new Command.StopBroker(
                        ModelReader.identity(message.getStopBroker().getBroker()));
            case FINALISE_FEATURES ->
                new Command.FinaliseFeatures(message.getFinaliseFeatures().getLevel());
            case RAISE_FEATURE_LEVEL ->
                new Command.RaiseFeatureLevel(message.getRaiseFeatureLevel().getLevel());
            case REPORT_SECURITY -> reportSecurity(message.getReportSecurity());
            case CHANGE_ACCESS -> AccessReader.command(message.getChangeAccess());
            case CHANGE_TIER -> TierCodec.change(message.getChangeTier()).command();
            case CHANGE_SCHEMAS ->
                SchemaCodec.change(message.getChangeSchemas()).command();
            case CONFIGURE_GROUP -> configureGroup(message.getConfigureGroup());
            case SET_BROKER_RATES -> setBrokerRates(message.getSetBrokerRates());
            case SET_TOPIC_DEFAULTS -> setTopicDefaults(message.getSetTopicDefaults());
            case CREATE_TOPIC -> createTopic(message.getCreateTopic());
            case ALTER_TOPIC -> alterTopic(message.getAlterTopic());
            case DELETE_TOPIC ->
                new Command.DeleteTopic(
                        ModelReader.topicId(message.getDeleteTopic().getTopicId()));
            case FORGET_TOPIC ->
                new Command.ForgetTopic(
                        ModelReader.topicId(message.getForgetTopic().getTopicId()));
            case PROPOSE_HOLDERS -> proposeHolders(message.getProposeHolders());
            case HAND_OFF -> handOff(message.getHandOff());
            case SET_KEY_PLACEMENT -> keyPlacement(message.getSetKeyPlacement());
            case CHANGE_GROWTH -> GrowthCodec.read(message.getChangeGrowth());
            case TRIM_PARTITIONS -> trims(message.getTrimPartitions());
            case REPORT_FAULT -> reportFault(message.getReportFault());
            case ALLOCATE_PRODUCER_IDS -> allocateProducerIds(message.getAllocateProducerIds());
            case TICK -> tick(message.getTick());
            case BARRIER -> new Command.Barrier();
            case DIGEST -> digest(message.getDigest());
            case RECOVER_LEADER -> recoverLeader(message.getRecoverLeader());
            case REASSIGN -> reassign(message.getReassign());
            case CANCEL_REASSIGN -> cancelReassign(message.getCancelReassign());
            case REMOVE_BROKER ->
                new Command.RemoveBroker(
                        ModelReader.identity(message.getRemoveBroker().getBroker()));
            case COMMAND_NOT_SET -> new Command.Undecodable("no command that this version knows");
        };
    }

    private static Command digest(io.thalweg.proto.v1.Digest message) {
        return new Command.Digest(message.getIndex(), message.getHash());
    }

    private static Command allocateProducerIds(io.thalweg.proto.v1.AllocateProducerIds message) {
        return new Command.AllocateProducerIds(ModelReader.identity(message.getBroker()), message.getRequestNumber());
    }

    private static Command fenceBrokers(io.thalweg.proto.v1.FenceBrokers message) {
        return new Command.FenceBrokers(
                message.getBrokersList().stream().map(ModelReader::identity).toList());
    }

    private static Command drainBroker(io.thalweg.proto.v1.DrainBroker message) {
        return new Command.DrainBroker(
                new BrokerId(message.getBrokerId()), message.getDrain(), message.getDecommission());
    }

    private static Command degradeBroker(io.thalweg.proto.v1.DegradeBroker message) {
        return new Command.DegradeBroker(
                new BrokerId(message.getBrokerId()),
                Degradation.Cause.valueOf(message.getCause()),
                message.getDetail(),
                message.getPlannedIndex());
    }

    private static Command reassign(io.thalweg.proto.v1.Reassign message) {
        return new Command.Reassign(
                message.getItemsList().stream().map(CommandReader::move).toList());
    }

    private static Command cancelReassign(io.thalweg.proto.v1.CancelReassign message) {
        return new Command.CancelReassign(message.getItemsList().stream()
                .map(item -> new PartitionVersion(new PartitionUid(item.getPartitionUid()), item.getVersion()))
                .toList());
    }

    private static Command reportSecurity(io.thalweg.proto.v1.ReportSecurity message) {
        return new Command.ReportSecurity(
                ModelReader.identity(message.getBroker()), ModelReader.security(message.getSecurity()));
    }

    static Command.CreateTopic createTopic(io.thalweg.proto.v1.CreateTopic message) {
        return new Command.CreateTopic(
                ModelReader.topicId(message.getTopicId()),
                message.getName(),
                message.getInternal(),
                message.getConfigMap(),
                assignments(message.getPartitionsList()));
    }

    private static Command alterTopic(io.thalweg.proto.v1.AlterTopic message) {
        return new Command.AlterTopic(
                ModelReader.topicId(message.getTopicId()),
                message.getVersion(),
                message.getConfigMap(),
                new HashSet<>(message.getResetConfigList()),
                message.getFirstAdded(),
                assignments(message.getAddedList()),
                message.hasGrowth() ? GrowthCodec.read(message.getGrowth()) : GrowthTerms.PLAIN);
    }

    private static List<List<BrokerId>> assignments(List<PartitionAssignment> partitions) {
        return partitions.stream()
                .map(partition -> ModelReader.brokers(partition.getReplicasList()))
                .toList();
    }

    private static ReplicaMove move(io.thalweg.proto.v1.ReplicaMove message) {
        return new ReplicaMove(
                new PartitionUid(message.getPartitionUid()),
                message.getVersion(),
                ModelReader.brokers(message.getReplicasList()),
                message.getThrottle());
    }

    private static Command proposeHolders(io.thalweg.proto.v1.ProposeHolders message) {
        return new Command.ProposeHolders(
                ModelReader.identity(message.getProposer()),
                message.getItemsList().stream().map(CommandReader::proposal).toList());
    }

    private static HolderProposal proposal(io.thalweg.proto.v1.HolderProposal message) {
        return new HolderProposal(
                new PartitionUid(message.getPartitionUid()),
                new LeaderEpoch(message.getLeaderEpoch()),
                message.getVersion(),
                ModelReader.holders(message.getHoldersList()));
    }

    private static Command handOff(io.thalweg.proto.v1.HandOff message) {
        return new Command.HandOff(
                ModelReader.identity(message.getProposer()),
                message.getItemsList().stream().map(CommandReader::handOff).toList());
    }

    private static HandOffProposal handOff(io.thalweg.proto.v1.HandOffProposal message) {
        return new HandOffProposal(
                new PartitionUid(message.getPartitionUid()),
                new LeaderEpoch(message.getLeaderEpoch()),
                message.getVersion(),
                ModelReader.identity(message.getTarget()));
    }

    private static Command keyPlacement(io.thalweg.proto.v1.SetKeyPlacement message) {
        return new Command.SetKeyPlacement(
                ModelReader.topicId(message.getTopicId()), message.getVersion(), message.getMisplaced());
    }

    private static Command trims(io.thalweg.proto.v1.TrimPartitions message) {
        return new Command.TrimPartitions(
                ModelReader.identity(message.getProposer()),
                message.getItemsList().stream()
                        .map(item -> new TrimProposal(
                                new PartitionUid(item.getPartitionUid()),
                                new LeaderEpoch(item.getLeaderEpoch()),
                                item.getOffset(),
                                item.getRequested(),
                                item.getUndoEntry()))
                        .toList());
    }

    private static Command reportFault(io.thalweg.proto.v1.ReportFault message) {
        return new Command.ReportFault(
                ModelReader.identity(message.getBroker()),
                new PartitionUid(message.getPartitionUid()),
                message.getSettledFault(),
                message.getCause());
    }

    private static Command tick(io.thalweg.proto.v1.Tick message) {
        return new Command.Tick(
                message.getTimeMillis(),
                message.getPositionsList().stream()
                        .map(position -> new StoragePosition(
                                ModelReader.identity(position.getBroker()),
                                new StorageSequences(position.getSynced(), position.getWritten())))
                        .toList(),
                message.getExtendedLeasesList().stream().map(BrokerId::new).toList());
    }

    private static Command recoverLeader(io.thalweg.proto.v1.RecoverLeader message) {
        return new Command.RecoverLeader(
                new PartitionUid(message.getPartitionUid()),
                new LeaderEpoch(message.getLeaderEpoch()),
                message.getVersion(),
                ModelReader.evidence(message.getEvidenceList()),
                message.getForced(),
                message.getReason(),
                message.getChosen() == 0 ? null : new BrokerId(message.getChosen()),
                message.getSkipTo());
    }

    private static Command setBrokerRates(SetBrokerRates message) {
        return new Command.SetBrokerRates(message.getBrokerId(), message.getSetMap(), message.getUnsetList());
    }

    private static Command setTopicDefaults(SetTopicDefaults message) {
        return new Command.SetTopicDefaults(message.getSetMap(), message.getUnsetList());
    }

    private static Command configureGroup(ConfigureGroup message) {
        return new Command.ConfigureGroup(message.getGroup(), message.getSetMap(), message.getUnsetList());
    }

    private static Command attempt(io.thalweg.proto.v1.AttemptCommand message) {
        if (message.getCommand().getAttempt().getCommand().hasAttempt()) {
            throw new IllegalArgumentException("attempts can be nested only once");
        }
        return new Command.Attempt(CallAttempt.parse(message.getAttempt()), read(message.getCommand()));
    }
}
