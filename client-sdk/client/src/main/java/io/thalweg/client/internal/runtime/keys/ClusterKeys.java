package io.thalweg.client.internal.runtime.keys;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.KeyConflictException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.keys.ErasureStatus;
import io.thalweg.client.api.keys.Expected;
import io.thalweg.client.api.keys.KeyEntry;
import io.thalweg.client.api.producer.Partitioner;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.internal.batching.Interrupts;
import io.thalweg.client.internal.routing.TopicRoute;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import io.thalweg.client.internal.runtime.port.KeyCalls;
import io.thalweg.client.internal.runtime.port.KeyPage;
import io.thalweg.client.internal.runtime.port.KeyVersion;
import io.thalweg.client.internal.runtime.port.PageQuery;
import io.thalweg.client.internal.runtime.port.ProducerIdentity;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The calls by key of one client.
 *
 * <p>All attempts of an append have the same producer id and sequence, so the leader responds to a repetition with the
 * first result. The id is reused only after a success, or if every attempt was definitely rejected. Otherwise a delayed
 * attempt could be stored later, and the id's next append would pass for its duplicate and be lost.
 */
public final class ClusterKeys implements RawKeys {
    private static final int MAX_GROUP_KEYS = 128;
    /** Half of the largest request on a call stream. */
    private static final int MAX_GROUP_BYTES = 32 << 10;
    /** A broker looks up several keys of each group at a time. */
    private static final int PARALLEL_GROUPS = 8;

    private final ClientCore core;
    private final KeyCalls calls;
    private final AppendIds ids;
    private final Map<String, UUID> topicIds;

    public ClusterKeys(ClientCore core) {
        this(core, core.network().keys(), new AppendIds(), new ConcurrentHashMap<>());
    }

    private ClusterKeys(ClientCore core, KeyCalls calls, AppendIds ids, Map<String, UUID> topicIds) {
        this.core = core;
        this.calls = calls;
        this.ids = ids;
        this.topicIds = topicIds;
    }

    /** Whether these are the calls of that client. */
    public boolean belongsTo(ClientCore client) {
        return core.equals(client);
    }

    /** Returns calls whose reads also see the acknowledged records of this open transaction. */
    public ClusterKeys readingAs(ProducerIdentity transaction) {
        return new ClusterKeys(core, calls.readingAs(transaction), ids, topicIds);
    }

    /** Asks for the version of a key below an offset. See {@link KeyCalls#version}. */
    public CompletableFuture<KeyVersion> version(String topic, byte[] key, long below, boolean mustBeNew) {
        KeyRoute route = KeyRoute.forRead(core, topic, key, null);
        return core.call(
                route, broker -> calls.version(broker, topic, route.log().topicId(), key, below, mustBeNew));
    }

    /** Returns the version that an append with this expectation has at an offset. */
    public KeyVersion versionFor(String topic, byte[] key, Expected expected, long below) {
        boolean mustBeNew = expected.lastOffset().isEmpty() && !expected.allowsTruncated();
        KeyVersion version = read(version(topic, key, below, mustBeNew), "the version of a key");
        topicIds.put(topic, version.topicId());
        return version;
    }

    /**
     * Returns, by offset, the version that must be below each stored record of a key for its transaction to commit.
     * Writes without a condition ignore the lock, so one may lie between two records that are not adjacent.
     */
    public static Map<Long, Expected> versionsBelow(List<RecordMetadata> stored, Expected first) {
        Map<Long, Expected> versions = new LinkedHashMap<>();
        long previous = -1;
        for (RecordMetadata record : stored) {
            long offset = offsetOf(record);
            if (previous < 0 || offset != previous + 1) {
                versions.put(offset, previous < 0 ? first : Expected.last(previous));
            }
            previous = offset;
        }
        return versions;
    }

