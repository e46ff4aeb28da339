package io.thalweg.cli.copy;

import io.thalweg.cli.copy.schedule.CopyMode;
import io.thalweg.cli.copy.schedule.CopyPhase;
import io.thalweg.cli.copy.schedule.CopyScheduler;
import io.thalweg.cli.copy.schedule.CopyStep;
import io.thalweg.cli.copy.schedule.StepResult;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.api.RetriableException;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Executes the steps of a {@link CopyScheduler} on a source and a target. It has no threads: {@link CopyRunner} or a
 * simulation calls {@link #execute} for each step, and then {@link #ended} on the thread that owns the scheduler.
 */
public final class CopyPipeline {
    /** To describe a topic costs the source an entry in its metadata log, and the target keeps every checkpoint. */
    private static final int THOROUGH_EVERY = 15;

    private static final int MAX_CUTS = 200;

    /** An ordinary change of leader is over before a lane has failed so often. */
    private static final int UNREPORTED_FAILURES = 8;

    private final CopyMode mode;
    private final CopyScheduler<CopyLane> scheduler;
    private final CopySource source;
    private final CopyTarget target;
    private final RetryNotes retries;
    private final LongSupplier wallMillis;
    private Set<CopyLane> lanes = Set.of();
    private volatile Cut cut = Cut.request(0, 0);
    private Cut committed = cut;
    private Cut previous = cut;
    private long cuts;
    private long rounds;

    public CopyPipeline(
            CopyMode mode, CopySource source, CopyTarget target, RetryNotes retries, LongSupplier wallMillis) {
        this.mode = mode;
        this.scheduler = new CopyScheduler<>(mode);
        this.source = source;
        this.target = target;
        this.retries = retries;
        this.wallMillis = wallMillis;
    }

    public CopyScheduler<CopyLane> scheduler() {
        return scheduler;
    }

    /** The last cut that this run has committed. */
    public Cut committed() {
        return committed;
    }

    /** Blocks. An exception ends the copy. */
    public StepResult execute(CopyStep<CopyLane> step, LongSupplier nowMillis) {
        CopyLane lane = step.lane();
        Object work = lane != null ? lane : step.phase() == CopyPhase.PLACE_PREVIOUS ? CopyPhase.PLACE : step.phase();
        try {
            StepResult result = lane == null ? run(step.phase()) : run(step.phase(), lane);
            retries.succeeded(work);
            return result;
        } catch (RetriableException e) {
            if (!scheduler.retries(step)) {
                throw e;
            }
            if (lane == null || step.isSlow(nowMillis.getAsLong()) || step.failures() >= UNREPORTED_FAILURES) {
                retries.failed(work, e);
            }
            return StepResult.FAILED;
        }
    }

    public void ended(CopyStep<CopyLane> step, StepResult result, long nowMillis) {
        CopyLane lane = step.lane();
        if (lane == null) {
            Set<CopyLane> current = new LinkedHashSet<>(source.lanes());
            lanes.stream().filter(known -> !current.contains(known)).forEach(retries::succeeded);
            lanes = current;
            scheduler.lanes(current);
        } else if (!lanes.contains(lane)) {
            retries.succeeded(lane);
        }
        scheduler.ended(step, result, nowMillis);
    }

    private StepResult run(CopyPhase phase, CopyLane lane) {
        return switch (phase) {
            case COPY -> lane.copy(cut);
            case PUBLISH -> lane.publish();
            default -> lane.follow() ? StepResult.ADVANCED : StepResult.IDLE;
        };
    }

    private StepResult run(CopyPhase phase) {
        StepResult result = StepResult.DONE;
        switch (phase) {
            case OPEN -> source.open();
            case SCHEMAS -> source.copySchemas();
            case HOLD -> target.hold(source.queuesToHold());
            case TAKE -> result = take();
            case COVER -> cover(cut);
            case COMMIT -> result = commit();
            case PLACE_PREVIOUS -> target.place(previous);
            case PLACE -> target.place(committed);
            case FINISH -> {
                target.end(committed);
                source.finish(committed);
            }
            case MAINTAIN -> {
                boolean thorough = ++rounds % THOROUGH_EVERY == 0;
                new TreeMap<>(target.upkeep(thorough)).forEach(this::patiently);
                new TreeMap<>(source.maintenance(thorough)).forEach(this::patiently);
            }
            case COPY, PUBLISH, FOLLOW -> throw new IllegalArgumentException(phase + " needs a lane");
        }
        return result;
    }

    private StepResult take() {
        if (++cuts > MAX_CUTS && !mode.continuous()) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "RECORDS_EXPIRED",
                    MAX_CUTS
                            + " cuts were outdated before they were copied, by compaction, new topics or another mirror",
                    "increase min.compaction.lag.ms of busy compacted topics, skip topics with --exclude, or stop the other mirror");
        }
        Optional<Cut> taken = target.begin(() -> source.take(Cut.request(cuts, wallMillis.getAsLong())));
        taken.ifPresent(next -> cut = next);
        return taken.isPresent() ? StepResult.DONE : StepResult.OUTDATED;
    }

    private void cover(Cut reached) {
        cut = source.cover(reached);
    }

    private StepResult commit() {
        if (!target.commit(cut)) {
            return StepResult.OUTDATED;
        }
        previous = committed;
        committed = cut;
        return committed.hasExclusions() ? StepResult.STAGED : StepResult.DONE;
    }

    private void patiently(String name, Runnable work) {
        try {
            work.run();
            retries.succeeded(name);
        } catch (RetriableException e) {
            retries.failed(name, e);
        }
    }
}
