package io.thalweg.client.internal.runtime.produce;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.ProducerSettings;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.internal.batching.BatchEncoder;
import io.thalweg.client.internal.batching.BatchSeed;
import io.thalweg.client.internal.batching.CompactedTopicRule;
import io.thalweg.client.internal.batching.ProducerStamp;
import io.thalweg.client.internal.batching.RawRecord;
import io.thalweg.client.internal.batching.SealedBatch;
import io.thalweg.client.internal.routing.TopicRoute;
import io.thalweg.client.internal.runtime.cluster.CallbackQueue;
import io.thalweg.codec.compression.Codec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A batch with the futures of its records. While it fills it is guarded by the lock of its queue; once taken from there
 * it belongs to the send loop. A frozen batch takes no more records, so any thread may compress it.
 */
final class ProducerBatch {
    private final BatchEncoder encoder;
    private final int limit;
    private final List<CompletableFuture<RecordMetadata>> futures = new ArrayList<>();
    private final CompletableFuture<Void> done;
    private final long createdNanos;
    private long[] createTimes = new long[16];
    private long[] sentNanos = new long[16];
    /** The partition that each record names, or {@link ProducerRecord#ANY_PARTITION}. */
    private int[] named = new int[16];

    /** The settings that came with each record; null unless one came with its own. */
    private @Nullable ProducerSettings<?, ?> @Nullable [] settings;

    private long reservedBytes;
    private long startedNanos;

    private @Nullable SealedBatch sealed;
    private ProducerStamp stamp = ProducerStamp.NONE;
    private long attempt = -1;
    private boolean maybeStored;
    private boolean hasKeyless;
    private boolean hasKeys;
    private boolean placedByKey;
    private boolean misplaced;
    private boolean full;
    private boolean frozen;
    private volatile boolean compressing;

    /** The codec of {@link #packed}, which this field publishes; null unless the batch was compressed ahead. */
    private volatile @Nullable Codec packedWith;

    private byte @Nullable [] packed;
    /** The number of {@link AwaitedFuture}s. */
    private int awaited;
    /** Records at the beginning whose futures have failed already. */
    private int expired;

    ProducerBatch(int limit, long createdNanos) {
        this(limit, 0, createdNanos);
    }

    /** @param expectedBytes the likely size before compression */
    ProducerBatch(int limit, int expectedBytes, long createdNanos) {
        this(limit, expectedBytes, createdNanos, new CompletableFuture<>());
    }

    private ProducerBatch(int limit, int expectedBytes, long createdNanos, CompletableFuture<Void> done) {
        this.limit = limit;
        this.done = done;
        this.encoder = new BatchEncoder(limit, expectedBytes);
        this.createdNanos = createdNanos;
        this.startedNanos = createdNanos;
    }

    boolean hasRoomFor(RawRecord record) {
        return !frozen && encoder.hasRoomFor(record);
    }

    /** Whether a record has not fit. A smaller one still may. */
    boolean isFull() {
        return full;
    }

    void markFull() {
        full = true;
    }

    /** The caller must {@link #compressAhead} next. */
    void freeze() {
        frozen = true;
        compressing = true;
    }

    boolean isCompressing() {
        return compressing;
    }

    /** Does the slow part of {@link #seal}. Needs no lock, and may overlap with any work of the send loop. */
    void compressAhead(Codec codec) {
        try {
            packed = encoder.compress(codec);
            packedWith = codec;
        } catch (RuntimeException | Error e) {
            // The send loop tries again, and reports a failure to the records of this batch.
        } finally {
            compressing = false;
        }
    }

