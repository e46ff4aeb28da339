package io.thalweg.client.api.consumer;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The group settings of a consumer. Internal, and not part of the API.
 *
 * @param group name of the group
 * @param staticId the id for static membership, or empty for none
 * @param sessionTimeout the time after which an unresponsive member is removed, from 1 s to 5 min
 * @param assignor the partition assignment strategy
 * @param autoCommitInterval how often {@code poll} commits the records of earlier polls; zero disables automatic
 *     commits
 * @param maxPollInterval see {@link ConsumerBuilder#maxPollInterval}; null for no limit
 * @param leaveOnThreadExit see {@link ConsumerBuilder#leaveOnThreadExit}
 */
public record GroupSettings(
        String group,
        String staticId,
        Duration sessionTimeout,
        Assignor assignor,
        Duration autoCommitInterval,
        @Nullable Duration maxPollInterval,
        boolean leaveOnThreadExit) {
    private static final Duration SHORTEST_SESSION = Duration.ofSeconds(1);
    private static final Duration LONGEST_SESSION = Duration.ofMinutes(5);

    public GroupSettings {
        Objects.requireNonNull(staticId, "staticId must not be null");
        Objects.requireNonNull(assignor, "assignor must not be null");
        if (group.isBlank()) {
            throw new IllegalArgumentException("the name of a group must not be empty");
        }
        if (sessionTimeout.compareTo(SHORTEST_SESSION) < 0 || sessionTimeout.compareTo(LONGEST_SESSION) > 0) {
            throw new IllegalArgumentException("sessionTimeout must be 1 s to 5 min, but is " + sessionTimeout);
        }
        if (autoCommitInterval.isNegative()) {
            throw new IllegalArgumentException("autoCommitInterval must not be negative");
        }
        if (maxPollInterval != null && maxPollInterval.compareTo(Duration.ofSeconds(1)) < 0) {
            throw new IllegalArgumentException("maxPollInterval must be at least 1 s, but is " + maxPollInterval);
        }
    }

    public boolean autoCommit() {
        return !autoCommitInterval.isZero();
    }
}
