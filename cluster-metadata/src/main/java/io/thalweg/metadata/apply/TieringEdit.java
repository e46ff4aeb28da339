package io.thalweg.metadata.apply;

import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.command.TierChange;
import io.thalweg.metadata.image.ImageEdit;
import io.thalweg.metadata.model.BackupState;
import io.thalweg.metadata.model.BackupState.Mode;
import io.thalweg.metadata.model.BackupState.Writer;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.TierMove;
import io.thalweg.metadata.model.Tiering;
import java.util.List;

/** Applies the changes of the continuous backup and of a move. Each accepts its own duplicate. */
record TieringEdit(ImageEdit edit, Tiering tiering) {

    private static final CommandReply STALE =
            CommandReply.rejected(RejectionReason.STALE_VERSION, "the continuous backup has another writer or cut");

    CommandReply setBackup(TierChange.SetBackup change) {
        if (tiering.backsUp() == change.enabled()) {
            return CommandReply.done();
        }
        Mode mode = change.enabled() ? Mode.ON : Mode.EXPIRING;
        return store(new BackupState(
                mode,
                edit.counters().timeMillis(),
                Writer.NONE,
                tiering.backup().cut(),
                "",
                edit.index()));
    }

    CommandReply claimBackup(TierChange.ClaimBackup change) {
        BackupState backup = tiering.backup();
        if (backup.index() != change.seenIndex() || backup.mode() == Mode.OFF) {
            return backup.writer().equals(change.writer()) ? CommandReply.done() : STALE;
        }
        Broker last = backup.writer().term().isEmpty()
                ? null
                : edit.broker(new BrokerId(backup.writer().broker()));
        boolean hung = last != null
                && last.active()
                && !last.stopping()
                && last.epoch().value() < backup.index()
                && backup.problem().isEmpty();
        String problem = hung
                ? "its writer on broker " + backup.writer().broker() + " stopped making progress"
                : backup.problem();
        return store(backup.withWriter(change.writer(), problem, edit.index()));
    }

    CommandReply reportBackup(TierChange.ReportBackup change) {
        BackupState backup = tiering.backup();
        if (!backup.writer().term().equals(change.term())) {
            return STALE;
        }
        Writer writer = change.ended() ? new Writer(backup.writer().broker(), "") : backup.writer();
        boolean expired = change.ended() && change.problem().isEmpty() && backup.mode() == Mode.EXPIRING;
        return store(new BackupState(
                expired ? Mode.OFF : backup.mode(),
                backup.sinceMillis(),
                writer,
                backup.cut(),
                change.problem(),
                edit.index()));
    }

    CommandReply commitCut(TierChange.CommitCut change) {
        BackupState backup = tiering.backup();
        if (backup.cut().equals(change.cut())) {
            return CommandReply.done();
        }
        if (!backup.writer().term().equals(change.term())
                || backup.cut().sequence() != change.previousSequence()
                || change.cut().sequence() <= change.previousSequence()) {
            return STALE;
        }
        return store(new BackupState(
                backup.mode(), backup.sinceMillis(), backup.writer(), change.cut(), backup.problem(), edit.index()));
    }

    CommandReply move(TierChange.Move change) {
        TierMove move = tiering.move();
        if (change.target().equals(tiering.location())) {
            return tiering.target() == null ? CommandReply.done() : store(tiering.withMove(tiering.location(), null));
        }
        if (change.target().equals(tiering.target())) {
            return CommandReply.done();
        }
        if (move != null) {
            return CommandReply.rejected(
                    RejectionReason.INVALID_REQUEST,
                    move.switched()
                            ? "the last move has not ended yet; try again in a minute"
                            : "the tier is moving to " + move.other() + "; to cancel that, move it to "
                                    + tiering.location());
        }
        List<BrokerId> brokers = edit.base().brokers().stream().map(Broker::id).toList();
        // The backup's writer may be on a fenced broker, for which the move does not wait.
        return store(tiering.withoutWriter(edit.index())
                .withMove(tiering.location(), new TierMove(change.target(), false, edit.index(), brokers)));
    }

    CommandReply advanceMove(TierChange.AdvanceMove change) {
        TierMove move = tiering.move();
        if (move == null || move.index() != change.index()) {
            return CommandReply.done();
        }
        TierLocation location = tiering.location();
        if (change.broker() != 0) {
            List<BrokerId> rest = move.awaited().stream()
                    .filter(id -> id.value() != change.broker())
                    .toList();
            return store(tiering.withMove(location, new TierMove(move.other(), move.switched(), move.index(), rest)));
        }
        return store(
                move.switched()
                        ? tiering.withMove(location, null)
                        : tiering.withMove(move.other(), new TierMove(location, true, edit.index(), List.of())));
    }

    private CommandReply store(BackupState next) {
        return store(tiering.withBackup(next));
    }

    private CommandReply store(Tiering next) {
        edit.tiering(next);
        return CommandReply.done();
    }
}
