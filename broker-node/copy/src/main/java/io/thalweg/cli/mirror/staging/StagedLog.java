package io.thalweg.cli.mirror.staging;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.CopyFailures;
import io.thalweg.cli.copy.LogCut;
import io.thalweg.cli.copy.RetryNotes;
import io.thalweg.cli.copy.TargetLog;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.StoredBatch;
import io.thalweg.client.api.copy.StoredLogs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The batches of one log that wait in the target for their cut, in a hidden partition and at their source offsets.
 * Each record of the source below the end of that partition is in it or in the copy. Appends name the expected end, so
 * any number of mirrors can share it. For one thread at a time.
 */
public final class StagedLog {
    static final String PREFIX = "staged.";

    private static final int MAX_APPEND_BATCHES = 16_000;
    private static final int MAX_MISMATCHES = 60;
    private static final Duration COMMIT_WAIT = Duration.ofMillis(500);

    private final StoredLogs logs;
    private final HiddenTopics topics;
    private final TargetLog copy;
    private volatile @Nullable LogName name;
    private volatile long end;
    private long trimmed;
    private long lackedOffset = -1;

    public StagedLog(StoredLogs logs, HiddenTopics topics, TargetLog copy) {
        this.logs = logs;
        this.topics = topics;
        this.copy = copy;
    }

    static String topicOf(UUID copyId) {
        return PREFIX + copyId;
    }

    /** Returns the end of what any mirror has staged; 0 if there is nothing. */
    public long findEnd() {
        topics.find(topicOf(copy.name().topicId()), copy.name().partition().partition())
                .ifPresent(this::attach);
        return end;
    }

    private void attach(LogName log) {
        end = logs.ends(log).highWatermark();
        name = log;
    }

    /**
     * Stages consecutive batches of the source. All earlier records must be staged or in the copy.
     *
     * @param partitions of the topic
     * @return false if another mirror has staged these offsets after a cleaning of the source, with fewer records
     */
    public boolean write(List<StoredBatch> batches, int partitions) {
        if (name == null) {
            attach(topics.open(
                    topicOf(copy.name().topicId()), copy.name().partition().partition(), partitions));
        }
        LogName log = requireNonNull(name);
        long to = batches.get(batches.size() - 1).nextOffset();
        long othersEnd = end;
        int mismatches = 0;
        while (end < to) {
            List<StoredBatch> missing = batches.stream()
                    .filter(batch -> !batch.control() && batch.offset() >= end)
                    .limit(MAX_APPEND_BATCHES)
                    .toList();
            long expected = end;
            try {
                end = logs.append(
                                log,
                                expected,
                                copy.sourceTopicId(),
                                missing,
                                missing.size() < MAX_APPEND_BATCHES ? to : 0)
                        .logEnd();
            } catch (ThalwegException e) {
                if (e.reason() != ErrorReason.LOG_END_MISMATCH) {
                    throw e;
                }
                logs.awaitCommit(log, expected, COMMIT_WAIT);
                attach(log);
                othersEnd = end;
                if (end < expected) {
                    throw lost();
                }
                if (end == expected && ++mismatches == MAX_MISMATCHES) {
                    throw RetryNotes.Side.TARGET.failure(
                            ErrorReason.TIMED_OUT, log + " of the target has not committed its records");
                }
            }
        }
        return othersEnd <= batches.get(0).offset() || agrees(batches, Math.min(to, othersEnd));
    }

    /** Compares batches with what another attempt has staged, because a recovery of the source may lie in between. */
    private boolean agrees(List<StoredBatch> batches, long to) {
        record Outline(long offset, long records, long appendTime) {}
        NavigableMap<Long, Outline> byEnd = new TreeMap<>();
        for (long at = batches.get(0).offset(); at < to; ) {
            for (StoredBatch batch : read(at, to, 0)) {
                if (!batch.control()) {
                    byEnd.put(batch.nextOffset(), new Outline(batch.offset(), batch.records(), batch.appendTime()));
                }
                at = batch.nextOffset();
            }
        }
        copy.catchUp();
        for (StoredBatch batch : batches) {
            boolean isGap = batch.control() && batch.sourceOffset() >= 0;
            if (isGap
                    || batch.offset() >= to
                    || batch.offset() < copy.checkpoint().recordsEnd()) {
                continue;
            }
            Map.Entry<Long, Outline> staged = byEnd.higherEntry(batch.offset());
            long records = 0;
            if (staged != null && staged.getValue().offset() < batch.nextOffset()) {
                records = staged.getValue().records();
                if (batch.control() || staged.getValue().appendTime() != batch.appendTime()) {
                    throw CopyFailures.otherHistory(copy.name());
                }
            }
            if (!batch.control() && records < batch.records()) {
                // If a cleaning is the cause, the next read of the source lacks these records too.
                if (lackedOffset == batch.offset()) {
                    throw CopyFailures.otherHistory(copy.name());
                }
                lackedOffset = batch.offset();
                return false;
            }
        }
        return true;
    }

    /** Returns the first records of a range that is not empty. A final gap stands for the offsets after them. */
    public List<StoredBatch> read(long from, long to, int maxBytes) {
        LogName log = name;
        if (log == null) {
            throw lost();
        }
        List<StoredBatch> batches;
        try {
            batches = logs.read(log, from, -1, maxBytes);
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.OFFSET_OUT_OF_RANGE) {
                throw e;
            }
            batches = List.of();
        }
        if (batches.isEmpty()) {
            return List.of(LogCut.gap(from, publishedEnd(log, from, to)));
        }
        List<StoredBatch> records = new ArrayList<>();
        long reached = from;
        for (StoredBatch batch : batches) {
            if (!batch.control() && batch.offset() < to) {
                records.add(batch);
                reached = batch.nextOffset();
            }
        }
        long passed = Math.min(to, batches.get(batches.size() - 1).nextOffset());
        if (reached < passed) {
            records.add(LogCut.gap(reached, passed));
        }
        return records;
    }

    /** Explains a read without batches. Only what another mirror has published may be missing. */
    private long publishedEnd(LogName log, long from, long to) {
        ListedOffset ends = logs.ends(log);
        copy.catchUp();
        if (ends.highWatermark() < to || copy.checkpoint().targetEnd() < ends.logStart()) {
            throw lost();
        }
        if (ends.logStart() <= from) {
            throw RetryNotes.Side.TARGET.failure(ErrorReason.TIMED_OUT, log + " of the target is changing its leader");
        }
        return Math.min(to, ends.logStart());
    }

    /** Writes batches that {@link #read} has returned into the copy. */
    public void publish(List<StoredBatch> batches) {
        copy.writeStaged(batches, requireNonNull(name).topicId());
    }

    /** Deletes what these logs have published. One thread may call this while others use the logs. */
    public static void trim(Collection<StagedLog> all, HiddenTopics topics) {
        Map<LogName, Long> starts = new LinkedHashMap<>();
        for (StagedLog log : all) {
            LogName name = log.name;
            long start = Math.min(log.end, log.copy.checkpoint().done());
            if (name != null && start > log.trimmed) {
                starts.put(name, start);
            }
        }
        topics.trim(starts);
        all.forEach(log -> log.trimmed = starts.getOrDefault(log.name, log.trimmed));
    }

    private CommandFailure lost() {
        return new CommandFailure(
                ExitCode.FAILED,
                "HISTORY_CHANGED",
                "the target has lost staged records of " + copy.name() + ", through a recovery or a deletion",
                "start the mirror again; if the source is lost, run `thalweg cluster promote --force`");
    }
}
