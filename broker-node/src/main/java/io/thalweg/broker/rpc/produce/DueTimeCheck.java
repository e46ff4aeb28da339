package io.thalweg.broker.rpc.produce;

import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.metadata.model.TimestampType;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicId;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a job that retention would delete before it is due. A timestamp is a due time only if a scheduled queue reads
 * the topic, so the first such batch waits for the coordinators. Thread-safe, never blocks.
 */
public final class DueTimeCheck {
    /** How long the response of the coordinators is used for a topic. */
    private static final long REFRESH_MILLIS = 10_000;

    /** Up to this age, the answer that a topic has no queue is also used during its refresh. */
    private static final long MAX_STALE_MILLIS = 60_000;

    /** Allows for the producer's clock, however short the retention is. */
    private static final long MIN_DELAY_MILLIS = 1_000;

    private static final int MAX_TOPICS = 10_000;

    private record Answer(long askedMillis, CompletableFuture<Boolean> scheduled, boolean acceptsMeanwhile) {}

    private final Supplier<CompletableFuture<BiPredicate<TopicId, Boolean>>> scheduledTopics;
    private final LongSupplier wallMillis;
    private final Map<TopicId, Answer> answers = new ConcurrentHashMap<>();
    private volatile CompletableFuture<BiPredicate<TopicId, Boolean>> latest =
            CompletableFuture.completedFuture((topic, before) -> false);

    /** @param scheduledTopics finds the topics that a scheduled queue reads, given the previous answer for each */
    public DueTimeCheck(
            Supplier<CompletableFuture<BiPredicate<TopicId, Boolean>>> scheduledTopics, LongSupplier wallMillis) {
        this.scheduledTopics = scheduledTopics;
        this.wallMillis = wallMillis;
    }

    /** Completes with whether the batch must be rejected. Returns null if no record is due after its retention. */
    @Nullable
    CompletableFuture<Boolean> check(Topic topic, RecordBatch batch) {
        TopicConfig config = topic.config();
        long nowMillis = wallMillis.getAsLong();
        long delayMillis = Math.max(nowMillis, batch.maxCreateTimeMillis()) - nowMillis;
        boolean expires = config.retentionMillis() >= 0
                && config.cleanupPolicy().deletes()
                && delayMillis > Math.max(MIN_DELAY_MILLIS, config.retentionMillis());
        if (!expires || batch.isCopy() || config.timestampType() == TimestampType.LOG_APPEND_TIME) {
            return null;
        }
        Answer known = answers.get(topic.id());
        if (known == null || Math.abs(nowMillis - known.askedMillis()) >= REFRESH_MILLIS) {
            if (answers.size() >= MAX_TOPICS) {
                answers.clear();
            }
            boolean before = known != null && known.scheduled().getNow(false);
            boolean recent = known != null && nowMillis - known.askedMillis() < MAX_STALE_MILLIS;
            known = new Answer(nowMillis, isScheduled(topic.id(), before), recent && !before);
            answers.put(topic.id(), known);
        }
        return known.acceptsMeanwhile() && !known.scheduled().isDone()
                ? CompletableFuture.completedFuture(false)
                : known.scheduled();
    }

    /** Topics share the call in progress. A race only causes a second call. */
    private CompletableFuture<Boolean> isScheduled(TopicId topic, boolean before) {
        if (latest.isDone()) {
            latest = scheduledTopics.get();
        }
        return latest.handle((topics, problem) -> problem == null ? topics.test(topic, before) : before);
    }

    static Failure failure(TopicConfig config, RecordBatch batch) {
        return Failure.invalid(
                "A record of the batch is scheduled for " + Instant.ofEpochMilli(batch.maxCreateTimeMillis())
                        + ", but the topic has retention.ms=" + config.retentionMillis()
                        + ", so it would be deleted before a queue delivers it."
                        + " Raise retention.ms with `thalweg topic alter`, or schedule the record earlier.");
    }
}
