package io.thalweg.broker.rpc.queue.admin;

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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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

    private static final String BACKLOG =
            "has unfinished records in it, which the change could remove. Let the workers finish"
                    + " them, or discard them with `thalweg queue reset` or `thalweg topic trim`";

    private QueueConditions() {}

    /** Whether {@link #conflict} can reject this change for any queue. */
    static boolean concernsQueues(Topic before, @Nullable Topic after) {
        return changesMoreThanRetention(before, after) || (after != null && removesMore(before, after));
    }

    static boolean changesMoreThanRetention(Topic before, @Nullable Topic after) {
        return endsDeadLetters(before, after)
                || (after != null && (endsSchedules(before, after) || startsCompaction(before, after)));
    }

    /** Whether the decision depends on the backlog. */
    static boolean removesMore(Topic before, Topic after) {
        return startsCompaction(before, after)
                || maxBytes(after) < maxBytes(before)
                || maxAgeMillis(after) < maxAgeMillis(before);
    }

    /**
     * Returns why a topic must not change, as the rest of a sentence that begins with the queue.
     *
     * @param after null if the topic is to be deleted
     * @param figures the queue's total in the topic
     */
    public static Optional<String> conflict(
            ShareGroupDescription queue, Topic before, @Nullable Topic after, ShareFigures figures) {
        ShareSettings settings = ShareSettingCatalogue.parse(queue.storedSettings());
        if (before.name().equals(settings.deadLetterTopic()) && endsDeadLetters(before, after)) {
            return Optional.of("writes its dead letters to it. Change or delete the queue first. To empty the topic,"
                    + " use `thalweg topic trim`");
        }
        if (after == null || !reads(queue, before)) {
            return Optional.empty();
        }
        if (settings.scheduled() && endsSchedules(before, after)) {
            return Optional.of("has schedule=timestamp, and LogAppendTime would make every new record due at once."
                    + " Set schedule=none first");
        }
        boolean endangered = startsCompaction(before, after)
                || maxAgeMillis(after) < Math.min(maxAgeMillis(before), neededMillis(settings, figures));
        return figures.backlog() > 0 && endangered ? Optional.of(BACKLOG) : Optional.empty();
    }

    /** Like {@link #conflict}, for a lower limit on the size of each partition. */
    static Optional<String> sizeConflict(Topic before, Topic after, long neededBytes) {
        return maxBytes(after) < Math.min(maxBytes(before), neededBytes) ? Optional.of(BACKLOG) : Optional.empty();
    }

    /** The retention that the backlog needs. The due time of an unread record is unknown, as is the age of a retry. */
    private static long neededMillis(ShareSettings settings, ShareFigures figures) {
        boolean unread = figures.backlog() > figures.scheduled() + figures.inFlight();
        // A leader of an older release reports no delay.
        boolean unknownDelay = figures.scheduled() > 0 && figures.diagnosis().longestDelayMillis() == 0;
        if (unknownDelay
                || (settings.scheduled() && unread)
                || figures.diagnosis().attempts() > 0) {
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

    private static boolean startsCompaction(Topic before, Topic after) {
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
