package io.thalweg.cli.copy;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;

/** What a copy reads: a cluster, Kafka, or a store. Calls do not overlap each other, but may overlap those of lanes. */
public interface CopySource {
    /** Selects the topics, and fails if they cannot be copied. */
    void open();

    /** Copies the schemas that the target needs before its first record. */
    void copySchemas();

    /** Returns the queues that the target must know before their records. */
    Map<String, QueueCopy> queuesToHold();

    /** Returns the cut with its positions; empty if the topics have changed, so that another cut is needed. */
    Optional<Cut> take(Cut request);

    /** Returns the lanes of the topics that are being copied. Any other call may change them. */
    Collection<? extends CopyLane> lanes();

    /** Copies the remaining schemas of a cut that all lanes have reached, and returns it with its logs. */
    Cut cover(Cut cut);

    /**
     * Returns the periodic work of a continuous copy, by name. Each item runs even if another fails.
     *
     * @param thorough whether expensive work is due
     */
    default Map<String, Runnable> maintenance(boolean thorough) {
        return Map.of();
    }

    /** Ends a copy that is not continuous, after the target has finished. */
    default void finish(Cut cut) {}
}
