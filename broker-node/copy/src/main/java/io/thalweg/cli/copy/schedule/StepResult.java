package io.thalweg.cli.copy.schedule;

/** How a step of a copy has ended. */
public enum StepResult {
    DONE,
    /** Done, but records of the cut are staged: those of a lane until the commit, and otherwise until the next cut. */
    STAGED,
    /** The lane has made progress, and needs another step. */
    ADVANCED,
    /** The lane has found nothing to copy yet. */
    IDLE,
    /** The cut cannot be completed, so another one is needed. */
    OUTDATED,
    /** A transient failure. The step may have had any part of its effect. */
    FAILED
}
