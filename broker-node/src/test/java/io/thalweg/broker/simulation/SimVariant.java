package io.thalweg.broker.simulation;

import io.thalweg.metadata.controller.Supervision;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The start of dense offsets and the kind of load of one run.
 *
 * @param denseFromIndex index of the first image in which epochs begin by adoption
 * @param idling whether the producers pause for long periods, so that epochs pass without a record
 * @param supervision if not null, the run has watchdogs, demotions and leases
 */
record SimVariant(
        long denseFromIndex, boolean idling, @Nullable Supervision supervision) {
    /** Every epoch begins with an EpochStart. */
    static final long NEVER = Long.MAX_VALUE;

    /** Some runs have epochs with an EpochStart, as internal topics and old logs do. */
    static SimVariant of(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        int dice = random.nextInt(10);
        long denseFrom = dice < 7 ? 0 : dice < 9 ? random.nextInt(10, 80) : NEVER;
        return new SimVariant(denseFrom, random.nextInt(10) < 4, null);
    }
}
