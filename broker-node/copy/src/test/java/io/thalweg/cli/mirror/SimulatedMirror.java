package io.thalweg.cli.mirror;

import io.thalweg.cli.copy.Checkpoint;
import io.thalweg.cli.copy.CopyLane;
import io.thalweg.cli.copy.CopyPipeline;
import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.CopySource;
import io.thalweg.cli.copy.CopyTarget;
import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.LogCut;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.RetryNotes;
import io.thalweg.cli.copy.TargetGroups;
import io.thalweg.cli.copy.TargetLog;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.TransferSizes;
import io.thalweg.cli.copy.schedule.CopyMode;
import io.thalweg.cli.copy.schedule.CopyStep;
import io.thalweg.cli.copy.schedule.StepResult;
import io.thalweg.cli.mirror.staging.CutLedger;
import io.thalweg.cli.mirror.staging.OfflineTopics;
import io.thalweg.cli.mirror.staging.Rewinds;
import io.thalweg.cli.mirror.staging.StagedLog;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.copy.LogName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** One process of a mirror: the production scheduler, pipeline, lanes, staging and ledger on simulated clusters. */
final class SimulatedMirror implements CopySource, CopyTarget {
    private final MirrorSimulation world;
    private final Map<TopicPartition, TargetLog> copies = new LinkedHashMap<>();
    private final List<SourceLane> lanes = new ArrayList<>();
    private final List<StagedLog> staged = new ArrayList<>();
    private final List<CopyStep<CopyLane>> started = new ArrayList<>();
    private final CopyReport report = new CopyReport(note -> {}, true);
    private final OfflineTopics offline = new OfflineTopics(note -> {});
    private final TargetGroups groups;
    private final Rewinds rewinds;
    private final CutLedger ledger;
    private final CopyPipeline pipeline;
    private boolean hasSchemas;
    private long coveredCut;

    SimulatedMirror(MirrorSimulation world, CopyMode mode) {
        this.world = world;
        var sizes = new TransferSizes(() -> 0);
        var rules = new MirroredLog.Rules(
                new LossReport(false, note -> {}),
                true,
                world::now,
                note -> {},
                sizes,
                true,
                count -> MirrorSimulation.require(hasSchemas, "a record was copied before the schemas"));
        for (LogName log : world.source.present) {
            Checkpoint saved = world.checkpoints.getOrDefault(
                    log, Checkpoint.first(log.topicId().toString()));
            var copy = new TargetLog(world.target, log, log.topicId(), saved, true, sizes);
            var staging = new StagedLog(world.target, world.target, copy);
            var topic = new TopicShape(
                    log.partition().topic(),
                    log.topicId(),
                    1,
                    1,
                    Map.of("cleanup.policy", log.equals(SimulatedSource.TABLE) ? "compact" : "delete"));
            copies.put(log.partition(), copy);
            staged.add(staging);
            lanes.add(new SourceLane(
                    new MirroredLog(world.source, topic, 0, copy, staging, rules), this::isDeleted, report, rules));
        }
        groups = new TargetGroups(world.reader, copies, TargetGroups.History.CONFIRMED, report);
        rewinds = new Rewinds((before, after) -> groups.takeBack(
                SimulatedReader.of(before), SimulatedReader.of(after), (group, partitions) -> world.reader.delete()));
        ledger = new CutLedger(world.register(), world.target, copies, topic -> true, report, world.random.nextLong());
        pipeline = new CopyPipeline(mode, this, this, new RetryNotes(note -> {}, () -> 0), world::now);
    }

    private boolean isDeleted(LogName log) {
        return !world.source.present.contains(log);
    }

    /** The topics that the mirror reports as behind. */
    Set<String> behind() {
        Set<String> topics = new HashSet<>(report.incomplete().keySet());
        topics.addAll(offline.omitted());
        return topics;
    }

    boolean isFinished() {
        return pipeline.scheduler().isFinished();
    }

    /** Runs one of the steps that the scheduler has started. Another step may be in the middle of a call. */
    boolean step() {
        var scheduler = pipeline.scheduler();
        for (var step = scheduler.next(world.now()); step != null; step = scheduler.next(world.now())) {
            started.add(step);
        }
        if (started.isEmpty()) {
            return false;
        }
        CopyStep<CopyLane> step = started.remove(world.random.nextInt(started.size()));
        StepResult result = pipeline.execute(step, world::now);
        world.seen.add(step.phase() + " " + result);
        pipeline.ended(step, result, world.now());
        return true;
    }

    @Override
    public void open() {}

    @Override
    public void copySchemas() {
        hasSchemas = true;
    }

    @Override
    public Map<String, QueueCopy> queuesToHold() {
        return world.source.call(Map::of);
    }

    @Override
    public Optional<Cut> take(Cut request) {
        lanes.removeIf(lane -> isDeleted(lane.log().name())
                || report.isIncomplete(lane.log().name().partition().topic()));
        List<LogName> logs = lanes.stream().map(lane -> lane.log().name()).toList();
        copies.values().removeIf(copy -> !logs.contains(copy.name()));
        return Optional.of(offline.narrow(
                world.source.cut(request, logs),
                logs,
                topic -> lanes.stream()
                        .map(SourceLane::log)
                        .anyMatch(log -> log.name().partition().topic().equals(topic) && log.sawTransaction())));
    }

    @Override
    public Collection<? extends CopyLane> lanes() {
        return lanes;
    }

    @Override
    public Cut cover(Cut cut) {
        coveredCut = world.source.call(cut::number);
        Map<LogName, LogCut> logs = new LinkedHashMap<>();
        lanes.forEach(lane ->
                lane.log().reached(cut).ifPresent(reached -> logs.put(lane.log().name(), reached.content())));
        return cut.reached(logs);
    }

    @Override
    public Optional<Cut> begin(Supplier<Optional<Cut>> take) {
        return ledger.begin(take);
    }

    @Override
    public boolean commit(Cut cut) {
        MirrorSimulation.require(coveredCut == cut.number(), "a cut was committed before its schemas");
        boolean committed = ledger.commit(cut, before -> rewinds.follow(before, cut));
        if (committed) {
            world.committed(cut.positions());
        }
        return committed;
    }

    @Override
    public void place(Cut cut) {
        world.placeCommits(cut.positions());
        groups.place(SimulatedReader.of(rewinds.current(cut)));
    }

    @Override
    public Map<String, Runnable> upkeep(boolean thorough) {
        return Map.of("target", () -> {
            copies.values().forEach(copy -> world.checkpoints.put(copy.name(), copy.checkpoint()));
            ledger.collectGarbage();
            StagedLog.trim(staged, world.target);
        });
    }

    @Override
    public void end(Cut cut) {
        if (!cut.hasExclusions()) {
            ledger.applied(cut);
        }
    }
}
