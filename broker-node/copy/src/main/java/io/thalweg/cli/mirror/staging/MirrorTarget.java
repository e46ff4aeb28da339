package io.thalweg.cli.mirror.staging;

import io.thalweg.cli.copy.CopyFailures;
import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.CopyTarget;
import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.GroupSettings;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.ReaderPositions;
import io.thalweg.cli.copy.TargetCluster;
import io.thalweg.cli.copy.TargetGroups;
import io.thalweg.cli.copy.TargetLog;
import io.thalweg.cli.copy.TargetQueues;
import io.thalweg.cli.copy.TopicChoice;
import io.thalweg.cli.mirror.standby.MirrorFence;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RejectedException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.TopicSummary;
import io.thalweg.client.api.copy.LogName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The cluster that a mirror writes, whatever its source. */
public final class MirrorTarget implements CopyTarget {
    public static final String JOB = "mirror";

    private final ThalwegClient client;
    private final TargetCluster cluster;
    private final CopyReport report;
    private final Consumer<Cut> completions;
    private final TargetGroups groups;
    private final TargetQueues queues;
    private final HiddenTopics hidden;
    private final CutLedger ledger;
    private final Map<TargetLog, StagedLog> staged = new HashMap<>();
    private GroupSettings copiedSettings = GroupSettings.NONE;
    private boolean checkpointsSaved;
    private Runnable copyDefaults = () -> {};
    private final Rewinds rewinds = new Rewinds(this::takeBack);
    private Predicate<String> visibleGroups = group -> false;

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
        ledger = new CutLedger(
                new CutRegister(client.copying(), hidden, System::currentTimeMillis),
                hidden,
                cluster.logs(),
                choice::has,
                report,
                UUID.randomUUID().getLeastSignificantBits());
        new MirrorFence(client).requireLowered();
    }

    public TargetCluster cluster() {
        return cluster;
    }

    /** A group that a cut lacks is deleted only if the mirror would see it in the source. By default, none is. */
    public void followDeletionsOf(Predicate<String> visible) {
        visibleGroups = visible;
    }

    /** Sets the work that copies the defaults for new topics. It runs with the upkeep, and at the end. */
    public void followDefaults(Runnable copy) {
        copyDefaults = copy;
    }

    /** Returns the topics of all stored cuts. */
    public Set<String> copiedTopics() {
        return ledger.storedTopics();
    }

    /** Returns the staging of a log. Its topic is created with its first batch. */
    public StagedLog staging(TargetLog log) {
        return staged.computeIfAbsent(log, unused -> new StagedLog(cluster.storedLogs(), hidden, log));
    }

    /** Whether any run has staged batches of a topic, as it does for transactions. */
    public boolean hasStaging(String topic) {
        TargetLog first = cluster.logs().get(new TopicPartition(topic, 0));
        return first != null
                && hidden.find(StagedLog.topicOf(first.name().topicId()), 0).isPresent();
    }

    @Override
    public void hold(Map<String, QueueCopy> held) {
        // With the start time of new copies, in case this run is interrupted.
        cluster.saveCheckpoints();
        queues.hold(held);
    }

    @Override
    public Optional<Cut> begin(Supplier<Optional<Cut>> take) {
        return ledger.begin(take);
    }

    @Override
    public boolean commit(Cut cut) {
        if (!ledger.commit(cut, before -> rewinds.follow(before, cut))) {
            return false;
        }
        if (ledger.isEmptied(cut)) {
            CommandFailure empty = CopyFailures.emptySource();
            report.fail(empty.reason() + " (" + empty.remedy() + ")", empty);
        } else {
            completions.accept(cut);
        }
        return true;
    }

    private Set<String> takeBack(ReaderPositions before, ReaderPositions after) {
        var known = new TreeMap<>(before.groups());
        known.keySet()
                .removeIf(group -> !after.groups().containsKey(group) && !followsDeletion(group, this::offsetsOf));
        Set<String> names = new HashSet<>(groups.takeBack(known, after.groups(), this::deleteGroup));
        names.addAll(queues.takeBack(
                before.queues(),
                after.queues(),
                queue ->
                        followsDeletion(queue, name -> queues.startOffsets(name).keySet())));
        return names;
    }

    /** A group or queue lives in the target if it reads a topic of the target itself, or one whose move is complete. */
    private boolean followsDeletion(String name, Function<String, Set<TopicPartition>> partitions) {
        if (!visibleGroups.test(name)) {
            return false;
        }
        Set<String> mirrored = ledger.followedTopics();
        try {
            if (partitions.apply(name).stream()
                    .allMatch(each -> cluster.logs().containsKey(each) || mirrored.contains(each.topic()))) {
                return true;
            }
        } catch (RejectedException e) {
            // The rewind reports the cause.
            return true;
        }
        report.note(Words.printable(name) + " was deleted in the source, but keeps its progress in the target, because"
                + " it also reads topics there that no mirror follows");
        return false;
    }

    private Set<TopicPartition> offsetsOf(String group) {
        Map<String, UUID> all = new HashMap<>();
        client.copying().topics().forEach(topic -> all.put(topic.name(), topic.topicId()));
        return client.copying().positions(group, all).keySet();
    }

    /** The group may have offsets in the topics of another mirror. */
    private boolean deleteGroup(String group, Set<TopicPartition> partitions) {
        try {
            if (!partitions.containsAll(offsetsOf(group))) {
                return false;
            }
            ClusterHiddenTopics.tolerate(client.admin().deleteGroup(group), ErrorReason.GROUP_NOT_FOUND);
            return true;
        } catch (RejectedException e) {
            // A mirror needs no permission to delete groups. It then resets the group, which reports any other cause.
            return false;
        }
    }

    @Override
    public void place(Cut cut) {
        if (ledger.isEmptied(cut)) {
            return;
        }
        cluster.splits().follow(false, report);
        // A topic may have been replaced since the cut.
        Set<String> topics = new HashSet<>();
        cluster.logs().forEach((partition, log) -> {
            if (cut.logs().containsKey(new LogName(partition, log.sourceTopicId()))
                    && !report.isIncomplete(partition.topic())) {
                topics.add(partition.topic());
            }
        });
        ReaderPositions positions = rewinds.current(cut).only(topics::contains).without(ledger.foreignQueues(cut));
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
        return Map.of("defaults", copyDefaults, "target", () -> {
            checkpointsSaved = false;
            tidy();
            checkpointsSaved = true;
            reportAbandoned();
            forgetDeleted();
        });
    }

    /** The operator makes room for a topic that is set aside by removing its outdated copy. */
    private void forgetDeleted() {
        var standby = new ClusterStandby(client, report, false);
        try {
            ledger.forgetDeleted(standby::existing);
        } catch (RejectedException e) {
            report.note("cannot check whether the copies of deleted topics still exist: " + e.getMessage());
        }
        Set<String> absent = new HashSet<>(report.incomplete().keySet());
        // The source drops the logs of such a topic with its next cut.
        absent.removeIf(topic -> cluster.logs().containsKey(new TopicPartition(topic, 0)));
        if (!absent.isEmpty()) {
            client.copying().topics().forEach(topic -> absent.remove(topic.name()));
            absent.forEach(report::retry);
        }
    }

    private void reportAbandoned() {
        Set<String> others = new HashSet<>(ledger.announced());
        cluster.logs().keySet().forEach(partition -> others.remove(partition.topic()));
        if (!others.isEmpty()) {
            client.copying().topics().stream()
                    .map(TopicSummary::name)
                    .filter(others::contains)
                    .forEach(topic -> report.note("another run has not completed the first copy of topic " + topic
                            + ", which prevents a promotion; let it finish, or mirror the topic again"));
        }
    }

    private void tidy() {
        cluster.saveCheckpoints();
        cluster.retrySettings(report);
        staged.keySet().retainAll(new HashSet<>(cluster.logs().values()));
        new MirrorFence(client).requireLowered();
        ledger.collectGarbage();
        StagedLog.trim(staged.values(), hidden);
    }

    @Override
    public void end(Cut cut) {
        cluster.splits().follow(false, report);
        tidy();
        copyDefaults.run();
        if (cut.hasExclusions()) {
            report.note(
                    "the source is still committing transactions, so parts of the latest ones are only staged; before applications"
                            + " use the target, stop the producers and run the command again, or run `thalweg cluster promote` there");
        } else if (report.isComplete()) {
            ledger.applied(cut);
        }
    }
}
