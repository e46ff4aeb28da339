package io.thalweg.cli.copy;

import io.thalweg.client.api.copy.LogName;
import java.time.Instant;

/** Is told what a mirror's copy lacks. Each method may throw to stop the log there. */
public interface Losses {
    /** The source has deleted offsets before they were copied. */
    void lost(LogName log, long from, long to);

    /** The source may have removed tombstones before they were copied; the copy was last current at that time. */
    void missedTombstones(LogName log, Instant synced);

    /** A record of Kafka is larger than any batch that the target can store. */
    void tooLarge(LogName log, long offset);
}
