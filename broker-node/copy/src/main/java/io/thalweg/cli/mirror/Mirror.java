package io.thalweg.cli.mirror;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.CopyLane;
import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.CopySource;
import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.GroupSettings;
import io.thalweg.cli.copy.LogCut;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.ReaderPositions;
import io.thalweg.cli.copy.SourceCluster;
import io.thalweg.cli.copy.TargetGroups;
import io.thalweg.cli.copy.TargetLog;
import io.thalweg.cli.copy.TopicChoice;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.Workers;
import io.thalweg.cli.mirror.staging.MirrorTarget;
import io.thalweg.cli.mirror.staging.OfflineTopics;
import io.thalweg.cli.mirror.staging.RetentionGuard;
import io.thalweg.cli.mirror.standby.MirrorTally;
import io.thalweg.client.api.RejectedException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.TopicSummary;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.StoredLogs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A Thalweg cluster as the source of a mirror. It keeps the target's topics like its own. Runs once. */
final class Mirror implements CopySource {
    /** Every cut has the states of queues up to this total size. Larger ones are due after thorough maintenance. */
    private static final int MAX_CHEAP_STATE_BYTES = 256 << 10;

    /** What the calls for one partition count as. */
    private static final int STATE_OVERHEAD_BYTES = 2 << 10;

    private final SourceCluster source;
    private final MirrorTarget target;
    private final boolean withGroups;
    private final @Nullable MirroredSchemas schemas;
    private final TopicChoice choice;
    private final MirroredLog.Rules rules;
    private final CopyReport report;
    private final MirrorTally tally;
    private final StoredLogs sourceLogs;
    private final Map<UUID, TopicShape> topics = new HashMap<>();
    private final Map<TopicPartition, SourceLane> lanes = new LinkedHashMap<>();
    private final OfflineTopics offline;
    private final RetentionGuard retention;

    /** The topics whose copies have kept an earlier retention, which the operator may change there. */
    private final Set<String> withheld = new HashSet<>();

    private GroupSettings settings = GroupSettings.NONE;
    private boolean statesAreCheap = true;

    /** Whether the next cut and the present one have group settings and all states of queues. */
    private boolean detailsDue = true;

    private boolean hasDetails;
    private boolean hadDetails;

    /** When a cut last had no partition that this run does not know. */
    private long matchedMillis = Long.MAX_VALUE;

    Mirror(
            SourceCluster source,
            MirrorTarget target,
            boolean withGroups,
            @Nullable MirroredSchemas schemas,
            TopicChoice choice,
            MirroredLog.Rules rules,
            CopyReport report,
            MirrorTally tally,
            RetentionGuard retention) {
        this.retention = retention;
        this.offline = new OfflineTopics(rules.notes());
        this.source = source;
        this.target = target;
        this.withGroups = withGroups;
        this.schemas = schemas;
        this.choice = choice;
        this.rules = rules;
        this.report = report;
        this.tally = tally;
        this.sourceLogs = rules.continuous() ? source.logs().withoutRetries() : source.logs();
    }

    @Override
    public void open() {
        // In this step, so that a continuous mirror waits for a source without a metadata quorum.
        source.requireLevel();
        source.requireVisible(choice, target.copiedTopics(), withGroups);
        if (withGroups) {
            target.followDeletionsOf(source::isVisible);
        }
        adopt(source.topics(choice, target.copiedTopics()));
    }

    @Override
    public void copySchemas() {
        withSchemas(MirroredSchemas::copy);
        tally.started(topics.size());
    }

    /** The target keeps an old job only if it knows the job's queue. The first cut ends the hold. */
    @Override
    public Map<String, QueueCopy> queuesToHold() {
        Map<String, QueueCopy> queues = new HashMap<>(withGroups ? source.queues(topics.values(), choice) : Map.of());
        queues.values().removeIf(queue -> rules.continuous() && !queue.isScheduled());
        return queues;
    }

