package io.thalweg.cli.mirror.staging;

import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.LevelCheck;
import io.thalweg.cli.copy.Numbering;
import io.thalweg.cli.copy.TransferSizes;
import io.thalweg.cli.mirror.standby.MirrorFence;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.ThalwegClient;
import java.util.List;

/** Promotes a running standby, or makes a promoted cluster accept mirrors again. */
public final class Failover {
    private final ThalwegClient client;
    private final CopyReport report;
    private final boolean force;
    private final ClusterHiddenTopics topics;
    private final CutRegister register;
    private final ClusterStandby standby;

    /** @param force whether to promote even if topics have no complete cut, or a part of the cut cannot be applied */
    public Failover(ThalwegClient client, CopyReport report, boolean force) {
        LevelCheck.require(client.admin(), "cluster");
        this.client = client;
        this.report = report;
        this.force = force;
        this.topics = new ClusterHiddenTopics(client, _ -> false);
        this.register = new CutRegister(client.copying(), topics, System::currentTimeMillis);
        this.standby = new ClusterStandby(client, report, force);
    }

    /** Returns the cuts at which the topics end. */
    public List<StoredCut> promote(Numbering numbering) {
        StandbyState before = register.known();
        if (!before.sealed()) {
            PromotedNumbers.requireChoice(before.cuts(), numbering);
        }
        var promotion = new Promotion(client.copying(), topics, register, standby, new TransferSizes(System::nanoTime));
        List<StoredCut> cuts = promotion.run(force, published -> {
            // A mirror may have ended between the first check and the seal.
            if (!before.sealed()) {
                PromotedNumbers.requireChoice(published, numbering);
            }
            PromotedNumbers.skip(published, client, numbering, report);
        });
        standby.reportUncovered(cuts);
        standby.handOverSplits(cuts);
        standby.open();
        topics.deleteStaging();
        return cuts;
    }

    public void undo() {
        StandbyState state = register.known();
        if (state.sealed()) {
            if (state.cuts().stream().anyMatch(cut -> cut.state() == StoredCut.State.COMMITTED)) {
                throw new CommandFailure(
                        ExitCode.REFUSED,
                        "TARGET_PROMOTED",
                        "a promotion of this cluster has begun, but is not complete",
                        "complete it with `thalweg cluster promote` first");
            }
            standby.deleteCheckpoints();
            topics.deleteStaging();
            topics.delete(CutRegister.TOPIC);
        }
        new MirrorFence(client).lower();
    }
}
