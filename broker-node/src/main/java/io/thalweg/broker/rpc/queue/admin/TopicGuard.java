package io.thalweg.broker.rpc.queue.admin;

import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.admin.TopicRules;
import io.thalweg.broker.rpc.queue.leader.QueueFailures;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareFigures;
import io.thalweg.broker.share.ShareGroupDescription;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.DescribeTopicResponse;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks a change of a topic against all queues, and rejects it if some cannot be checked. A full disk can make
 * coordinators unavailable, and a lower retention is the remedy, so that change then passes with a warning.
 */
record TopicGuard(QueueCensus census, Predicate<String> visibleGroup, Supplier<CompletableFuture<Boolean>> anyDiskFull)
        implements TopicRules.Guard {
    @Override
    public CompletableFuture<List<String>> check(
            Topic before, @Nullable Topic after, Supplier<CompletableFuture<DescribeTopicResponse>> sizes) {
        if (!QueueConditions.concernsQueues(before, after)) {
            return CompletableFuture.completedFuture(List.of());
        }
        var incomplete = new AtomicBoolean();
        return census.reachableGroups(() -> incomplete.set(true))
                .thenCompose(all -> {
                    all.forEach(queue -> reject(
                            queue, before, after, QueueConditions.conflict(queue, before, after, ShareFigures.NONE)));
                    return after != null && QueueConditions.removesMore(before, after)
                            ? checkBacklogs(all, before, after, sizes)
                            : CompletableFuture.completedFuture(true);
                })
                .thenCompose(complete -> complete && !incomplete.get()
                        ? CompletableFuture.completedFuture(List.<String>of())
                        : anyDiskFull.get().thenApply(full -> unchecked(before, after, full)))
                .exceptionallyCompose(
                        problem -> CompletableFuture.failedFuture(new RejectedException(QueueFailures.of(problem))));
    }

    /** Returns whether all leaders have responded. */
    private CompletableFuture<Boolean> checkBacklogs(
            List<ShareGroupDescription> queues,
            Topic before,
            Topic after,
            Supplier<CompletableFuture<DescribeTopicResponse>> sizes) {
        if (queues.stream().noneMatch(queue -> QueueConditions.reads(queue, before))) {
            return CompletableFuture.completedFuture(true);
        }
        return census.progress(queues, before.name()::equals, true).thenCombine(sizes.get(), (readers, topic) -> {
            for (QueueCensus.TopicProgress reader : readers) {
                reject(
                        reader.group(),
                        before,
                        after,
                        QueueConditions.conflict(reader.group(), before, after, reader.total()));
                reject(
                        reader.group(),
                        before,
                        after,
                        QueueConditions.sizeConflict(before, after, neededBytes(reader, topic)));
            }
            return readers.stream().allMatch(reader -> reader.unknownPartitions() == 0);
        });
    }

    /** Twice the estimated size from the first unfinished record on, in the partition where that is largest. */
    private static long neededBytes(QueueCensus.TopicProgress reader, DescribeTopicResponse topic) {
        long needed = 0;
        for (var log : topic.getPositionsList()) {
            ShareFigures figures = reader.figures().get(log.getPartition());
            if (figures != null && figures.backlog() > 0) {
                double share = (double) (log.getLogEnd() - figures.startOffset())
                        / Math.max(1, log.getLogEnd() - log.getLogStart());
                needed =
                        Math.max(needed, log.hasSizeBytes() ? (long) (2 * share * log.getSizeBytes()) : Long.MAX_VALUE);
            }
        }
        return needed;
    }

    private void reject(ShareGroupDescription queue, Topic before, @Nullable Topic after, Optional<String> conflict) {
        if (conflict.isPresent()) {
            String name = queue.group().value();
            String subject = visibleGroup.test(name) ? "queue " + name : "a queue";
            throw new ShareException(
                    ShareError.INVALID_SETTING,
                    "Topic " + before.name() + " cannot be " + (after == null ? "deleted" : "changed in this way")
                            + ", because " + subject + " " + conflict.get() + ".");
        }
    }

    private static List<String> unchecked(Topic before, @Nullable Topic after, boolean diskFull) {
        String cause = "The queues of topic " + before.name() + " cannot be checked, because a coordinator or a leader"
                + " does not respond.";
        if (!diskFull || QueueConditions.changesMoreThanRetention(before, after)) {
            throw new ShareException(
                    ShareError.COORDINATOR_UNAVAILABLE,
                    cause + " Retry the request. To free space, use `thalweg topic trim`.");
        }
        return List.of(cause + " The new retention may remove unfinished jobs.");
    }
}