    private static long offsetOf(RecordMetadata stored) {
        if (!stored.hasOffset()) {
            throw ThalwegException.of(
                    ErrorReason.TRANSACTION_ABORTED,
                    "the leader of " + stored.topicPartition() + " no longer knows the offset of a repeated batch");
        }
        return stored.offset();
    }

    @Override
    public Optional<ConsumerRecord<byte[], byte[]>> latest(String topic, byte[] key) {
        return latestOfFirst(topic, List.of(key)).getFirst();
    }

    /** The keys that the call of their group leaves unanswered are read singly, which also reports their failures. */
    @Override
    public List<Optional<ConsumerRecord<byte[], byte[]>>> latestAll(String topic, List<byte[]> keys) {
        List<List<Integer>> groups = groupByLeader(topic, keys);
        var answers = BackgroundCalls.readAll(
                groups,
                PARALLEL_GROUPS,
                group -> latestOfFirst(topic, group.stream().map(keys::get).toList()));
        List<Optional<ConsumerRecord<byte[], byte[]>>> found =
                new ArrayList<>(Collections.nCopies(keys.size(), Optional.empty()));
        List<Integer> rest = new ArrayList<>();
        for (int i = 0; i < groups.size(); i++) {
            var indexes = groups.get(i).iterator();
            answers.get(i).forEach(answer -> found.set(indexes.next(), answer));
            indexes.forEachRemaining(rest::add);
        }
        var singles =
                RawKeys.super.latestAll(topic, rest.stream().map(keys::get).toList());
        for (int i = 0; i < rest.size(); i++) {
            found.set(rest.get(i), singles.get(i));
        }
        return found;
    }

    /** Returns the indexes of the keys of each call. Brokers forward, so missing or stale metadata only costs time. */
    private List<List<Integer>> groupByLeader(String topic, List<byte[]> keys) {
        TopicRoute known = core.watch().view().topic(topic);
        List<List<Integer>> groups = new ArrayList<>();
        Map<Integer, List<Integer>> open = new HashMap<>();
        Map<Integer, Integer> bytes = new HashMap<>();
        for (int i = 0; i < keys.size(); i++) {
            byte[] key = keys.get(i);
            int leader = known == null ? 0 : leaderOf(known, key);
            List<Integer> group = open.get(leader);
            int total = bytes.merge(leader, key.length, Integer::sum);
            if (group == null || group.size() == MAX_GROUP_KEYS || total > MAX_GROUP_BYTES) {
                group = new ArrayList<>();
                groups.add(group);
                open.put(leader, group);
                bytes.put(leader, key.length);
            }
            group.add(i);
        }
        return groups;
    }

    private static int leaderOf(TopicRoute topic, byte[] key) {
        var partitions = topic.partitions();
        int index = Partitioner.murmur2().partition(topic.name(), key, partitions.size());
        return partitions.get(index).leader();
    }

    /** Makes one call, and returns the results of the first keys: at least one. */
    private List<Optional<ConsumerRecord<byte[], byte[]>>> latestOfFirst(String topic, List<byte[]> keys) {
        KeyRoute route = KeyRoute.forRead(core, topic, keys.getFirst(), null);
        var found = read(
                core.call(
                        route, broker -> calls.latest(broker, topic, route.log().topicId(), keys)),
                "the record of a key");
        topicIds.put(topic, route.log().topicId());
        return found;
    }

    @Override
    public KeyPage history(String topic, byte[] key, PageQuery query) {
        KeyRoute route = KeyRoute.forRead(core, topic, key, query.topicId());
        // The wait counts toward the request timeout, so later attempts hardly wait.
        long longest = Math.max(1, Clocks.millisOf(core.settings().requestTimeout()) / 2);
        var waitMillis = new AtomicInteger((int) Math.min(query.waitMillis(), longest));
        KeyPage page = read(
                core.call(
                        route,
                        broker -> calls.history(
                                broker, topic, key, query.waiting(waitMillis.getAndUpdate(Integer::signum)))),
                "the history of a key");
        topicIds.put(topic, Objects.requireNonNull(page.topicId()));
        return page;
    }

