package io.thalweg.broker.app;

import io.thalweg.broker.config.NodeSettings;
import io.thalweg.broker.runtime.link.MetadataLink;
import io.thalweg.broker.storage.folder.BootId;
import io.thalweg.broker.storage.folder.DataFolder;
import io.thalweg.metadata.app.StoppedVoter;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.FeatureLevel;
import java.io.IOException;
import java.util.UUID;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code thalweg server --upgrade}, which takes the data of any earlier release to feature level 6:
 *
 * <ol>
 *   <li>One atomic write gives the data directory format 6, and marks it as upgrading. From then on, a restart
 *       continues the step without the flag, and releases up to 0.5.0 reject the directory. 0.6.0 accepts it, but
 *       its voter halts at {@link Command.RaiseFeatureLevel}, so there is no rollback to that release either.
 *   <li>The voter's snapshots are audited. Like any other start, this one then replays the Raft log and registers.
 *   <li>The metadata leader raises the level through the log ({@code UpgradeDuty}). Voters cannot do that offline,
 *       because their logs have different uncommitted tails.
 *   <li>The first image of level 6 clears the mark, and passes the {@link LevelGate}.
 * </ol>
 */
final class UpgradeStep {

    static final String REMEDY =
            "Stop all brokers of earlier releases, then start each broker once with `thalweg server"
                    + " --upgrade` (or THALWEG_UPGRADE=true). That cannot be undone;"
                    + " see docs/operations/upgrade.md#older-data.";

    private static final Logger LOG = LoggerFactory.getLogger(UpgradeStep.class);

    private UpgradeStep() {}

    /** Opens the data directory, and does the parts of the step that must precede the store and the voter. */
    static DataFolder open(NodeSettings node, Supplier<UUID> ids) throws StartRefusal {
        int self = node.broker().value();
        String bootId = BootId.current(ids);
        boolean begins = node.upgrade() && DataFolder.needsUpgrade(node.dataDirectory());
        DataFolder folder = begins
                ? DataFolder.openOrUpgrade(node.dataDirectory(), node.clusterId(), self, bootId, ids)
                : DataFolder.open(node.dataDirectory(), node.clusterId(), self, bootId, ids);
        if (begins) {
            LOG.warn(
                    "Upgrading the data directory {} to feature level {}; there is no rollback. Unless you have configured otherwise, the cluster then fences a broker after 2 s (session.timeout), demotes slow brokers (demotion.automatic), replaces the replicas and the vote of a broker that is down for 15 min (rereplication.after, rereplication.voters), limits the memory and connections of clients, and relies on Kafka's Java consumers to verify checksums (kafka.sendfile)."
                            + " See docs/operations/upgrade.md#what-the-step-turns-on",
                    node.dataDirectory(),
                    FeatureLevel.OLDEST_SERVED);
        }
        if (folder.isUpgrading()) {
            audit(node, folder);
        }
        return folder;
    }

    /** Whether this broker raises the level as the metadata leader. The flag gives an empty broker no such right. */
    static boolean mayRaiseLevel(NodeSettings node, DataFolder folder) {
        return folder.isUpgrading() || (node.upgrade() && folder.previousEpoch() > 0);
    }

    /**
     * Returns the gate of a starting broker. If that broker finds an old cluster without taking part in its upgrade, it
     * exits. A new broker first removes its registration, so that the cluster does not place replicas on it.
     */
    static LevelGate gate(NodeSettings node, DataFolder folder, MetadataLink metadata, NodeState state) {
        boolean isNew = folder.previousEpoch() == 0;
        return new LevelGate(node.upgrade() || folder.isUpgrading(), image -> {
            var refusal = new StartRefusal(
                    "The cluster needs an upgrade (UPGRADE_NEEDED)",
                    "It has feature level " + image.counters().featureLevel()
                            + ", but this version serves only from level " + FeatureLevel.OLDEST_SERVED + ".",
                    REMEDY);
            Broker self = image.broker(node.broker());
            // A broker with replicas or a vote has replaced a lost disk, and keeps its place.
            if (!isNew
                    || self == null
                    || self.listener("raft") != null
                    || !image.partitionsOf(self.id()).isEmpty()) {
                state.onRefused(refusal);
                return;
            }
            metadata.propose(new Command.DrainBroker(self.id(), true))
                    .thenCompose(_ -> metadata.propose(new Command.RemoveBroker(self.identity())))
                    .thenAccept(reply -> {
                        if (reply.accepted()) {
                            folder.forgetRegistration();
                        }
                    })
                    .whenComplete((_, _) -> state.onRefused(refusal));
        });
    }

    private static void audit(NodeSettings node, DataFolder folder) throws StartRefusal {
        try {
            new StoppedVoter(node.clusterId(), folder.metadata())
                    .repairSnapshots(node.broker().value());
        } catch (IOException | RuntimeException e) {
            folder.close();
            throw new StartRefusal(
                    "Cannot check the metadata in " + folder.metadata(),
                    e.toString(),
                    "Keep the data directory, check its disk, and start again."
                            + " See docs/operations/troubleshooting.md#damaged-data-directories.");
        }
    }
}
