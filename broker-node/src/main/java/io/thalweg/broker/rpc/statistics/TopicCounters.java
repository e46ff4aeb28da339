package io.thalweg.broker.rpc.statistics;

import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.TopicUsage;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/**
 * The traffic that this broker has served for each topic. Unlike the metrics, it covers every topic, because responses
 * are filtered by ACLs. Thread-safe; counting allocates nothing once a topic has its counters.
 */
public final class TopicCounters {
    private static final int MIN_PRUNE_SIZE = 64;

    private record Counts(LongAdder recordsIn, LongAdder bytesIn, LongAdder recordsOut, LongAdder bytesOut) {}

    private final Map<TopicId, Counts> topics = new ConcurrentHashMap<>();
    private final Predicate<TopicId> exists;
    /** Deleted topics are removed whenever the map has doubled. Guarded by this. */
    private int pruneSize = MIN_PRUNE_SIZE;

    public TopicCounters(Predicate<TopicId> exists) {
        this.exists = exists;
    }

    public void onAppended(TopicId topic, int records, int bytes) {
        Counts counts = counts(topic);
        counts.recordsIn().add(records);
        counts.bytesIn().add(bytes);
    }

    public void onFetched(TopicId topic, int records, int bytes) {
        Counts counts = counts(topic);
        counts.recordsOut().add(records);
        counts.bytesOut().add(bytes);
    }

    private Counts counts(TopicId topic) {
        Counts known = topics.get(topic);
        return known == null ? add(topic) : known;
    }

    private synchronized Counts add(TopicId topic) {
        if (topics.size() >= pruneSize) {
            topics.keySet().removeIf(exists.negate());
            pruneSize = Math.max(MIN_PRUNE_SIZE, 2 * topics.size());
        }
        return topics.computeIfAbsent(
                topic, id -> new Counts(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder()));
    }

    /** Returns the counters of the topic, which are 0 if it had no traffic. */
    TopicUsage.Builder read(TopicId topic) {
        Counts counts = topics.get(topic);
        return counts == null
                ? TopicUsage.newBuilder()
                : TopicUsage.newBuilder()
                        .setRecordsIn(counts.recordsIn().sum())
                        .setBytesIn(counts.bytesIn().sum())
                        .setRecordsOut(counts.recordsOut().sum())
                        .setBytesOut(counts.bytesOut().sum());
    }
}
