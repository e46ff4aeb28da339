package io.thalweg.client.api.consumer;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The conditions under which a consumer that has stopped polling leaves its group.
 *
 * @param maxPollInterval see {@link ConsumerBuilder#maxPollInterval}; null for no limit
 * @param leaveOnThreadExit see {@link ConsumerBuilder#leaveOnThreadExit}
 */
public record PollLimits(@Nullable Duration maxPollInterval, boolean leaveOnThreadExit) {
    /** The limits of a consumer that sets neither option. */
    public static final PollLimits DEFAULT = new PollLimits(null, true);

    public PollLimits {
        if (maxPollInterval != null && maxPollInterval.compareTo(Duration.ofSeconds(1)) < 0) {
            throw new IllegalArgumentException("maxPollInterval must be at least 1 s, but is " + maxPollInterval);
        }
    }
}