    void append(TopicQueue.Waiting entry) {
        int index = encoder.count();
        if (index == createTimes.length) {
            createTimes = Arrays.copyOf(createTimes, index * 2);
            sentNanos = Arrays.copyOf(sentNanos, index * 2);
            named = Arrays.copyOf(named, index * 2);
        }
        RawRecord record = entry.record();
        createTimes[index] = record.createTime();
        sentNanos[index] = entry.createdNanos();
        named[index] = entry.partition();
        encoder.append(record);
        hasKeyless |= record.key() == null;
        hasKeys |= record.key() != null;
        placedByKey |= record.key() != null && entry.partition() == ProducerRecord.ANY_PARTITION;
        if (entry.settings() != null) {
            if (settings == null || settings.length < named.length) {
                settings = settings == null
                        ? new ProducerSettings<?, ?>[named.length]
                        : Arrays.copyOf(settings, named.length);
            }
            settings[index] = entry.settings();
        }
        futures.add(entry.future());
        awaited += entry.future() instanceof AwaitedFuture ? 1 : 0;
        reservedBytes += record.maxSize();
    }

    int count() {
        return encoder.count();
    }

    boolean hasKeys() {
        return hasKeys;
    }

    /** Whether the partition of a record depends on its key and on the partition count. */
    boolean isPlacedByKey() {
        return placedByKey;
    }

    /** The leader rejected the last attempt, because the topic has grown. */
    void markMisplaced() {
        misplaced = true;
    }

    boolean isMisplaced() {
        return misplaced;
    }

    /** The records that still wait for their outcome. */
    int unexpired() {
        return count() - expired;
    }

    /** When the application sent the oldest record. */
    long firstSentNanos() {
        return sentNanos[0];
    }

    /** Bytes before compression. */
    int size() {
        return encoder.size();
    }

    /** What the batch took from the memory budget. */
    long reservedBytes() {
        return reservedBytes;
    }

    long createdNanos() {
        return createdNanos;
    }

    /** From when on brokers are to blame for the time that it takes. */
    long startedNanos() {
        return startedNanos;
    }

    /** Until now it waited for others of this producer. */
    void waitedUntil(long nanos) {
        startedNanos = nanos;
    }

    /** How many records, from the first on, were sent at that time or before. */
    int sentUntil(long nanos) {
        int count = 0;
        while (count < encoder.count() && sentNanos[count] - nanos <= 0) {
            count++;
        }
        return count;
    }

    /** The records as they were before they went into the batch. */
    List<TopicQueue.Waiting> entries() {
        List<RawRecord> records = encoder.records();
        List<TopicQueue.Waiting> entries = new ArrayList<>(records.size());
        for (int i = 0; i < records.size(); i++) {
            ProducerSettings<?, ?> own = settings != null && i < settings.length ? settings[i] : null;
            entries.add(new TopicQueue.Waiting(records.get(i), named[i], futures.get(i), sentNanos[i], own));
        }
        return entries;
    }

    /**
     * The records from that one on as a batch of their own, which also says when this one is {@link #done}: complete
     * the records before first. This batch is of no more use and nothing keeps it, as in an outage the rest is split
     * again and again.
     */
    ProducerBatch from(int first) {
        List<TopicQueue.Waiting> entries = entries();
        ProducerBatch rest = new ProducerBatch(limit, 0, entries.get(first).createdNanos(), done);
        entries.subList(first, entries.size()).forEach(rest::append);
        return rest;
    }

    /** Whether the topic was altered after the batch began, so that the leader would reject all of it. */
    boolean isOutdated(TopicRoute topic) {
        return (hasKeyless && topic.compacted()) || (count() > 1 && size() > topic.maxBatchBytes());
    }

    /** Dissolves the batch. Returns the records that the topic accepts now, in batches that it accepts. */
    List<ProducerBatch> rebatch(TopicRoute topic, TopicQueue.Refusal rejected) {
        List<TopicQueue.Waiting> entries = entries();
        dissolve();
        List<ProducerBatch> batches = new ArrayList<>();
        for (TopicQueue.Waiting entry : entries) {
            if (topic.compacted() && !CompactedTopicRule.accepts(entry.record())) {
                rejected.refuse(entry, CompactedTopicRule.rejection(topic.name(), entry.record()));
                continue;
            }
            if (batches.isEmpty() || !batches.get(batches.size() - 1).hasRoomFor(entry.record())) {
                batches.add(new ProducerBatch(Math.min(limit, topic.maxBatchBytes()), entry.createdNanos()));
            }
            batches.get(batches.size() - 1).append(entry);
        }
        return batches;
    }

