package io.thalweg.client.api.admin.queue;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A queue, with the reasons why it does not make progress.
 *
 * @param <T> {@link QueueSummary} or {@link QueueDescription}
 * @param problems empty if none is known; each entry includes the remedy
 * @param attempts the most failed deliveries of an unfinished record
 * @param lastError the message of the last failed delivery; empty if it is unknown, or the user may not read the topic
 * @param lastReceive when a worker last asked one of the current leaders for records; null if none has
 */
public record QueueStatus<T>(
        T queue,
        List<String> problems,
        int attempts,
        String lastError,
        @Nullable Instant lastReceive) {
    public QueueStatus {
        problems = List.copyOf(problems);
    }
}
