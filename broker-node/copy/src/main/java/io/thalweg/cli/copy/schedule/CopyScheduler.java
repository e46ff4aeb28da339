package io.thalweg.cli.copy.schedule;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Orders the work of a backup, a restore or a mirror. The caller starts steps until {@link #next} returns null, reports
 * each to {@link #ended}, and asks again after that or at {@link #dueMillis}. Times are monotonic and not negative.
 *
 * <ul>
 *   <li>No record is copied before the schemas.
 *   <li>A cut is requested only when no lane works for an earlier cut, so it contains everything that is staged.
 *   <li>A cut is committed only when every lane has reached it, and published only when it is committed.
 *   <li>Positions are placed only when all records of their cut are published.
 *   <li>A lane has one step at a time, and steps without a lane do not overlap each other.
 * </ul>
 *
 * @param <L> a lane: one log, or several that are read together
 */
public final class CopyScheduler<L> {
    private static final long CUT_INTERVAL_MILLIS = 1_000;
    private static final long MAINTENANCE_INTERVAL_MILLIS = 2_000;

    /** How many cuts a single copy commits in search of one that leaves nothing staged. At least two. */
    private static final int MAX_STAGED_CUTS = 5;

    private final CopyMode mode;
    private final LaneQueue<L> lanes;
    private final Set<L> staged = new HashSet<>();
    private CopyPhase phase = CopyPhase.OPEN;
    private boolean lanesMayRun;
    private boolean busy;
    private boolean outdated;
    private boolean finished;

    /** The number of commits in a row whose cuts could not be published completely. */
    private long stagedCuts;

    private long cutMillis;
    private long retryMillis;
    private long maintenanceMillis = Long.MAX_VALUE;

    public CopyScheduler(CopyMode mode) {
        this.mode = mode;
        this.lanes = new LaneQueue<>(mode);
    }

    /** Sets the lanes. Those of a cut must be set before its {@link CopyPhase#TAKE} ends. */
    public void lanes(Collection<? extends L> all) {
        lanes.replace(all);
    }

    public boolean isFinished() {
        return finished;
    }

    /** When {@link #next} has a step, unless another step ends first. */
    public long dueMillis() {
        return Math.min(commonDueMillis(), laneDueMillis());
    }

    public @Nullable CopyStep<L> next(long nowMillis) {
        if (commonDueMillis() <= nowMillis) {
            busy = true;
            return new CopyStep<>(maintenanceMillis <= nowMillis ? CopyPhase.MAINTAIN : phase, null, nowMillis, 0);
        }
        return laneDueMillis() <= nowMillis ? lanes.start(phase, nowMillis) : null;
    }

    private long commonDueMillis() {
        if (finished || busy || (mode.isSerial() && lanes.isRunning())) {
            return Long.MAX_VALUE;
        }
        long due = switch (phase) {
            case COPY, PUBLISH -> Long.MAX_VALUE;
            case TAKE -> cutMillis;
            default -> 0;
        };
        return Math.max(retryMillis, Math.min(due, maintenanceMillis));
    }

    private long laneDueMillis() {
        return !lanesMayRun || (mode.isSerial() && (busy || lanes.isRunning())) ? Long.MAX_VALUE : lanes.dueMillis();
    }

    /** Whether a transient failure of this step is retried. Otherwise it ends the copy. */
    public boolean retries(CopyStep<L> step) {
        return mode.continuous() && step.phase() != CopyPhase.OPEN && step.phase() != CopyPhase.SCHEMAS;
    }

    public void ended(CopyStep<L> step, StepResult result, long nowMillis) {
        L lane = step.lane();
        if (lane == null) {
            commonEnded(step, result, nowMillis);
        } else {
            lanes.ended(step, result, nowMillis);
            outdated |= result == StepResult.OUTDATED;
            if (result == StepResult.STAGED) {
                staged.add(lane);
            }
        }
        if (phase == CopyPhase.COPY && !lanes.isAwaiting()) {
            phase = outdated ? CopyPhase.TAKE : CopyPhase.COVER;
        } else if (phase == CopyPhase.PUBLISH && !lanes.isAwaiting()) {
            phase = afterPublication();
        }
    }

    private void commonEnded(CopyStep<L> step, StepResult result, long nowMillis) {
        busy = false;
        // Also after a failure, because an unavailable coordinator must not stop all records.
        boolean starts = !lanesMayRun && step.phase() == CopyPhase.HOLD;
        lanesMayRun |= starts;
        if (mode.continuous() && (starts || step.phase() == CopyPhase.MAINTAIN)) {
            maintenanceMillis = nowMillis + MAINTENANCE_INTERVAL_MILLIS;
        }
        if (mode.continuous() && step.phase() == CopyPhase.TAKE) {
            // A single thread must have time left for records, however long a cut takes.
            cutMillis =
                    mode.isSerial() ? nowMillis + 2 * CUT_INTERVAL_MILLIS : step.beganMillis() + CUT_INTERVAL_MILLIS;
        }
        if (result == StepResult.FAILED) {
            retryMillis = nowMillis + CUT_INTERVAL_MILLIS;
            // A promotion places the positions too, so they do not hold up the next cut.
            if (step.phase() == CopyPhase.PLACE || step.phase() == CopyPhase.PLACE_PREVIOUS) {
                phase = CopyPhase.TAKE;
            }
        } else if (step.phase() != CopyPhase.MAINTAIN) {
            phase = result == StepResult.OUTDATED ? CopyPhase.TAKE : advance(result);
        }
    }

    private CopyPhase advance(StepResult result) {
        return switch (phase) {
            case OPEN -> CopyPhase.SCHEMAS;
            case SCHEMAS -> CopyPhase.HOLD;
            case HOLD -> CopyPhase.TAKE;
            case TAKE -> {
                outdated = false;
                staged.clear();
                lanes.await(lane -> true);
                yield CopyPhase.COPY;
            }
            case COVER -> CopyPhase.COMMIT;
            case COMMIT -> {
                stagedCuts = result == StepResult.STAGED ? stagedCuts + 1 : 0;
                lanes.await(staged::contains);
                yield CopyPhase.PUBLISH;
            }
            case PLACE_PREVIOUS ->
                mode.continuous() || stagedCuts < MAX_STAGED_CUTS ? CopyPhase.TAKE : CopyPhase.FINISH;
            case PLACE -> mode.continuous() ? CopyPhase.TAKE : CopyPhase.FINISH;
            case FINISH -> {
                finished = true;
                yield CopyPhase.FINISH;
            }
            case COPY, PUBLISH, FOLLOW, MAINTAIN -> throw new IllegalStateException("no single step ends " + phase);
        };
    }

    /** A cut excludes nothing below the ends of the previous one, so that one is now published completely. */
    private CopyPhase afterPublication() {
        if (stagedCuts == 0) {
            return CopyPhase.PLACE;
        }
        return stagedCuts == 1 ? CopyPhase.TAKE : CopyPhase.PLACE_PREVIOUS;
    }
}
