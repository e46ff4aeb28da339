package io.thalweg.metadata.apply;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.TierChange;
import io.thalweg.metadata.command.TierProposal;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BackupState;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.TierMove;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import io.thalweg.metadata.model.Tiering;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/** Roots and commands of the tier. */
public final class TierFixture {
    static final TierLocation LOCATION = new TierLocation("s3://bucket/path", "http://127.0.0.1:9", "region");
    public static final Command ENABLE = new TierChange.Enable(LOCATION, new UUID(5, 6)).command();

    private TierFixture() {}

    /** All components differ, so that a codec cannot swap two unnoticed. */
    static TierSegment segment(long version, long from, long end) {
        return new TierSegment(
                version,
                -end,
                from,
                end,
                new TierSegment.Layout(
                        (int) (end - from) * 10,
                        101,
                        -102,
                        103,
                        -104,
                        new TierSegment.Link(105, 106, -107, 108, -109, true)),
                new TierSegment.Times(105, 106, 107),
                new TierSegment.Totals(end * 10, from + 1_000, end + 1_000, end + 9_000));
    }

    /** The root after the upload of one more segment. */
    public static TierRoot uploaded(TierRoot root, long from, long end) {
        TierSegment added = segment(root.version() + 1, from, end);
        return root.next(Objects.requireNonNullElse(root.first(), added), added, end, ~end);
    }

    static Command advance(BrokerIdentity proposer, Partition seen, TierRoot root, long logStart) {
        return new TierChange.Advance(
                        proposer, List.of(new TierProposal(seen.uid(), seen.leaderEpoch(), root, logStart)))
                .command();
    }

    /** A valid or invalid command, selected by a number below 100. */
    static Command any(ClusterImage image, BrokerIdentity leader, Partition partition, int dice) {
        if (image.tiering() == null) {
            return ENABLE;
        }
        if (dice < 15) {
            return new TierChange.CommitCatalog(image.index() - dice).command();
        }
        if (dice >= 85) {
            return backupOrMove(
                    Objects.requireNonNull(image.tiering()), leader.id().value(), dice);
        }
        TierRoot root = partition.tier();
        long from = root.endOffset() + (dice % 5 == 0 ? dice : 0);
        return advance(leader, partition, dice < 30 ? root.emptied() : uploaded(root, from, from + dice), dice / 2);
    }

    private static Command backupOrMove(Tiering tiering, int broker, int dice) {
        BackupState backup = tiering.backup();
        String term = backup.writer().term();
        long sequence = backup.cut().sequence();
        TierMove move = tiering.move();
        TierChange change = switch (dice % 5) {
            case 0 -> new TierChange.SetBackup(dice != 85);
            case 1 -> new TierChange.ClaimBackup(new BackupState.Writer(broker, "term" + dice), backup.index());
            case 2 -> new TierChange.ReportBackup(term, "problem", dice % 2 == 0);
            case 3 -> new TierChange.CommitCut(term, sequence, new BackupState.Cut(sequence + 1, "cut", 201, 202));
            default ->
                move == null
                        ? new TierChange.Move(new TierLocation("s3://" + dice, "endpoint", "region", "NEW_"))
                        : new TierChange.AdvanceMove(move.index(), dice == 89 ? broker : 0);
        };
        return change.command();
    }
}