    @Override
    public Optional<Cut> take(Cut request) {
        forgetIncomplete();
        Cut cut;
        try {
            Map<String, QueueCopy> queues = withGroups ? queues() : null;
            cut = rules.continuous()
                    ? offline.narrow(
                            source.partialCut(request, topics.values(), queues),
                            lanes.values().stream()
                                    .map(lane -> lane.log().name())
                                    .toList(),
                            this::isTransactional)
                    : source.cut(request, topics.values(), queues);
        } catch (RejectedException e) {
            // The run continues without the topics that its user may not read.
            topics.values()
                    .forEach(topic -> report.tryTopic(
                            topic.name(), () -> sourceLogs.awaitCommit(topic.log(0), 0, Duration.ZERO)));
            if (!forgetIncomplete()) {
                throw e;
            }
            return Optional.empty();
        }
        // The positions may cover records in a new topic.
        Set<String> omitted = offline.omitted();
        List<TopicShape> included = topics.values().stream()
                .filter(topic -> !omitted.contains(topic.name()))
                .toList();
        if (!SourceCluster.matches(cut, included, topic -> isChosen(topic) && !omitted.contains(topic))) {
            followTopics(false);
            return Optional.empty();
        }
        if (withGroups && detailsDue) {
            settings = source.groupSettings(cut.positions().groups().keySet(), choice);
        }
        hasDetails = detailsDue;
        matchedMillis = cut.requestedMillis();
        return Optional.of(cut);
    }

    private boolean isTransactional(String topic) {
        return lanes.entrySet().stream()
                        .anyMatch(lane -> lane.getKey().topic().equals(topic)
                                && lane.getValue().log().sawTransaction())
                || target.hasStaging(topic);
    }

    private Map<String, QueueCopy> queues() {
        Map<String, QueueCopy> queues = source.queues(topics.values(), choice);
        if (detailsDue || statesAreCheap) {
            queues = source.withStates(queues, topics.values(), report::note);
            long bytes = queues.values().stream()
                    .flatMap(queue -> queue.states().values().stream())
                    .mapToLong(state ->
                            STATE_OVERHEAD_BYTES + (long) state.encoded().length())
                    .sum();
            statesAreCheap = bytes <= MAX_CHEAP_STATE_BYTES && target.cluster().shifted() == 0;
        }
        return queues;
    }

    @Override
    public Collection<? extends CopyLane> lanes() {
        return lanes.values();
    }

    @Override
    public Cut cover(Cut cut) {
        SourceCluster.warnOfStandby(cut, rules.continuous() ? report::note : rules.notes());
        // A continuous mirror relies on the gates of its logs, which are still running.
        if (!rules.continuous()) {
            target.cluster().saveCheckpoints();
            withSchemas(MirroredSchemas::copy);
        }
        forgetIncomplete();
        Map<LogName, LogCut> logs = new HashMap<>();
        lanes.values()
                .forEach(lane -> lane.log()
                        .reached(cut)
                        .ifPresent(reached -> logs.put(lane.log().name(), reached.content())));
        ReaderPositions positions = TargetGroups.confirm(
                cut.positions().only(TopicShape.ids(topics.values())::containsKey),
                (partition, offset, epoch) -> isNoNewer(cut, partition, offset, epoch),
                report);
        Cut covered =
                cut.with(positions.withSettings(settings), cut.transactions()).reached(logs);
        // The positions of a cut with exclusions may be skipped, but not those of two cuts in a row.
        if (rules.continuous() && hasDetails && (hadDetails || !covered.hasExclusions())) {
            detailsDue = false;
        }
        hadDetails = hasDetails;
        return covered;
    }

    private boolean isNoNewer(Cut cut, TopicPartition partition, long offset, long epoch) {
        SourceLane lane = lanes.get(partition);
        MirroredLog.Reached reached =
                lane == null ? null : lane.log().reached(cut).orElse(null);
        if (lane == null || reached == null) {
            return false;
        }
        return (reached.epoch() >= 0 && reached.epoch() <= epoch)
                || source.isNoNewer(
                        lane.log().name(),
                        Math.max(0, Math.min(offset, reached.content().end() - 1)),
                        epoch);
    }

    @Override
    public Map<String, Runnable> maintenance(boolean thorough) {
        detailsDue |= thorough;
        forgetIncomplete();
        Map<String, Long> lag = new HashMap<>();
        lanes.forEach(
                (partition, lane) -> lag.merge(partition.topic(), lane.log().lag(), Long::sum));
        tally.lag(lag);
        tally.behind(report.incomplete(), offline.omitted());
        tally.withheld(withheld);
        if (thorough) {
            tally.noteRecords();
        }
        return Map.of(
                "schemas", () -> withSchemas(each -> each.follow(thorough)), "topics", () -> followTopics(thorough));
    }

