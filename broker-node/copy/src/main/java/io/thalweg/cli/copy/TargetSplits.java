package io.thalweg.cli.copy;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.TopicSplit;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Split;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Gives the copy of a grown topic the splits of its source, so that its readers keep the order of each key.
 *
 * <ol>
 *   <li>{@link #declare} stores the splits without fences, before any record is copied. The children are closed.
 *   <li>{@link #follow} sets a fence when the parent's copy has reached it, translated like the offset of a group.
 *   <li>{@link #handOver} ends the copy. The leaders fence the remaining parents at their ends, which is late enough.
 * </ol>
 *
 * <p>Each step may be repeated. Several threads may work on different topics.
 */
public final class TargetSplits {
    private final ThalwegClient client;
    private final Map<TopicPartition, TargetLog> logs;

    /** By the name in the source. */
    private final Map<String, Copy> copies = new ConcurrentHashMap<>();

    /** @param stored the splits in the target, in the order of the source's */
    private record Copy(TopicShape source, String name, List<TopicSplit> stored) {}

    /** @param logs a view of the copies, by the partition of the source */
    TargetSplits(ThalwegClient client, Map<TopicPartition, TargetLog> logs) {
        this.client = client;
        this.logs = logs;
    }

    /** Fails if the target cannot store the splits. */
    void check(TopicShape source) {
        if (!source.splits().isEmpty() && !isSupported()) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "FEATURE_LEVEL_UNSUPPORTED",
                    "topic " + source.name()
                            + " has grown in key order, which the target can keep only from feature level "
                            + FeatureLevel.KEY_ORDER,
                    "upgrade the target and finalize its feature level, or skip the topic with --exclude");
        }
    }

    private boolean isSupported() {
        return Workers.await(client.admin().describeFeatures()).finalised() >= FeatureLevel.KEY_ORDER;
    }

    /** Whether an index stays valid while a copy grows from this count to that of the source. */
    static boolean keepsIndex(TopicShape source, int from) {
        int count = from;
        for (TopicSplit split : source.splits()) {
            count = split.formerCount() == count && split.gapped() ? split.count() : count;
        }
        return count == source.partitions();
    }

    /** Adds the splits and partitions that the copy lacks. Does nothing for a source without splits. */
    void declare(TopicShape source, String name, int partitions, List<TopicSplit> present) {
        if (source.splits().isEmpty()) {
            copies.remove(source.name());
            return;
        }
        List<TopicSplit> stored = source.splits().stream()
                .map(split -> present.stream()
                        .filter(known -> known.formerCount() == split.formerCount() && known.count() == split.count())
                        .findAny()
                        .orElseGet(() -> with(split, Collections.nCopies(split.formerCount(), Split.UNSET), true)))
                .toList();
        if (!stored.equals(present) || partitions < source.partitions()) {
            client.copying().copySplits(name, source.partitions(), stored);
        }
        copies.put(source.name(), new Copy(source, name, stored));
    }

    void forget(TopicShape source) {
        copies.remove(source.name());
    }

    /**
     * Sets the fences that the copies have reached.
     *
     * @param complete no more records follow, so a parent that ends below its fence is fenced at its end
     */
    public void follow(boolean complete, CopyReport report) {
        Workers.each(
                List.copyOf(copies.values()),
                copy -> report.tryTopic(copy.source().name(), () -> {
                    List<TopicSplit> next = new ArrayList<>();
                    for (int index = 0; index < copy.stored().size(); index++) {
                        next.add(fenced(
                                copy.source(),
                                copy.source().splits().get(index),
                                copy.stored().get(index),
                                complete));
                    }
                    if (!next.equals(copy.stored())) {
                        client.copying().copySplits(copy.name(), 0, next);
                        copies.replace(copy.source().name(), copy, new Copy(copy.source(), copy.name(), next));
                    }
                }));
    }

    private TopicSplit fenced(TopicShape source, TopicSplit original, TopicSplit stored, boolean complete) {
        List<Long> fences = new ArrayList<>(stored.fences());
        for (int parent = 0; parent < fences.size(); parent++) {
            long fence = original.fences().get(parent);
            TargetLog log = logs.get(source.log(parent).partition());
            boolean due = fences.get(parent) == Split.UNSET && fence != Split.UNSET;
            if (due && log != null && (complete || hasReached(log, fence))) {
                fences.set(parent, log.translate(fence));
            }
        }
        return with(stored, fences, stored.copied());
    }

    /** Until its first record, a copy follows only the log start of its source. */
    private static boolean hasReached(TargetLog log, long fence) {
        long done = log.checkpoint().done();
        return done >= fence || (done == 0 && log.logStart() >= fence);
    }

    /** As {@link #handOver}, for all topics that are not set aside. */
    public void finish(CopyReport report) {
        Workers.each(
                List.copyOf(copies.values()),
                copy -> report.tryTopic(copy.source().name(), () -> handOver(client, copy.name())));
    }

    /** Leaves the splits of a topic to its leaders. */
    public static void handOver(ThalwegClient client, String topic) {
        List<TopicSplit> splits = Workers.await(client.admin().listTopicSplits(topic));
        if (splits.stream().anyMatch(TopicSplit::copied)) {
            client.copying()
                    .copySplits(
                            topic,
                            0,
                            splits.stream()
                                    .map(split -> with(split, split.fences(), false))
                                    .toList());
        }
    }

    private static TopicSplit with(TopicSplit split, List<Long> fences, boolean copied) {
        return new TopicSplit(split.formerCount(), split.count(), fences, split.gapped(), copied);
    }
}
