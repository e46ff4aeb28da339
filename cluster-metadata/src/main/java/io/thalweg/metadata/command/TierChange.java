package io.thalweg.metadata.command;

import io.thalweg.metadata.model.BackupState;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.TierSource;
import java.util.List;
import java.util.UUID;

/** The content of a {@link Command.ChangeTier}. */
public sealed interface TierChange {

    /** Calls the method of the handler that belongs to this change. */
    <R> R dispatch(Handler<R> handler);

    default Command command() {
        return new Command.ChangeTier(this);
    }

    /** One method per change. */
    interface Handler<R> {
        R enable(Enable change);

        R attach(Attach change);

        R advance(Advance change);

        R commitCatalog(CommitCatalog change);

        R setBackup(SetBackup change);

        R claimBackup(ClaimBackup change);

        R reportBackup(ReportBackup change);

        R commitCut(CommitCut change);

        R move(Move change);

        R advanceMove(AdvanceMove change);
    }

    /** Enables tiering. If it is already enabled with this location, the first tier id stays. */
    record Enable(TierLocation location, UUID tierId) implements TierChange {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.enable(this);
        }
    }

    /** Creates a topic whose partitions begin with the segments of another. It has no records that could be lost. */
    record Attach(Command.CreateTopic topic, TierSource source) implements TierChange {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.attach(this);
        }
    }

    /** Replaces the roots of partitions that the proposer leads; each item is decided separately. */
    record Advance(BrokerIdentity proposer, List<TierProposal> items) implements TierChange {
        public Advance {
            items = List.copyOf(items);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.advance(this);
        }
    }

    /** Records that the catalog in the bucket reflects the image of this index. A lower index has no effect. */
    record CommitCatalog(long imageIndex) implements TierChange {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.commitCatalog(this);
        }
    }

    /** Turns the continuous backup on or off. */
    record SetBackup(boolean enabled) implements TierChange {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.setBackup(this);
        }
    }

    /** Begins a writer's term, unless the backup's state has changed since the claimant saw it. */
    record ClaimBackup(BackupState.Writer writer, long seenIndex) implements TierChange {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.claimBackup(this);
        }
    }

    /** Renews or ends a term. An end without a problem says that a disabled backup has no objects left. */
    record ReportBackup(String term, String problem, boolean ended) implements TierChange {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.reportBackup(this);
        }
    }

    /** Records a stored cut. */
    record CommitCut(String term, long previousSequence, BackupState.Cut cut) implements TierChange {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.commitCut(this);
        }
    }

    /** Begins a move. The current location cancels one. */
    record Move(TierLocation target) implements TierChange {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.move(this);
        }
    }

    /** Records that a broker writes to both locations. Broker 0 switches the move, or ends a switched one. */
    record AdvanceMove(long index, int broker) implements TierChange {
        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.advanceMove(this);
        }
    }
}
