package io.thalweg.cli.copy;

import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** What a copy writes: a cluster or a store. Calls overlap neither each other nor those of the {@link CopySource}. */
public interface CopyTarget {
    /** As {@link TargetQueues#hold}. */
    default void hold(Map<String, QueueCopy> queues) {}

    /** Takes a cut with the supplier. A target that several copies write finds out here which cuts precede it. */
    default Optional<Cut> begin(Supplier<Optional<Cut>> take) {
        return take.get();
    }

    /** Stores a cut whose records the target has. Returns false if another copy may have committed a later cut. */
    boolean commit(Cut cut);

    /** Sets the positions of a cut whose records are all readable. */
    default void place(Cut cut) {}

    /** As {@link CopySource#maintenance}. */
    default Map<String, Runnable> upkeep(boolean thorough) {
        return Map.of();
    }

    /** Ends a copy that is not continuous, with its last committed cut. */
    default void end(Cut cut) {}
}
