package io.thalweg.cli.copy.schedule;

/** The kinds of work in a copy, in their order. Those from {@link #TAKE} to {@link #PLACE} repeat for each cut. */
public enum CopyPhase {
    /** Selects and checks the topics. */
    OPEN,
    /** Copies the schemas that exist before the first record is copied. */
    SCHEMAS,
    /** Keeps the target's workers and retention away from jobs whose progress has not arrived. */
    HOLD,
    /** Takes a cut of the source. */
    TAKE,
    /** Copies records of one lane toward the cut. */
    COPY,
    /** Copies the schemas that the cut's records may use, and collects what the lanes have found. */
    COVER,
    /** Stores the cut in the target. From then on, it survives the loss of the source. */
    COMMIT,
    /** Moves staged records of one lane into their topic. */
    PUBLISH,
    /** Sets the positions of the previous cut, whose last records have just been published. */
    PLACE_PREVIOUS,
    /** Sets the positions of the cut. */
    PLACE,
    /** Ends a copy that is not continuous. */
    FINISH,
    /** Outside the order: copies those records of one lane that need no cut. */
    FOLLOW,
    /** Outside the order: the periodic work of a continuous copy. */
    MAINTAIN
}
