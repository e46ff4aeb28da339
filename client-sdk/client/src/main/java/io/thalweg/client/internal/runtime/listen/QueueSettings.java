package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.queue.QueueAdmin;
import io.thalweg.client.api.consumer.OffsetReset;
import io.thalweg.client.api.listener.Ordering;
import io.thalweg.client.api.listener.Retry;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a listener asks of its share group.
 *
 * @param required the group settings that correspond to the listener's options
 * @param initial the settings of a new group: the required ones, and defaults that an existing group need not have
 * @param maxAttempts the attempt after which the listener itself gives a record up. A group without a dead-letter topic
 *     would drop the record at its delivery limit, so the limit of such a listener is not a group setting
 */
public record QueueSettings(Map<String, String> required, Map<String, String> initial, int maxAttempts) {

    static final String ORDER = "order";
    static final String SCHEDULE = "schedule";
    static final String RESET = "share.auto.offset.reset";
    static final String DELIVERY_LIMIT = "share.delivery.count.limit";
    static final String DEAD_LETTER_TOPIC = QueueAdmin.DEAD_LETTER_TOPIC;
    static final String BACKOFF = "retry.backoff.ms";
    static final String MAX_BACKOFF = "retry.backoff.max.ms";
    static final String MAX_LOCKS = "share.partition.max.record.locks";

    private static final Duration MAX_DELAY = Duration.ofHours(12);

    /** A null option is one that the application has not set. */
    static QueueSettings of(
            Ordering ordering,
            Retry retry,
            boolean retryIsSet,
            @Nullable String deadLetters,
            @Nullable OffsetReset reset,
            boolean scheduled) {
        Map<String, String> required = new TreeMap<>();
        required.put(ORDER, ordering == Ordering.BY_KEY ? "key" : "none");
        if (scheduled) {
            required.put(SCHEDULE, "timestamp");
        }
        if (reset != null) {
            required.put(RESET, reset == OffsetReset.LATEST ? "latest" : "earliest");
        }
        if (deadLetters != null) {
            required.put(DEAD_LETTER_TOPIC, deadLetters);
        }
        int maxAttempts = Integer.MAX_VALUE;
        if (retryIsSet) {
            required.put(BACKOFF, millis(retry.initialBackoff()));
            required.put(MAX_BACKOFF, millis(retry.maxBackoff()));
            if (retry.maxAttempts() == Integer.MAX_VALUE) {
                required.put(DELIVERY_LIMIT, "0");
            } else if (retry.maxAttempts() > Short.MAX_VALUE) {
                throw new IllegalArgumentException("a queue counts at most " + Short.MAX_VALUE
                        + " attempts, but retry has " + retry.maxAttempts() + "; use Retry.forever");
            } else if (deadLetters == null) {
                maxAttempts = retry.maxAttempts();
            } else if (retry.hasFixedAttempts()) {
                required.put(DELIVERY_LIMIT, Integer.toString(retry.maxAttempts()));
            }
        }
        Map<String, String> initial = new TreeMap<>(required);
        if (deadLetters != null) {
            initial.putIfAbsent(DELIVERY_LIMIT, Integer.toString(retry.maxAttempts()));
        }
        return new QueueSettings(
                Collections.unmodifiableMap(required), Collections.unmodifiableMap(initial), maxAttempts);
    }

    private static String millis(Duration delay) {
        if (delay.compareTo(MAX_DELAY) > 0) {
            throw new IllegalArgumentException("a queue retries after at most 12 hours, but retry has " + delay);
        }
        return Long.toString(Clocks.millisOf(delay));
    }

    /** Returns only the ordering, on which handlers rely. Operators may change the rest while a listener runs. */
    QueueSettings whileRunning() {
        return new QueueSettings(Map.of(ORDER, Objects.requireNonNull(required.get(ORDER))), initial, maxAttempts);
    }

    /** @throws ThalwegException with {@code INVALID_CONFIG} if the group has other values than the required ones */
    public void check(String group, Map<String, String> effective) {
        String differences = required.entrySet().stream()
                .filter(setting -> !setting.getValue().equals(effective.get(setting.getKey())))
                .map(setting -> setting.getKey() + " is '" + effective.getOrDefault(setting.getKey(), "")
                        + "', but the listener's option " + optionOf(setting.getKey()) + " requires '"
                        + setting.getValue() + "'")
                .collect(Collectors.joining("; "));
        if (!differences.isEmpty()) {
            throw ThalwegException.of(
                    ErrorReason.INVALID_CONFIG,
                    "queue " + group + " exists with other settings: " + differences
                            + ". Change the listener's options, or change the queue with thalweg queue alter",
                    Map.of("group", group),
                    null);
        }
    }

    private static String optionOf(String setting) {
        return switch (setting) {
            case ORDER -> "ordered";
            case SCHEDULE -> "scheduled";
            case RESET -> "reset";
            case DEAD_LETTER_TOPIC -> "deadLetters";
            default -> "retry";
        };
    }
}