    @Override
    public void finish(Cut cut) {
        report.requireComplete();
        withSchemas(MirroredSchemas::endImport);
    }

    private boolean isChosen(String topic) {
        return choice.has(topic) && !report.isIncomplete(topic);
    }

    private void followTopics(boolean thorough) {
        List<TopicShape> changed = changedTopics(thorough);
        // A new ACL reveals a topic and its subjects without a new revision of the registry.
        if (!changed.isEmpty() && (schemas == null || schemas.tryCopy())) {
            adopt(changed);
        }
    }

    private void withSchemas(Consumer<MirroredSchemas> work) {
        if (schemas != null) {
            work.accept(schemas);
        }
    }

    /** Prepares the target for these topics, and gives their new partitions lanes. */
    private void adopt(List<TopicShape> changed) {
        if (changed.isEmpty()) {
            return;
        }
        List<TopicShape> copies = Workers.map(
                changed,
                topic -> retention.keepingRecords(
                        topic, remark -> report.note("topic " + topic.name() + ": the setting " + remark)));
        target.cluster().prepareOthers(copies, report);
        for (int index = 0; index < changed.size(); index++) {
            adopt(changed.get(index), copies.get(index));
        }
    }

    private void adopt(TopicShape topic, TopicShape copy) {
        if (report.isIncomplete(topic.name())) {
            forget(topic);
            return;
        }
        topics.put(topic.id(), topic);
        withheld.remove(topic.name());
        if (!copy.equals(topic)) {
            withheld.add(topic.name());
        }
        for (LogName name : topic.logs()) {
            MirroredLog log = lanes.computeIfAbsent(name.partition(), partition -> newLane(topic, partition))
                    .log();
            log.copyIsCompacted(copy.isCompacted());
            log.alter(topic);
        }
    }

    private SourceLane newLane(TopicShape topic, TopicPartition partition) {
        TargetLog copy = requireNonNull(target.cluster().logs().get(partition));
        var log = new MirroredLog(sourceLogs, topic, partition.partition(), copy, target.staging(copy), rules);
        if (topic.isCompacted() && topic.isIndexed()) {
            List<TargetLog> ancestors = topic.ancestorsOf(partition.partition()).stream()
                    .map(index -> requireNonNull(
                            target.cluster().logs().get(topic.log(index).partition())))
                    .toList();
            log.inherit(ancestors, matchedMillis);
        }
        withSchemas(log::waitFor);
        return new SourceLane(log, source::isDeleted, report, rules);
    }

    private List<TopicShape> changedTopics(boolean thorough) {
        Map<UUID, TopicShape> unlisted = new HashMap<>(topics);
        List<String> names = new ArrayList<>();
        Set<String> vanished =
                new HashSet<>(rules.continuous() ? report.incomplete().keySet() : Set.of());
        for (TopicSummary listed : source.logs().topics()) {
            vanished.remove(listed.name());
            TopicShape known = unlisted.remove(listed.topicId());
            boolean outdated = known == null || known.partitions() < listed.partitions() || !known.isFenced();
            if (isChosen(listed.name()) && (thorough || outdated)) {
                names.add(listed.name());
            }
        }
        for (TopicShape topic : unlisted.values()) {
            if (source.isDeleted(topic.log(0))) {
                forget(topic);
                rules.notes()
                        .accept("topic " + topic.name()
                                + " was deleted in the source; its copy is kept, at its last cut");
            }
        }
        // A topic that is only hidden from this user stays behind.
        vanished.stream().filter(name -> !source.mayExist(name)).forEach(report::retry);
        return source.describe(names).stream()
                .filter(topic -> !topic.equals(topics.get(topic.id())) || withheld.contains(topic.name()))
                .toList();
    }

    private boolean forgetIncomplete() {
        List<TopicShape> failed = topics.values().stream()
                .filter(topic -> report.isIncomplete(topic.name()))
                .toList();
        failed.forEach(this::forget);
        return !failed.isEmpty();
    }

    private void forget(TopicShape topic) {
        topics.remove(topic.id());
        withheld.remove(topic.name());
        topic.logs().forEach(log -> lanes.remove(log.partition()));
        target.cluster().forget(topic);
    }
}
