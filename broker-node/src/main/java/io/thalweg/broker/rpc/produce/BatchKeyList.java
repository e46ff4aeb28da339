package io.thalweg.broker.rpc.produce;

import io.thalweg.broker.record.MalformedBatchException;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.record.RecordWalk;
import io.thalweg.broker.runtime.access.CommittedBatches;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.runtime.access.ReadMode;
import io.thalweg.broker.runtime.access.Refusal;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** Reads the keys of batches. It decompresses them if necessary, and stops at a malformed record. */
final class BatchKeyList {
    private static final int MAX_KEYS = 100_000;
    private static final int SAMPLE_RECORDS = 256;
    private static final int SAMPLE_BYTES = 1 << 20;
    private static final int LOAD_ATTEMPTS = 3;
    private static final long LOAD_MILLIS = 300;

    private BatchKeyList() {}

    static boolean hasKey(RecordBatch batch) {
        try (RecordWalk walk = RecordWalk.of(batch)) {
            while (walk.next()) {
                if (walk.hasKey()) {
                    return true;
                }
            }
            return false;
        } catch (MalformedBatchException e) {
            return false;
        }
    }

    /** Omits empty keys, which librdkafka places at random. */
    static List<byte[]> of(RecordBatch batch) {
        List<byte[]> keys = new ArrayList<>();
        try (RecordWalk walk = RecordWalk.of(batch)) {
            while (keys.size() < MAX_KEYS && walk.next()) {
                ByteBuffer key = walk.key();
                if (key != null && key.hasRemaining()) {
                    byte[] bytes = new byte[key.remaining()];
                    key.get(key.position(), bytes);
                    keys.add(bytes);
                }
            }
            return keys;
        } catch (MalformedBatchException e) {
            return keys;
        }
    }

    /** Different keys from the end of a log; none if it cannot be read soon. Blocks. */
    static Collection<byte[]> latest(PartitionAccess partitions, PartitionPositions log) {
        Set<byte[]> keys = new TreeSet<>(Arrays::compare);
        long from = Math.max(log.logStart(), log.recordsEnd() - SAMPLE_RECORDS);
        for (int attempt = 0; attempt < LOAD_ATTEMPTS; attempt++) {
            Outcome<CommittedBatches> read = partitions.read(
                    log.partition(),
                    from,
                    OptionalLong.empty(),
                    SAMPLE_BYTES,
                    ByteBuffer::allocate,
                    ReadMode.UNABORTED);
            if (read instanceof Outcome.Found<CommittedBatches>(var data)) {
                data.batches().forEach(batches -> addKeys(batches, keys));
                break;
            } else if (read instanceof Outcome.Refused<CommittedBatches>(Refusal.Loading loading)) {
                loading.progress()
                        .toCompletableFuture()
                        .handle((_, _) -> true)
                        .completeOnTimeout(false, LOAD_MILLIS, TimeUnit.MILLISECONDS)
                        .join();
            }
        }
        return keys;
    }

    private static void addKeys(ByteBuffer batches, Set<byte[]> keys) {
        for (RecordBatch batch : RecordBatches.of(batches)) {
            if (!batch.isControl() && keys.size() < SAMPLE_RECORDS) {
                keys.addAll(of(batch));
            }
        }
    }
}
