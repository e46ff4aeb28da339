package io.thalweg.cli.mirror.staging;

import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.CopyTarget;
import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.GroupSettings;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.ReaderPositions;
import io.thalweg.cli.copy.SourceCluster;
import io.thalweg.cli.copy.TargetCluster;
import io.thalweg.cli.copy.TargetGroups;
import io.thalweg.cli.copy.TargetLog;
import io.thalweg.cli.copy.TargetQueues;
import io.thalweg.cli.copy.TopicChoice;
import io.thalweg.cli.mirror.standby.MirrorFence;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.TopicSummary;
import io.thalweg.client.api.copy.LogName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The cluster that a mirror writes, whatever its source. Below feature level 5, it neither stages nor stores cuts. */
public final class MirrorTarget implements CopyTarget {
    public static final String JOB = "mirror";

    private final ThalwegClient client;
    private final TargetCluster cluster;
    private final CopyReport report;
    private final Consumer<Cut> completions;
    private final TargetGroups groups;
    private final TargetQueues queues;
    private final HiddenTopics hidden;
    private final @Nullable CutLedger ledger;
    private final Map<TargetLog, StagedLog> staged = new HashMap<>();
    private GroupSettings copiedSettings = GroupSettings.NONE;
    private boolean checkpointsSaved;

    /** @param completions receives each cut that is committed */
    public MirrorTarget(
            ThalwegClient client,
            TargetCluster cluster,
            TopicChoice choice,
            CopyReport report,
            Consumer<Cut> completions) {
        this.client = client;
        this.cluster = cluster;
        this.report = report;
        this.completions = completions;
        groups = new TargetGroups(client.copying(), cluster.logs(), TargetGroups.History.CONFIRMED, report);
        queues = new TargetQueues(client, cluster.logs(), true, report);
        hidden = new ClusterHiddenTopics(client, topic -> cluster.logs().containsKey(new TopicPartition(topic, 0)));
        ledger = new SourceCluster(client).hasCuts()
                ? new CutLedger(
                        new CutRegister(client.copying(), hidden, System::currentTimeMillis),
                        hidden,
                        cluster.logs(),
                        topic -> choice.has(topic) && !report.isIncomplete(topic),
                        UUID.randomUUID().getLeastSignificantBits())
                : null;
        if (ledger != null) {
            new MirrorFence(client).requireLowered();
        }
    }

    public TargetCluster cluster() {
        return cluster;
    }

    public boolean storesCuts() {
        return ledger != null;
    }

    /** Returns the staging of a log. Its topic is created with its first batch. */
    public StagedLog staging(TargetLog log) {
        return staged.computeIfAbsent(log, unused -> new StagedLog(cluster.storedLogs(), hidden, log));
    }

    @Override
    public void hold(Map<String, QueueCopy> held) {
        // With the start time of new copies, in case this run is interrupted.
        cluster.saveCheckpoints();
        queues.hold(held);
    }

    @Override
    public Optional<Cut> begin(Supplier<Optional<Cut>> take) {
        return ledger == null ? take.get() : ledger.begin(take);
    }

    @Override
    public boolean commit(Cut cut) {
        if (ledger != null && !ledger.commit(cut)) {
            return false;
        }
        completions.accept(cut);
        return true;
    }

    @Override
    public void place(Cut cut) {
        // A topic may have been replaced since the cut.
        Set<String> topics = new HashSet<>();
        cluster.logs().forEach((partition, log) -> {
            if (cut.logs().containsKey(new LogName(partition, log.sourceTopicId()))
                    && !report.isIncomplete(partition.topic())) {
                topics.add(partition.topic());
            }
        });
        ReaderPositions positions = cut.positions().only(topics::contains);
        groups.place(positions.groups());
        queues.place(positions.queues());
        cluster.checkRetention(positions.queues(), report);
        if (!positions.settings().equals(copiedSettings)) {
            positions.settings().copyTo(client.admin(), report);
            copiedSettings = positions.settings();
        }
    }

    @Override
    public Map<String, Runnable> upkeep(boolean thorough) {
        if (!thorough && checkpointsSaved) {
            return Map.of();
        }
        copiedSettings = GroupSettings.NONE;
        return Map.of("target", () -> {
            checkpointsSaved = false;
            tidy();
            checkpointsSaved = true;
            reportAbandoned();
        });
    }

    private void reportAbandoned() {
        Set<String> others = new HashSet<>(ledger == null ? List.of() : ledger.announced());
        cluster.logs().keySet().forEach(partition -> others.remove(partition.topic()));
        if (!others.isEmpty()) {
            client.copying().topics().stream()
                    .map(TopicSummary::name)
                    .filter(others::contains)
                    .forEach(topic -> report.note("another run has not completed the first copy of topic " + topic
                            + ", which prevents a promotion; let it finish, or delete the topic in the target"));
        }
    }

    private void tidy() {
        cluster.saveCheckpoints();
        cluster.retrySettings(report);
        staged.keySet().retainAll(new HashSet<>(cluster.logs().values()));
        if (ledger != null) {
            new MirrorFence(client).requireLowered();
            ledger.collectGarbage();
            StagedLog.trim(staged.values(), hidden);
        }
    }

    @Override
    public void end(Cut cut) {
        tidy();
        if (cut.hasExclusions()) {
            report.note(
                    "the source is still committing transactions, so parts of the latest ones are only staged; before applications"
                            + " use the target, stop the producers and run the command again, or run `thalweg cluster promote` there");
        } else if (ledger != null && report.isComplete()) {
            ledger.applied(cut);
        }
    }
}