    @Override
    public @Nullable UUID topicId(String topic) {
        return topicIds.get(topic);
    }

    @Override
    public RecordMetadata append(String topic, byte[] key, Expected expected, List<KeyEntry<byte[]>> entries) {
        try {
            return store(
                    topic,
                    key,
                    entries.size(),
                    (broker, stamp) -> calls.append(broker, topic, key, expected, entries, stamp));
        } catch (ThalwegException e) {
            // The leader reports a conflict only if it has not stored an earlier attempt. That attempt cannot be stored
            // later if the id is fenced, or if it expects an offset, which never becomes the key's version again.
            boolean staysFalse =
                    expected.lastOffset().isPresent() || e.details().containsKey("fenced");
            throw staysFalse && e.getCause() instanceof KeyConflictException conflict ? conflict : e;
        }
    }

    @Override
    public RecordMetadata erase(String topic, byte[] key) {
        return store(topic, key, 1, (broker, stamp) -> calls.erase(broker, topic, key, stamp));
    }

    @Override
    public ErasureStatus describeErasure(TopicPartition partition, long offset) {
        return read(core.onAny(broker -> calls.describeErasure(broker, partition, offset)), "the state of an erasure");
    }

    private RecordMetadata store(
            String topic,
            byte[] key,
            int records,
            BiFunction<BrokerAddress, KeyCalls.Stamp, CompletableFuture<RecordMetadata>> attempt) {
        long startNanos = core.clocks().nowNanos();
        AppendIds.Id idle = ids.take();
        if (idle != null) {
            try {
                return appendAs(idle, KeyRoute.forAppend(core, topic, key), startNanos, records, attempt);
            } catch (ThalwegException e) {
                // With this reason, no attempt was stored: the leader has expired the id.
                if (e.reason() != ErrorReason.OUT_OF_ORDER_SEQUENCE) {
                    throw e;
                }
            }
        }
        AppendIds.Id fresh =
                new AppendIds.Id(read(core.initProducer(), "a producer id").id());
        return appendAs(fresh, KeyRoute.forAppend(core, topic, key), startNanos, records, attempt);
    }

    private RecordMetadata appendAs(
            AppendIds.Id id,
            KeyRoute route,
            long startNanos,
            int records,
            BiFunction<BrokerAddress, KeyCalls.Stamp, CompletableFuture<RecordMetadata>> attempt) {
        try {
            RecordMetadata last = core.change(
                            route,
                            startNanos,
                            broker -> attempt.apply(broker, id.next(route.log(), !route.isInDoubt())))
                    .get();
            topicIds.put(last.topic(), route.log().topicId());
            id.stored(route.log(), records);
            ids.giveBack(id);
            return last;
        } catch (InterruptedException e) {
            throw Interrupts.whileWaitingFor("the result of a conditional append", true);
        } catch (ExecutionException e) {
            ThalwegException failure = ThalwegException.from(e);
            if (!failure.outcomeUnknown() && failure.reason() != ErrorReason.OUT_OF_ORDER_SEQUENCE) {
                ids.giveBack(id);
            }
            throw failure;
        }
    }

    /** Waits for a call that stores nothing, so the outcome of its failure is always known. */
    private static <T> T read(CompletableFuture<T> response, String awaited) {
        try {
            return response.get();
        } catch (InterruptedException e) {
            throw Interrupts.whileWaitingFor(awaited, false);
        } catch (ExecutionException e) {
            ThalwegException failure = ThalwegException.from(e);
            throw failure.outcomeUnknown()
                    ? ThalwegException.withoutEffect(
                            failure.reason(),
                            String.valueOf(failure.getMessage()),
                            failure.details(),
                            failure.getCause())
                    : failure;
        }
    }
}
