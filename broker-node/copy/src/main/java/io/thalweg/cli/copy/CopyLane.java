package io.thalweg.cli.copy;

import io.thalweg.cli.copy.schedule.StepResult;

/** Moves the records of one log, or of several that are read together. After a failure, a step may be repeated. */
public interface CopyLane {
    /** Copies records toward a cut. */
    StepResult copy(Cut cut);

    /** Copies records that need no cut, in a continuous copy. Returns whether it has advanced. */
    default boolean follow() {
        return false;
    }

    /** Publishes records of the committed cut, if {@link #copy} has returned {@link StepResult#STAGED}. */
    default StepResult publish() {
        return StepResult.DONE;
    }
}
