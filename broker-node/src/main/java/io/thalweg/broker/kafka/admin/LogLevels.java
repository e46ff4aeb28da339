package io.thalweg.broker.kafka.admin;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The log levels of this process. Thread-safe. */
public interface LogLevels {
    String ROOT = "root";

    /** The effective level of each logger, by name. */
    SortedMap<String, String> levels();

    /** Sets the level of an existing logger until the process ends; null restores the configured level. */
    void set(String logger, @Nullable String level);
}
