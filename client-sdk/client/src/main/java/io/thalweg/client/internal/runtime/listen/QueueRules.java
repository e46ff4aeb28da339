package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.listener.Retry;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * How a share group delivers its records.
 *
 * @param deliveryLimit 0 for no limit
 * @param maxLocks the limit on the locked records of one partition
 */
public record QueueRules(
        boolean orderedByKey,
        boolean scheduled,
        boolean startsAtLatest,
        int deliveryLimit,
        @Nullable String deadLetterTopic,
        Duration backoff,
        Duration maxBackoff,
        int maxLocks) {

    /** Reads the settings of a group. A missing setting has the value that a new group gets. */
    public static QueueRules of(Map<String, String> settings) {
        String topic = settings.getOrDefault(QueueSettings.DEAD_LETTER_TOPIC, "");
        return new QueueRules(
                "key".equals(settings.get(QueueSettings.ORDER)),
                "timestamp".equals(settings.get(QueueSettings.SCHEDULE)),
                "latest".equals(settings.get(QueueSettings.RESET)),
                Integer.parseInt(settings.getOrDefault(QueueSettings.DELIVERY_LIMIT, topic.isEmpty() ? "0" : "5")),
                topic.isEmpty() ? null : topic,
                Duration.ofMillis(Long.parseLong(settings.getOrDefault(QueueSettings.BACKOFF, "100"))),
                Duration.ofMillis(Long.parseLong(settings.getOrDefault(QueueSettings.MAX_BACKOFF, "30000"))),
                Integer.parseInt(settings.getOrDefault(QueueSettings.MAX_LOCKS, "10000")));
    }

    /** The inverse of {@link #of}. */
    public Map<String, String> toSettings() {
        return Map.of(
                QueueSettings.ORDER, orderedByKey ? "key" : "none",
                QueueSettings.SCHEDULE, scheduled ? "timestamp" : "none",
                QueueSettings.RESET, startsAtLatest ? "latest" : "earliest",
                QueueSettings.DELIVERY_LIMIT, Integer.toString(deliveryLimit),
                QueueSettings.DEAD_LETTER_TOPIC, Objects.requireNonNullElse(deadLetterTopic, ""),
                QueueSettings.BACKOFF, Long.toString(backoff.toMillis()),
                QueueSettings.MAX_BACKOFF, Long.toString(maxBackoff.toMillis()),
                QueueSettings.MAX_LOCKS, Integer.toString(maxLocks));
    }

    public boolean isLastDelivery(int attempt) {
        return deliveryLimit > 0 && attempt >= deliveryLimit;
    }

    /** Returns the delivery limit that outlasts an outage of a minute with the group's delays. */
    int recommendedDeliveryLimit() {
        return Retry.backoff(backoff).maxDelay(maxBackoff).maxAttempts();
    }

    boolean hasDeadLetters() {
        return deadLetterTopic != null;
    }
}
