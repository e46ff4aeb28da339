package io.thalweg.metadata.apply;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandHandler;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageChanges;
import io.thalweg.metadata.image.ImageEdit;

/**
 * The state machine of the cluster metadata: pure, total and deterministic. Every voter and every broker applies the
 * same commands, and therefore has the same image at the same index. It uses no clock, no randomness and no settings,
 * and never throws for any entry that a log can contain. Stateless, and therefore thread-safe.
 */
public final class CommandApply {

    private CommandApply() {}

    /**
     * Applies the command of log index {@code index}. A rejected command changes only the index and the stored result
     * of its call. If the index is not above the image's, the image already contains it, and is returned unchanged.
     */
    public static Applied apply(ClusterImage image, Command command, long index) {
        if (index <= image.index()) {
            CommandReply reply = CommandReply.rejected(
                    RejectionReason.STALE_VERSION, "log index " + index + " is not above that of the image");
            return new Applied(image, reply, ImageChanges.none(image.index()));
        }
        ImageEdit edit = new ImageEdit(image, index);
        CommandReply reply = command.dispatch(new Handlers(edit));
        return new Applied(edit.image(), reply, edit.changes());
    }

    /**
     * Leads each command to the class that knows its rules. A handler either rejects before its first change or
     * accepts.
     */
    private record Handlers(ImageEdit edit) implements CommandHandler<CommandReply> {

        @Override
        public CommandReply registerBroker(Command.RegisterBroker command) {
            return RegisterBrokerHandler.handle(edit, command);
        }

        @Override
        public CommandReply activateBroker(Command.ActivateBroker command) {
            return ActivateBrokerHandler.handle(edit, command);
        }

        @Override
        public CommandReply fenceBrokers(Command.FenceBrokers command) {
            return FenceBrokersHandler.handle(edit, command);
        }

        @Override
        public CommandReply drainBroker(Command.DrainBroker command) {
            return DrainBrokerHandler.handle(edit, command);
        }

        @Override
        public CommandReply degradeBroker(Command.DegradeBroker command) {
            return DemotionHandler.handle(edit, command);
        }

        @Override
        public CommandReply moveLeaders(Command.MoveLeaders command) {
            return DemotionHandler.handle(edit, command);
        }

        @Override
        public CommandReply stopBroker(Command.StopBroker command) {
            return StopBrokerHandler.handle(edit, command);
        }

        @Override
        public CommandReply createTopic(Command.CreateTopic command) {
            return CreateTopicHandler.handle(edit, command);
        }

        @Override
        public CommandReply alterTopic(Command.AlterTopic command) {
            return AlterTopicHandler.handle(edit, command);
        }

        @Override
        public CommandReply deleteTopic(Command.DeleteTopic command) {
            return DeleteTopicHandler.handle(edit, command);
        }

        @Override
        public CommandReply forgetTopic(Command.ForgetTopic command) {
            return ForgetTopicHandler.handle(edit, command);
        }

        @Override
        public CommandReply proposeHolders(Command.ProposeHolders command) {
            return ProposeHoldersHandler.handle(edit, command);
        }

        @Override
        public CommandReply handOff(Command.HandOff command) {
            return HandOffHandler.handle(edit, command);
        }

        @Override
        public CommandReply setKeyPlacement(Command.SetKeyPlacement command) {
            return SetKeyPlacementHandler.handle(edit, command);
        }

        @Override
        public CommandReply changeGrowth(Command.ChangeGrowth command) {
            return ChangeGrowthHandler.handle(edit, command);
        }

        @Override
        public CommandReply trimPartitions(Command.TrimPartitions command) {
            return TrimPartitionsHandler.handle(edit, command);
        }

        @Override
        public CommandReply reportFault(Command.ReportFault command) {
            return ReportFaultHandler.handle(edit, command);
        }

        @Override
        public CommandReply allocateProducerIds(Command.AllocateProducerIds command) {
            return AllocateProducerIdsHandler.handle(edit, command);
        }

        @Override
        public CommandReply tick(Command.Tick command) {
            return TickHandler.handle(edit, command);
        }

        @Override
        public CommandReply barrier(Command.Barrier command) {
            return CommandReply.done();
        }

        @Override
        public CommandReply digest(Command.Digest command) {
            return DigestHandler.handle(edit, command);
        }

        @Override
        public CommandReply recoverLeader(Command.RecoverLeader command) {
            return RecoverLeaderHandler.handle(edit, command);
        }

        @Override
        public CommandReply reassign(Command.Reassign command) {
            return ReassignHandler.handle(edit, command);
        }

        @Override
        public CommandReply cancelReassign(Command.CancelReassign command) {
            return ReassignHandler.handle(edit, command);
        }

        @Override
        public CommandReply removeBroker(Command.RemoveBroker command) {
            return RemoveBrokerHandler.handle(edit, command);
        }

        @Override
        public CommandReply finaliseFeatures(Command.FinaliseFeatures command) {
            return FinaliseFeaturesHandler.handle(edit, command);
        }

        @Override
        public CommandReply raiseFeatureLevel(Command.RaiseFeatureLevel command) {
            return FinaliseFeaturesHandler.handle(edit, command);
        }

        @Override
        public CommandReply reportSecurity(Command.ReportSecurity command) {
            return ReportSecurityHandler.handle(edit, command);
        }

        @Override
        public CommandReply configureGroup(Command.ConfigureGroup command) {
            return ConfigureGroupHandler.handle(edit, command);
        }

        @Override
        public CommandReply setBrokerRates(Command.SetBrokerRates command) {
            return SetBrokerRatesHandler.handle(edit, command);
        }

        @Override
        public CommandReply setTopicDefaults(Command.SetTopicDefaults command) {
            return SetTopicDefaultsHandler.handle(edit, command);
        }

        @Override
        public CommandReply changeAccess(Command.ChangeAccess command) {
            return ChangeAccessHandler.handle(edit, command);
        }

        @Override
        public CommandReply changeTier(Command.ChangeTier command) {
            return ChangeTierHandler.handle(edit, command);
        }

        @Override
        public CommandReply changeSchemas(Command.ChangeSchemas command) {
            return ChangeSchemasHandler.handle(edit, command);
        }

        @Override
        public CommandReply undoable(Command.Undoable command) {
            return UndoableHandler.handle(edit, command);
        }

        @Override
        public CommandReply undo(Command.Undo command) {
            return UndoHandler.handle(edit, command);
        }

        @Override
        public CommandReply endUndo(Command.EndUndo command) {
            return EndUndoHandler.handle(edit, command);
        }

        @Override
        public CommandReply once(Command.Once command) {
            return OnceHandler.handle(edit, command, this);
        }

        @Override
        public CommandReply attempt(Command.Attempt command) {
            return AttemptHandler.handle(edit, command, this);
        }

        @Override
        public CommandReply undecodable(Command.Undecodable command) {
            return CommandReply.rejected(RejectionReason.INVALID_REQUEST, "undecodable command: " + command.problem());
        }
    }
}
