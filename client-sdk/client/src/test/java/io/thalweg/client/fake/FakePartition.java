package io.thalweg.client.fake;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.internal.batching.BatchSeed;
import io.thalweg.client.internal.batching.FetchedBatch;
import io.thalweg.client.internal.batching.RecordCursor;
import io.thalweg.proto.v1.ErrorReason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The log of one partition with its duplicate detection; what every honest broker would keep, on plain lists. Guarded
 * by itself.
 */
public final class FakePartition {
    /** As many as a broker remembers of a producer. */
    private static final int REMEMBERED_BATCHES = 16;

    private static final int KAFKA_RECORDS_BIT = 0x100;

    static final int TRANSACTIONAL_BIT = 0x10;

    private final TopicPartition partition;
    private final UUID topicId;
    private final BatchSeed seed;
    private final List<byte[]> batches = new ArrayList<>();
    private final Map<String, ProducerState> producers = new HashMap<>();
    private final List<Runnable> watchers = new ArrayList<>();
    private long logEnd;
    private long logStart;
    private long trimmedTo;
    private long expiredEnd;
    private int leader;
    private boolean damagedFile;
    private int kafkaCodec;
    private int fencedCount;
    private long leaderEpoch = 1;

    private static final class ProducerState {
        private long nextSequence;
        private final Map<Long, Long> offsets = new LinkedHashMap<>();
    }

    FakePartition(TopicPartition partition, UUID topicId, int leader) {
        this.partition = partition;
        this.seed = new BatchSeed(topicId, partition.partition());
        this.topicId = topicId;
        this.leader = leader;
    }

    public synchronized int leader() {
        return leader;
    }

    synchronized long leaderEpoch() {
        return leaderEpoch;
    }

    void lead(int broker) {
        synchronized (this) {
            leader = broker;
            leaderEpoch++;
        }
        tellWatchers();
    }

    /** Not under the lock: a stream that is told has a lock of its own, and asks for this one while it holds that. */
    private void tellWatchers() {
        List<Runnable> told;
        synchronized (this) {
            told = List.copyOf(watchers);
        }
        told.forEach(Runnable::run);
    }

    public synchronized long logEnd() {
        return logEnd;
    }

    synchronized long logStart() {
        return logStart;
    }

    /** Retention: everything below is gone. */
    public synchronized void trimTo(long offset) {
        logStart = offset;
        trimmedTo = offset;
    }

    /** Retention deletes the records below the offset. */
    public synchronized void retainFrom(long offset) {
        logStart = offset;
    }

    synchronized long expiredEnd() {
        return expiredEnd;
    }

    /** Retention behind a job that holds the log start. The records stay, as if all were jobs. */
    public synchronized void expireTo(long offset) {
        expiredEnd = offset;
    }

    /** The leader forgets its producers, as after they expired. */
    public synchronized void forgetProducers() {
        producers.clear();
    }

    synchronized void onChange(Runnable watcher) {
        watchers.add(watcher);
    }

    synchronized void removeWatcher(Runnable watcher) {
        watchers.remove(watcher);
    }

    /** Appends and returns the base offset. */
    long append(byte[] batch) throws Refused {
        return append(batch, 0);
    }

    /** As {@link #append(byte[])}, for a batch whose keys were placed by this partition count. */
    long append(byte[] batch, int partitionCount) throws Refused {
        long base = store(batch, partitionCount);
        tellWatchers();
        return base;
    }

    /** Verifies a transactional batch, and stores it as the plain batch that a reader gets. */
    long appendTransactional(byte[] batch, int partitionCount) throws Refused {
        ByteBuffer header = ByteBuffer.wrap(batch);
        if (header.getInt(32) != checksum(batch)) {
            throw new Refused(ErrorReason.ERROR_REASON_CORRUPT_BATCH, "wrong checksum");
        }
        header.put(2, (byte) (batch[2] & ~TRANSACTIONAL_BIT)).putLong(80, 0);
        header.putInt(32, checksum(batch));
        return append(batch, partitionCount);
    }

