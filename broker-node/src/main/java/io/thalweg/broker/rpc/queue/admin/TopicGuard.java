package io.thalweg.broker.rpc.queue.admin;

import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.admin.TopicRules;
import io.thalweg.broker.rpc.queue.admin.QueueConditions.Risk;
import io.thalweg.broker.rpc.queue.leader.QueueFailures;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareFigures;
import io.thalweg.broker.share.ShareGroupDescription;
import io.thalweg.metadata.model.LostNumbers;
import io.thalweg.metadata.model.TierSource;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.DescribeTopicResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks a change of a topic against all queues. It rejects the change only on evidence that jobs would be lost or
 * blocked. Without a response from a coordinator or a leader, a change that removes records must be retried, with two
 * exceptions for a lower retention: no queue is known to read the topic, or a disk is full.
 *
 * @param mayHaveQueue as {@link QueueHints#mayHaveQueue}
 */
record TopicGuard(
        QueueCensus census,
        Predicate<String> visibleGroup,
        Function<Topic, CompletableFuture<Boolean>> mayHaveQueue,
        Supplier<CompletableFuture<Boolean>> anyDiskFull)
        implements TopicRules.Guard {
    private static final int MAX_WARNINGS = 20;

    /** The mirror of release 0.6.0 postpones a rejected change only if the message has the word "queue". */
    private static final Risk LOST_LETTERS = new Risk(
            true,
            "it looks like a dead-letter topic with records, and compaction (cleanup.policy) would remove all but the"
                    + " last letter of each key that a queue or a listener has written");

    @Override
    public CompletableFuture<List<String>> check(
            Topic before,
            @Nullable Topic after,
            boolean force,
            Supplier<CompletableFuture<DescribeTopicResponse>> sizes) {
        if (!QueueConditions.concernsQueues(before, after)) {
            return CompletableFuture.completedFuture(List.of());
        }
        var noCoordinator = new AtomicBoolean();
        var noLeader = new AtomicBoolean();
        return census.reachableGroups(() -> noCoordinator.set(true))
                .thenCompose(all -> writerRisks(all, before, after)
                        .thenCombine(letterRisks(all, before, after, sizes, () -> noLeader.set(true)), Stream::concat)
                        .thenCombine(readerRisks(all, before, after, sizes, () -> noLeader.set(true)), Stream::concat))
                .thenCompose(risks -> {
                    boolean incomplete = noCoordinator.get() || noLeader.get();
                    List<String> warnings = decide(before.name(), after == null, force, risks, incomplete);
                    return incomplete && !force && after != null
                            ? admitUnchecked(before, after, noLeader.get()).thenApply(admitted -> warnings)
                            : CompletableFuture.completedFuture(warnings);
                })
                .exceptionallyCompose(
                        problem -> CompletableFuture.failedFuture(new RejectedException(QueueFailures.of(problem))));
    }

    private CompletableFuture<Void> admitUnchecked(Topic before, Topic after, boolean hasQueue) {
        if (!QueueConditions.removesMore(before, after)) {
            return CompletableFuture.allOf();
        }
        CompletableFuture<Boolean> rejects = QueueConditions.startsCompaction(before, after)
                ? CompletableFuture.completedFuture(true)
                : (hasQueue ? CompletableFuture.completedFuture(true) : mayHaveQueue.apply(before))
                        .thenCombine(anyDiskFull.get(), (queue, full) -> queue && !full);
        return rejects.thenAccept(rejected -> {
            if (rejected) {
                throw new ShareException(
                        ShareError.COORDINATOR_UNAVAILABLE,
                        unchecked(before.name()) + " Retry the request, or use `thalweg topic alter --force`.");
            }
        });
    }

    private static String unchecked(String topic) {
        return "The queues of topic " + topic + " cannot be checked, because a coordinator or a leader does not"
                + " respond. If a queue uses the topic, the change may remove or block unfinished jobs.";
    }

    /** The risks for the queues that write dead letters to the topic. */
    private CompletableFuture<Stream<Risk>> writerRisks(
            List<ShareGroupDescription> all, Topic before, @Nullable Topic after) {
        List<ShareGroupDescription> writers = all.stream()
                .filter(queue -> QueueConditions.losesDeadLetterTopic(queue, before, after))
                .toList();
        return census.progress(writers, topic -> true, true)
                .thenApply(topics -> writers.stream().flatMap(queue -> {
                    ShareFigures total = topics.stream()
                            .filter(each -> each.group().group().equals(queue.group()))
                            .map(QueueCensus.TopicProgress::total)
                            .reduce(ShareFigures.NONE, ShareFigures::plus);
                    return named(queue, QueueConditions.risks(queue, before, after, total));
                }));
    }

    /**
     * The risk for the letters that the topic holds. They outlive their queue, and a queue's letters outlive the
     * topic's setting, so either makes this a dead-letter topic.
     */
    private static CompletableFuture<Stream<Risk>> letterRisks(
            List<ShareGroupDescription> all,
            Topic before,
            @Nullable Topic after,
            Supplier<CompletableFuture<DescribeTopicResponse>> sizes,
            Runnable unreachable) {
        if (after == null
                || !QueueConditions.startsCompaction(before, after)
                || !(QueueConditions.looksLikeDeadLetterTopic(before)
                        || all.stream().anyMatch(queue -> QueueConditions.writesDeadLetters(queue, before)))) {
            return CompletableFuture.completedFuture(Stream.empty());
        }
        return sizes.get()
                .exceptionally(problem -> DescribeTopicResponse.getDefaultInstance())
                .thenApply(topic -> {
                    var logs = topic.getPositionsList().stream()
                            .filter(log -> !log.hasError())
                            .toList();
                    if (logs.size() < before.partitions().size()) {
                        unreachable.run();
                    }
                    return logs.stream().anyMatch(log -> log.getLogEnd() > log.getLogStart())
                            ? Stream.of(LOST_LETTERS)
                            : Stream.empty();
                });
    }

    private CompletableFuture<Stream<Risk>> readerRisks(
            List<ShareGroupDescription> all,
            Topic before,
            @Nullable Topic after,
            Supplier<CompletableFuture<DescribeTopicResponse>> sizes,
            Runnable unreachable) {
        if (after == null || all.stream().noneMatch(queue -> QueueConditions.reads(queue, before))) {
            return CompletableFuture.completedFuture(Stream.empty());
        }
        boolean lowersSize = QueueConditions.lowersSize(before, after);
        var unknown = DescribeTopicResponse.getDefaultInstance();
        var logs =
                lowersSize ? sizes.get().exceptionally(problem -> unknown) : CompletableFuture.completedFuture(unknown);
        return census.progress(all, before.name()::equals, true).thenCombine(logs, (readers, topic) -> {
            // Queues report no figures until a restore sets the topic's retention, which is this change.
            boolean restoring = before.config().retentionMillis() == TierSource.RESTORING_RETENTION_MILLIS;
            if (!restoring && readers.stream().anyMatch(reader -> reader.unknownPartitions() > 0)) {
                unreachable.run();
            }
            return readers.stream().flatMap(reader -> {
                List<Risk> risks =
                        new ArrayList<>(QueueConditions.risks(reader.group(), before, after, reader.total()));
                reader.figures().forEach((partition, figures) -> {
                    if (lowersSize && figures.backlog() > 0) {
                        risks.addAll(QueueConditions.sizeRisks(after, backlogBytes(topic, partition, figures)));
                        if (mayHideBacklog(topic, partition, after)) {
                            risks.addAll(QueueConditions.sizeRisks(after, OptionalLong.empty()));
                        }
                    }
                });
                return named(reader.group(), risks);
            });
        });
    }

    /** A gap of skipped offsets makes the backlog after it seem small, so only a limit above the whole log is safe. */
    private static boolean mayHideBacklog(DescribeTopicResponse topic, int partition, Topic after) {
        return topic.getPositionsList().stream()
                .anyMatch(log -> log.getPartition() == partition
                        && log.getLogEnd() - log.getLogStart() >= LostNumbers.MIN_OFFSETS
                        && log.getSizeBytes() > after.config().retentionBytes());
    }

    /** The estimated size from the first unfinished record on. */
    private static OptionalLong backlogBytes(DescribeTopicResponse topic, int partition, ShareFigures figures) {
        for (var log : topic.getPositionsList()) {
            if (log.getPartition() == partition && log.hasSizeBytes()) {
                double share = (double) (log.getLogEnd() - figures.startOffset())
                        / Math.max(1, log.getLogEnd() - log.getLogStart());
                return OptionalLong.of((long) (share * log.getSizeBytes()));
            }
        }
        return OptionalLong.empty();
    }

    private Stream<Risk> named(ShareGroupDescription queue, List<Risk> risks) {
        String name = queue.group().value();
        String subject = visibleGroup.test(name) ? "queue " + name : "a queue";
        return risks.stream().map(risk -> new Risk(risk.rejects(), subject + " " + risk.text()));
    }

    private static List<String> decide(
            String topic, boolean deletes, boolean force, Stream<Risk> risks, boolean incomplete) {
        List<Risk> worst = risks.distinct()
                .sorted(Comparator.comparing(Risk::rejects).reversed())
                .limit(MAX_WARNINGS)
                .toList();
        List<String> warnings = new ArrayList<>();
        for (Risk risk : worst) {
            if (risk.rejects() && !force) {
                throw rejection(topic, deletes, risk);
            }
            warnings.add(
                    "Topic " + topic + (risk.rejects() ? ": allowed by force, although " : ": ") + risk.text() + ".");
        }
        if (incomplete) {
            warnings.add(unchecked(topic));
        }
        return warnings;
    }

    private static ShareException rejection(String topic, boolean deletes, Risk risk) {
        String outcome = deletes ? "deleted" : "changed in this way";
        String remedy = deletes
                ? "Change or delete the queue first, or empty the topic with `thalweg topic trim`"
                : "Let the workers finish them, or discard them with `thalweg queue reset` or `thalweg topic trim`";
        if (risk.equals(LOST_LETTERS)) {
            remedy = "Resolve the letters with `thalweg dead-letter`, and empty the topic with `thalweg topic trim`";
        }
        String override = deletes
                ? "`thalweg topic delete --force` (Java: deleteTopicWithWarnings with force; gRPC: force)"
                : "`thalweg topic alter --force` or `thalweg apply --force` (Java: forceAlterTopic; gRPC: force)";
        return new ShareException(
                ShareError.INVALID_SETTING,
                "Topic %s cannot be %s, because %s. %s. To override this check, use %s."
                        .formatted(topic, outcome, risk.text(), remedy, override));
    }
}
