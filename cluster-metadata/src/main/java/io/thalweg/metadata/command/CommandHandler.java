package io.thalweg.metadata.command;

/** One method per command; a new command breaks every handler at compile time. */
public interface CommandHandler<R> {
    R registerBroker(Command.RegisterBroker command);

    R activateBroker(Command.ActivateBroker command);

    R fenceBrokers(Command.FenceBrokers command);

    R drainBroker(Command.DrainBroker command);

    R degradeBroker(Command.DegradeBroker command);

    R moveLeaders(Command.MoveLeaders command);

    R stopBroker(Command.StopBroker command);

    R createTopic(Command.CreateTopic command);

    R alterTopic(Command.AlterTopic command);

    R deleteTopic(Command.DeleteTopic command);

    R forgetTopic(Command.ForgetTopic command);

    R proposeHolders(Command.ProposeHolders command);

    R handOff(Command.HandOff command);

    R setKeyPlacement(Command.SetKeyPlacement command);

    R changeGrowth(Command.ChangeGrowth command);

    R trimPartitions(Command.TrimPartitions command);

    R reportFault(Command.ReportFault command);

    R allocateProducerIds(Command.AllocateProducerIds command);

    R tick(Command.Tick command);

    R barrier(Command.Barrier command);

    R digest(Command.Digest command);

    R recoverLeader(Command.RecoverLeader command);

    R reassign(Command.Reassign command);

    R cancelReassign(Command.CancelReassign command);

    R removeBroker(Command.RemoveBroker command);

    R finaliseFeatures(Command.FinaliseFeatures command);

    R raiseFeatureLevel(Command.RaiseFeatureLevel command);

    R reportSecurity(Command.ReportSecurity command);

    R changeAccess(Command.ChangeAccess command);

    R configureGroup(Command.ConfigureGroup command);

    R setBrokerRates(Command.SetBrokerRates command);

    R setTopicDefaults(Command.SetTopicDefaults command);

    R changeTier(Command.ChangeTier command);

    R changeSchemas(Command.ChangeSchemas command);

    R undoable(Command.Undoable command);

    R undo(Command.Undo command);

    R endUndo(Command.EndUndo command);

    R attempt(Command.Attempt command);

    R once(Command.Once command);

    R undecodable(Command.Undecodable command);
}
