package io.thalweg.cli.mirror.staging;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchRecords;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.cli.copy.RetryNotes;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.StoredBatch;
import io.thalweg.client.api.copy.StoredLogs;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * One value in the target, with compare-and-set: the last complete {@link StandbyState} in a hidden log. A value is a
 * run of records whose keys are their index and their count. Each append names the expected log end, so a run is
 * complete only if nobody has written since its author read the previous value. For one thread at a time.
 */
public final class CutRegister {
    static final String TOPIC = "cuts";

    private static final int PART_BYTES = 512 << 10;
    private static final int MAX_ATTEMPTS = 100;
    private static final Duration COMMIT_WAIT = Duration.ofMillis(300);

    /** A trim costs an entry in the target's metadata log. */
    private static final int MAX_OBSOLETE_PARTS = 60;

    private final StoredLogs logs;
    private final HiddenTopics topics;
    private final LongSupplier wallMillis;
    private @Nullable StandbyState value;
    private long logStart;
    private long valueStart;
    private long logEnd;

    public CutRegister(StoredLogs logs, HiddenTopics topics, LongSupplier wallMillis) {
        this.logs = logs;
        this.topics = topics;
        this.wallMillis = wallMillis;
    }

    /** Returns the value that was last read or written, which another process may have replaced. */
    public StandbyState known() {
        for (int attempt = 0; value == null; attempt++) {
            requireAttempt(attempt);
            topics.find(TOPIC, 0).ifPresentOrElse(this::load, () -> value = StandbyState.EMPTY);
        }
        return value;
    }

    /**
     * Replaces the current value atomically, and returns the result.
     *
     * @param change may be called again, also with its own result. If it returns an equal value, nothing is written
     */
    StandbyState update(UnaryOperator<StandbyState> change) {
        for (int attempt = 0; ; attempt++) {
            requireAttempt(attempt);
            StandbyState current = known();
            StandbyState next = change.apply(current);
            if (next.equals(current) || store(topics.open(TOPIC, 0, 1), next)) {
                return next;
            }
        }
    }

    /** Deletes earlier values, if there are many. */
    void trim() {
        if (valueStart - logStart >= MAX_OBSOLETE_PARTS) {
            topics.trim(Map.of(topics.open(TOPIC, 0, 1), valueStart));
            logStart = valueStart;
        }
    }

    private static void requireAttempt(int attempt) {
        if (attempt == MAX_ATTEMPTS) {
            throw RetryNotes.Side.TARGET.failure(
                    ErrorReason.TIMED_OUT, "the target's record of its last cut is busy or not committed");
        }
    }

    /** Leaves the value unknown if a trim or a change of leader interferes. */
    private void load(LogName log) {
        ListedOffset ends = logs.ends(log);
        var parts = new ByteArrayOutputStream();
        byte[] last = null;
        long at = Math.max(ends.logStart(), valueStart < ends.highWatermark() ? valueStart : 0);
        while (at < ends.highWatermark()) {
            List<StoredBatch> batches = read(log, at);
            if (batches.isEmpty()) {
                return;
            }
            for (StoredBatch batch : batches) {
                at = batch.nextOffset();
                if (batch.control()) {
                    continue;
                }
                PlainRecord part =
                        BatchRecords.decode(RecordBatch.wrap(batch.bytes())).get(0);
                ByteBuffer key = requireNonNull(part.key()).duplicate();
                int index = key.getInt();
                if (index == 0) {
                    parts.reset();
                }
                ByteBuffer content = requireNonNull(part.value()).duplicate();
                parts.writeBytes(
                        ByteBuffer.allocate(content.remaining()).put(content).array());
                if (index == key.getInt() - 1) {
                    last = parts.toByteArray();
                    valueStart = batch.offset() - index;
                }
            }
        }
        logStart = ends.logStart();
        logEnd = at;
        value = last == null ? StandbyState.EMPTY : StandbyState.decode(last);
    }

    private List<StoredBatch> read(LogName log, long offset) {
        try {
            return logs.read(log, offset, -1);
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.OFFSET_OUT_OF_RANGE) {
                throw e;
            }
            return List.of();
        }
    }

    private boolean store(LogName log, StandbyState next) {
        byte[] bytes = next.encode();
        int count = (bytes.length + PART_BYTES - 1) / PART_BYTES;
        value = null;
        try {
            for (int index = 0; index < count; index++) {
                byte[] key = ByteBuffer.allocate(2 * Integer.BYTES)
                        .putInt(index)
                        .putInt(count)
                        .array();
                byte[] part =
                        Arrays.copyOfRange(bytes, index * PART_BYTES, Math.min(bytes.length, (index + 1) * PART_BYTES));
                logEnd = logs.append(log, logEnd, log.topicId(), List.of(batch(log.topicId(), key, part)), 0)
                        .logEnd();
            }
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.LOG_END_MISMATCH) {
                throw e;
            }
            logs.awaitCommit(log, logEnd, COMMIT_WAIT);
            return false;
        }
        valueStart = logEnd - count;
        value = next;
        return true;
    }

    private StoredBatch batch(UUID topicId, byte[] key, byte[] part) {
        long now = wallMillis.getAsLong();
        var seed = new BatchSeed(topicId.getMostSignificantBits(), topicId.getLeastSignificantBits(), 0);
        RecordBatch batch = new BatchBuilder(seed).add(key, part, now).build();
        batch.stamp(logEnd, 0, now);
        return new StoredBatch(logEnd, logEnd + 1, 1, 0, now, false, -1, batch.bytes());
    }
}