    private int checksum(byte[] batch) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(20)
                .putLong(topicId.getMostSignificantBits())
                .putLong(topicId.getLeastSignificantBits())
                .putInt(partition.partition())
                .flip());
        crc.update(batch, 0, 8);
        crc.update(batch, 36, batch.length - 36);
        return (int) crc.getValue();
    }

    TopicPartition name() {
        return partition;
    }

    List<String> valuesOf(byte[] batch) {
        List<String> values = new ArrayList<>();
        RecordCursor records =
                FetchedBatch.at(batch, 0, batch.length, partition).records(seed, partition);
        try {
            while (records.next()) {
                values.add(new String(
                        Objects.requireNonNullElse(records.valueBytes(), new byte[0]), StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return values;
    }

    /** Returns the codec id of the last batch. */
    public synchronized int lastCodec() {
        return batches.get(batches.size() - 1)[2] & 0x07;
    }

    private synchronized long store(byte[] batch, int partitionCount) throws Refused {
        boolean stale = partitionCount > 0 && partitionCount < fencedCount;
        FetchedBatch read = FetchedBatch.at(batch, 0, batch.length, partition);
        try {
            read.records(seed, partition);
        } catch (RuntimeException e) {
            throw new Refused(ErrorReason.ERROR_REASON_CORRUPT_BATCH, String.valueOf(e.getMessage()));
        }
        if (read.producerId() >= 0) {
            Long known = check(read, ByteBuffer.wrap(batch).getInt(68), stale);
            if (known != null) {
                return known;
            }
        }
        rejectIf(stale);
        ByteBuffer header = ByteBuffer.wrap(batch);
        header.putLong(8, logEnd).putLong(16, leaderEpoch).putLong(24, 1_700_000_000_000L + logEnd);
        long base = logEnd;
        batches.add(batch);
        logEnd = read.nextOffset();
        return base;
    }

    private @Nullable Long check(FetchedBatch batch, int epoch, boolean stale) throws Refused {
        ProducerState state = producers.computeIfAbsent(batch.producerId() + "/" + epoch, id -> new ProducerState());
        Long known = state.offsets.get(batch.baseSequence());
        if (known != null) {
            return known;
        }
        if (batch.baseSequence() != state.nextSequence) {
            throw new Refused(
                    ErrorReason.ERROR_REASON_OUT_OF_ORDER_SEQUENCE,
                    "expected " + state.nextSequence + ", got " + batch.baseSequence());
        }
        rejectIf(stale);
        state.nextSequence += batch.recordCount();
        state.offsets.put(batch.baseSequence(), logEnd);
        if (state.offsets.size() > REMEMBERED_BATCHES) {
            state.offsets.remove(state.offsets.keySet().iterator().next());
        }
        return null;
    }

    private static void rejectIf(boolean stale) throws Refused {
        if (stale) {
            throw new Refused(ErrorReason.ERROR_REASON_PARTITIONS_CHANGED, "the topic has grown");
        }
    }

    /** Rejects new batches whose keys were placed by a lower partition count. */
    public synchronized void fence(int partitionCount) {
        fencedCount = partitionCount;
    }

    public synchronized List<String> values() {
        return batches.stream().flatMap(batch -> valuesOf(batch).stream()).toList();
    }

    /** From here on, only a read that the broker verifies gets intact batches. */
    public synchronized void damageFile() {
        damagedFile = true;
    }

    synchronized boolean hasDamagedFile() {
        return damagedFile;
    }

    /** From here on, a read with {@code as_stored} ends with a batch that claims Kafka records in this codec. */
    public synchronized void claimKafkaRecords(int codecId) {
        kafkaCodec = codecId;
    }

    /** Applies {@link #claimKafkaRecords} to the result of a read. Only the header changes. */
    synchronized void markAsStored(byte[] data) {
        if (kafkaCodec == 0) {
            return;
        }
        int last = 0;
        for (int at = 0;
                at < data.length;
                at += FetchedBatch.at(data, at, data.length, partition).length()) {
            last = at;
        }
        byte[] batch = Arrays.copyOfRange(data, last, data.length);
        ByteBuffer header = ByteBuffer.wrap(batch).putShort(1, (short) (KAFKA_RECORDS_BIT | kafkaCodec));
        header.putInt(32, checksum(batch));
        System.arraycopy(batch, 0, data, last, batch.length);
    }

    /** Damages a byte of the last batch's records. */
    public synchronized void damageLastBatch() {
        byte[] last = batches.get(batches.size() - 1);
        last[last.length - 1] ^= 1;
    }

    /** Whole batches from that offset on, at most {@code maxBytes}, at least one; empty at the end. */
    synchronized byte[] read(long offset, long maxBytes) throws Refused {
        if (offset < logStart || offset > logEnd) {
            throw new Refused(
                    ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE,
                    offset + " is not in the log",
                    Map.of("logStart", Long.toString(logStart), "trimmedTo", Long.toString(trimmedTo)));
        }
        List<byte[]> chosen = new ArrayList<>();
        int total = 0;
        for (byte[] batch : batches) {
            long next = FetchedBatch.at(batch, 0, batch.length, partition).nextOffset();
            if (next > offset) {
                if (!chosen.isEmpty() && total + batch.length > maxBytes) {
                    break;
                }
                chosen.add(batch);
                total += batch.length;
            }
        }
        ByteBuffer all = ByteBuffer.allocate(total);
        chosen.forEach(all::put);
        return all.array();
    }

    synchronized long nextOffsetOf(byte[] data) {
        int at = 0;
        long next = -1;
        while (at < data.length) {
            FetchedBatch batch = FetchedBatch.at(data, at, data.length, partition);
            next = batch.nextOffset();
            at += batch.length();
        }
        return next;
    }

    public synchronized int batchCount() {
        return batches.size();
    }
}
