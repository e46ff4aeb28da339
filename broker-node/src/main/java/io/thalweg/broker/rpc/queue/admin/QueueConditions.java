package io.thalweg.broker.rpc.queue.admin;

import io.thalweg.broker.share.Schedule;
import io.thalweg.broker.share.ShareDiagnosis;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareFigures;
import io.thalweg.broker.share.ShareGroupDescription;
import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.broker.share.ShareSettings;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TimestampType;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a queue needs from its topics and settings. Topics and queues are stored in different logs, so two concurrent
 * changes can both pass. Partition leaders therefore check the dead-letter topic again, and {@link #problems} reports
 * the conditions that do not hold. Pure.
 */
public final class QueueConditions {
    /** A shorter wait is normal while workers restart. */
    private static final long GRACE_MILLIS = 60_000;

    private static final int REPORTED_ATTEMPTS = 3;

    private static final Pattern DEAD_LETTER_NAME = Pattern.compile("(?i)(.*[._-])?(dead|dead[._-]?letters?|dlt|dlq)");

    // The settings with which a listener creates its dead-letter topic.
    private static final long LISTENER_RETENTION_MILLIS = Duration.ofDays(30).toMillis();
    private static final int LISTENER_MESSAGE_BYTES = 8 << 20;

    private static final Risk POSSIBLE_LOSS = new Risk(
            false, "has unfinished records in it, which the new retention may remove before they are finished");

    private QueueConditions() {}

    /**
     * How a change of a topic harms a queue.
     *
     * @param rejects whether existing jobs would be lost or blocked; otherwise the operator is only warned
     * @param text the rest of a sentence that begins with the queue
     */
    public record Risk(boolean rejects, String text) {}

    /** Whether this change can have {@link #risks} for any queue. */
    static boolean concernsQueues(Topic before, @Nullable Topic after) {
        return endsDeadLetters(before, after)
                || (after != null
                        && (endsSchedules(before, after) || removesMore(before, after) || splits(before, after)));
    }

    private static boolean splits(Topic before, Topic after) {
        return after.config().keyOrder()
                && after.growth().splits().size() > before.growth().splits().size();
    }

    static boolean removesMore(Topic before, Topic after) {
        return startsCompaction(before, after)
                || lowersSize(before, after)
                || maxAgeMillis(after) < maxAgeMillis(before);
    }

    static boolean lowersSize(Topic before, Topic after) {
        return maxBytes(after) < maxBytes(before);
    }

    static boolean losesDeadLetterTopic(ShareGroupDescription queue, Topic before, @Nullable Topic after) {
        return endsDeadLetters(before, after) && writesDeadLetters(queue, before);
    }

    /** Not every writer of dead letters marks its topic, so this also uses names and settings, as pruning does. */
    static boolean looksLikeDeadLetterTopic(Topic topic) {
        TopicConfig config = topic.config();
        return config.acceptsDeadLetters()
                || DEAD_LETTER_NAME.matcher(topic.name()).matches()
                || (config.retentionMillis() == LISTENER_RETENTION_MILLIS
                        && config.maxMessageBytes() == LISTENER_MESSAGE_BYTES);
    }

    static boolean writesDeadLetters(ShareGroupDescription queue, Topic topic) {
        return topic.name()
                .equals(ShareSettingCatalogue.parse(queue.storedSettings()).deadLetterTopic());
    }

    /**
     * Returns how a change harms a queue.
     *
     * @param after null if the topic is to be deleted
     * @param figures the queue's total in the topic; in all topics if it {@link #losesDeadLetterTopic}
     */
    public static List<Risk> risks(
            ShareGroupDescription queue, Topic before, @Nullable Topic after, ShareFigures figures) {
        if (losesDeadLetterTopic(queue, before, after)) {
            boolean failing = figures.diagnosis().attempts() > 0;
            String effect = failing
                    ? "has failing jobs that would be blocked"
                    : "jobs that fail will wait until you restore the topic, or change or delete the queue";
            return List.of(new Risk(failing, "writes its dead letters to it, and " + effect));
        }
        if (after == null || !reads(queue, before)) {
            return List.of();
        }
        ShareSettings settings = ShareSettingCatalogue.parse(queue.storedSettings());
        List<Risk> risks = new ArrayList<>();
        if (settings.scheduled() && endsSchedules(before, after)) {
            risks.add(new Risk(false, "has schedule=timestamp, and LogAppendTime makes every new record due at once"));
        }
        if (settings.orderedByKey()
                && splits(before, after)
                && figures.scheduled() > 0
                && figures.diagnosis().longestDelayMillis() > GRACE_MILLIS) {
            risks.add(new Risk(
                    true, "has order=key and scheduled jobs in it, for which the added partitions would wait"));
        }
        if (figures.backlog() > 0 && startsCompaction(before, after)) {
            risks.add(loss("compaction (cleanup.policy)"));
        } else if (figures.backlog() > 0 && maxAgeMillis(after) < maxAgeMillis(before)) {
            risks.addAll(limitRisks(
                    "retention.ms", maxAgeMillis(after), neededMillis(figures), safeMillis(settings, figures)));
        }
        return risks;
    }

    /** Like {@link #risks}, for a lower limit on the size of a partition whose backlog has about this size. */
    static List<Risk> sizeRisks(Topic after, OptionalLong backlogBytes) {
        return backlogBytes.isEmpty()
                ? List.of(POSSIBLE_LOSS)
                : limitRisks(
                        "retention.bytes", maxBytes(after), backlogBytes.getAsLong(), 2 * backlogBytes.getAsLong());
    }

    private static Risk loss(String cause) {
        return new Risk(true, "has unfinished records in it, which " + cause + " would remove");
    }

    private static List<Risk> limitRisks(String setting, long limit, long needed, long safe) {
        if (limit < needed) {
            return List.of(loss(setting + " below " + needed));
        }
        return limit < safe ? List.of(POSSIBLE_LOSS) : List.of();
    }

    /** With a shorter retention, a known record expires before a worker has had a minute to finish it. */
    private static long neededMillis(ShareFigures figures) {
        long millis = Math.max(figures.oldestDueAgeMillis(), figures.diagnosis().minRetentionMillis());
        return Math.min(millis, Schedule.MAX_REPORTED_MILLIS) + GRACE_MILLIS;
    }

    /** A retention that needs no warning. The due time of an unread record is unknown, as is the end of retries. */
    private static long safeMillis(ShareSettings settings, ShareFigures figures) {
        boolean unread = figures.backlog() > figures.scheduled() + figures.inFlight();
        if ((settings.scheduled() && unread) || figures.diagnosis().attempts() > 0) {
            return Long.MAX_VALUE;
        }
        // The cast saturates, because a producer may send any timestamp.
        return (long) (2.0 * figures.oldestDueAgeMillis() + figures.diagnosis().longestDelayMillis() + GRACE_MILLIS);
    }

    /** @throws ShareException if the settings of an existing queue must not change in this way */
    public static void checkChange(
            ClusterImage image, ShareGroupDescription queue, Map<String, String> set, Set<String> unset) {
        ShareSettings before = ShareSettingCatalogue.parse(queue.storedSettings());
        ShareSettings after =
                ShareSettingCatalogue.parse(ShareSettingCatalogue.changed(queue.storedSettings(), set, unset));
        String limit = ShareSettingCatalogue.DELIVERY_LIMIT;
        if (before.deadLetterTopic() != null
                && after.deadLetterTopic() == null
                && after.deliveryLimit() > 0
                && !set.containsKey(limit)) {
            throw invalid(
                    queue,
                    "would drop records at its delivery limit without a dead-letter topic. In the same change, set "
                            + limit + " to 0 to keep them, or to " + after.deliveryLimit() + " to drop them");
        }
        for (PartitionId partition : queue.startOffsets().keySet()) {
            Topic topic = image.topic(partition.topic());
            if (topic != null && topic.name().equals(DeadLetterTopics.namedIn(set))) {
                throw invalid(
                        queue, "reads topic " + topic.name() + ", so it needs another topic for its dead letters");
            }
            if (topic != null && after.scheduled() && !before.scheduled() && hasAppendTime(topic)) {
                throw invalid(queue, "cannot schedule records. " + unscheduled(topic));
            }
        }
    }

    /** Returns why a queue does not make progress, or soon will not. Each entry includes the remedy. */
    static List<String> problems(
            ClusterImage image, ShareGroupDescription queue, List<QueueCensus.TopicProgress> topics, long nowMillis) {
        ShareSettings settings = ShareSettingCatalogue.parse(queue.storedSettings());
        Set<String> problems = new LinkedHashSet<>();
        String deadLetterTopic = settings.deadLetterTopic();
        if (deadLetterTopic != null) {
            try {
                DeadLetterTopics.requireSuitable(image, deadLetterTopic);
            } catch (ShareException unsuitable) {
                problems.add(String.valueOf(unsuitable.getMessage()));
            }
        }
        for (QueueCensus.TopicProgress each : topics) {
            String name = each.topic().name();
            if (name.equals(deadLetterTopic)) {
                problems.add(
                        "The queue cannot read its own dead-letter topic " + name + "; read it with another group.");
            }
            if (settings.scheduled() && hasAppendTime(each.topic())) {
                problems.add(unscheduled(each.topic()) + ".");
            }
            long delayMillis = each.total().diagnosis().longestDelayMillis();
            if (settings.scheduled() && delayMillis > maxAgeMillis(each.topic())) {
                problems.add("A job in topic " + name + " is due after the end of its retention, and delays the"
                        + " deletion of later records; raise retention.ms above " + delayMillis
                        + ", or cancel the job.");
            }
            addProblems(problems, name, each.total(), nowMillis);
        }
        return List.copyOf(problems);
    }

    private static void addProblems(Set<String> problems, String topic, ShareFigures figures, long nowMillis) {
        ShareDiagnosis diagnosis = figures.diagnosis();
        if (!diagnosis.problem().isEmpty()) {
            problems.add(diagnosis.problem());
        }
        if (figures.stalled()) {
            problems.add("Too many records of topic " + topic + " are unfinished, so later records wait; look for a"
                    + " key that fails, or add workers.");
        }
        if (diagnosis.attempts() >= REPORTED_ATTEMPTS) {
            problems.add("A record of topic " + topic + " has failed " + diagnosis.attempts()
                    + " times; fix the worker, or let the record become a dead letter.");
        }
        if (figures.oldestDueAgeMillis() >= GRACE_MILLIS
                && figures.inFlight() == 0
                && diagnosis.waitingWorkers() == 0
                && nowMillis - diagnosis.lastReceiveMillis() >= GRACE_MILLIS) {
            problems.add("Records of topic " + topic + " are due, but no worker is receiving them; start a worker,"
                    + " or check the log and the permissions of the workers.");
        }
    }

    static boolean reads(ShareGroupDescription queue, Topic topic) {
        return queue.startOffsets().keySet().stream()
                .anyMatch(read -> read.topic().equals(topic.id()));
    }

    private static String unscheduled(Topic topic) {
        return "Topic " + topic.name() + " has LogAppendTime, so every record is due at once; set its "
                + TopicConfig.TIMESTAMP_TYPE + " to CreateTime";
    }

    private static boolean endsDeadLetters(Topic before, @Nullable Topic after) {
        return before.config().acceptsDeadLetters()
                && (after == null || !after.config().acceptsDeadLetters() || startsCompaction(before, after));
    }

    private static boolean endsSchedules(Topic before, Topic after) {
        return !hasAppendTime(before) && hasAppendTime(after);
    }

    private static boolean hasAppendTime(Topic topic) {
        return topic.config().timestampType() == TimestampType.LOG_APPEND_TIME;
    }

    static boolean startsCompaction(Topic before, Topic after) {
        return !before.config().cleanupPolicy().compacts()
                && after.config().cleanupPolicy().compacts();
    }

    private static long maxAgeMillis(Topic topic) {
        return effective(topic, topic.config().retentionMillis());
    }

    private static long maxBytes(Topic topic) {
        return effective(topic, topic.config().retentionBytes());
    }

    private static long effective(Topic topic, long retention) {
        return retention < 0 || !topic.config().cleanupPolicy().deletes() ? Long.MAX_VALUE : retention;
    }

    private static ShareException invalid(ShareGroupDescription queue, String problem) {
        return new ShareException(ShareError.INVALID_SETTING, "Queue " + queue.group() + " " + problem + ".");
    }
}