    /** Its records go other ways; {@link #done} still tells when all of them have their outcome. */
    void dissolve() {
        CompletableFuture<Void> end = done; // and not the batch with its bytes, which the futures would keep
        CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
                .whenComplete((nothing, failure) -> end.complete(null));
    }

    /** The futures of records that were sent at that time or before, and have not been asked for before. */
    List<CompletableFuture<RecordMetadata>> takeExpired(long nanos) {
        int until = Math.max(expired, sentUntil(nanos));
        List<CompletableFuture<RecordMetadata>> old = List.copyOf(futures.subList(expired, until));
        expired = until;
        return old;
    }

    /** Completes the bytes; again only if no earlier attempt may have been stored. */
    void seal(Codec codec, BatchSeed seed, ProducerStamp with) {
        stamp = with;
        if (packedWith == codec) {
            sealed = encoder.seal(codec, packed, seed, with);
            packedWith = null;
            packed = null;
        } else {
            sealed = encoder.seal(codec, seed, with);
        }
    }

    static Codec codecOf(Compression compression) {
        return switch (compression) {
            case NONE -> Codec.NONE;
            case GZIP -> Codec.GZIP;
            case SNAPPY -> Codec.SNAPPY;
            case LZ4 -> Codec.LZ4;
            case ZSTD -> Codec.ZSTD;
        };
    }

    SealedBatch sealed() {
        SealedBatch bytes = sealed;
        if (bytes == null) {
            throw new IllegalStateException("the batch is not sealed");
        }
        return bytes;
    }

    ProducerStamp stamp() {
        return stamp;
    }

    /** An answer to this attempt is awaited. */
    void sent(long correlationId) {
        attempt = correlationId;
        misplaced = false;
    }

    /** No answer is awaited any more. */
    void unsent(boolean outcomeUnknown) {
        attempt = -1;
        maybeStored |= outcomeUnknown;
    }

    boolean isSent() {
        return attempt >= 0;
    }

    long attempt() {
        return attempt;
    }

    /** Some attempt ended without saying whether the batch was stored. */
    boolean maybeStored() {
        return maybeStored;
    }

    /** Completes after the futures of all records, however they ended. */
    CompletableFuture<Void> done() {
        return done;
    }

    /** The broker has stored all records with this timestamp. */
    void reportTimestamp(long timeMillis) {
        Arrays.fill(createTimes, timeMillis);
    }

    void succeed(TopicPartition partition, long baseOffset, CallbackQueue callbacks) {
        complete(callbacks, (future, index) -> {
            long offset = baseOffset < 0 ? -1 : baseOffset + index;
            future.complete(new RecordMetadata(partition, offset, createTimes[index]));
        });
    }

    void fail(ThalwegException cause, FailureLog failures, CallbackQueue callbacks) {
        futures.subList(expired, futures.size()).forEach(future -> failures.add(future, cause));
        complete(callbacks, (future, _) -> future.completeExceptionally(cause));
    }

    private void complete(CallbackQueue callbacks, ObjIntConsumer<CompletableFuture<RecordMetadata>> outcome) {
        int count = futures.size();
        for (int index = 0; awaited > 0 && index < count; index++) {
            if (futures.get(index) instanceof AwaitedFuture future) {
                outcome.accept(future, index);
            }
        }
        if (awaited == count) {
            done.complete(null);
            return;
        }
        callbacks.run(count + 1, index -> {
            if (index < count) {
                outcome.accept(futures.get(index), index);
            } else {
                done.complete(null);
            }
        });
    }
}
