package io.thalweg.cli.mirror.staging;

import io.thalweg.client.api.copy.LogName;
import java.util.Map;
import java.util.Optional;

/** The topics in which mirrors keep their state. Names are without the reserved prefix. Thread-safe. */
public interface HiddenTopics {
    Optional<LogName> find(String name, int partition);

    /** Returns a log, after creating or growing its topic to this number of partitions if necessary. */
    LogName open(String name, int partition, int partitions);

    /** Deletes the batches of these logs below their offsets. */
    void trim(Map<LogName, Long> starts);

    /** Deletes a topic if it exists. */
    void delete(String name);
}
