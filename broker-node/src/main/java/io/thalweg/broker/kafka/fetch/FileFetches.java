package io.thalweg.broker.kafka.fetch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.runtime.access.CommittedFiles;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.metadata.model.PartitionId;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The reads of one connection that leave the batches in their files. Thread-safe.
 *
 * <p>A Kafka client cannot report a wrong checksum. The Java consumer throws an exception and stops fetching the
 * partition. A range therefore counts as accepted only when the client fetches from its end. It becomes a {@linkplain
 * SuspectRanges suspect} if the client fetches another offset, disconnects, or is silent for one to two periods.
 *
 * <p>An attempt that fails has cost an index lookup and a read-ahead, so each further failure in a row skips one more
 * read. No attempt follows a response with unsuitable batches.
 */
final class FileFetches {
    static final long PERIOD_MILLIS = 2_000;
    static final int MAX_SKIPPED = 16;

    private final PartitionAccess partitions;
    private final SuspectRanges suspects;
    private final Executor later;

    /** Has only the partitions that were read in the last two periods. A sweep is scheduled unless it is empty. */
    @GuardedBy("this")
    private final Map<PartitionId, Progress> recent = new HashMap<>();

    private static final class Progress {
        private int toSkip;
        private int nextSkip;
        private boolean idle;
        private SuspectRanges.@Nullable Range unconfirmed;
    }

    /** @param later runs a task that does not block, after {@link #PERIOD_MILLIS} */
    FileFetches(PartitionAccess partitions, SuspectRanges suspects, Executor later) {
        this.partitions = partitions;
        this.suspects = suspects;
        this.later = later;
    }

    /** A request names the partition, or its session does. */
    synchronized void onRequested(PartitionId partition, long offset) {
        Progress progress = recent.get(partition);
        if (progress != null) {
            if (progress.unconfirmed != null && progress.unconfirmed.toOffset() == offset) {
                progress.unconfirmed = null;
            }
            suspect(progress);
        }
    }

    /** Returns batches that the caller must close, or null if they must be read into memory. */
    @Nullable
    KafkaFileBatches open(EarlyRead.Range wanted, boolean readsZstd) {
        PartitionId partition = wanted.partition();
        if (skips(partition)) {
            return null;
        }
        CommittedFiles files = suspects.isSuspect(partition)
                ? null
                : partitions.openFiles(
                        partition, wanted.offset(), OptionalLong.empty(), wanted.maxBytes(), wanted.mode());
        KafkaFileBatches batches = null;
        try {
            batches = files == null
                    ? null
                    : KafkaFileBatches.of(files.batches(), seedOf(partition), wanted.offset(), readsZstd);
        } finally {
            if (files != null && batches == null) {
                files.batches().close();
            }
        }
        onAttempt(partition, batches != null);
        return batches;
    }

    private static BatchSeed seedOf(PartitionId partition) {
        UUID topic = partition.topic().value();
        return new BatchSeed(topic.getMostSignificantBits(), topic.getLeastSignificantBits(), partition.index());
    }

    private synchronized boolean skips(PartitionId partition) {
        Progress progress = progress(partition);
        boolean skips = progress.toSkip > 0;
        progress.toSkip = Math.max(0, progress.toSkip - 1);
        return skips;
    }

    private synchronized void onAttempt(PartitionId partition, boolean succeeded) {
        Progress progress = progress(partition);
        progress.toSkip = succeeded ? 0 : progress.nextSkip;
        progress.nextSkip = succeeded ? 0 : Math.min(MAX_SKIPPED, progress.nextSkip + 1);
    }

    /** The batches from {@link #open} are part of a response. */
    synchronized void onSent(SuspectRanges.Range range) {
        Progress progress = progress(range.partition());
        suspect(progress);
        progress.unconfirmed = range;
    }

    /** A response has small or converted batches, and so probably will the next. */
    synchronized void onUnsuitable(PartitionId partition) {
        Progress progress = progress(partition);
        progress.toSkip = Math.max(1, progress.toSkip);
    }

    /** Whether the next {@link #open} makes an attempt, so that the batches should not be read ahead. */
    synchronized boolean attemptsNext(PartitionId partition) {
        Progress progress = recent.get(partition);
        return progress == null || progress.toSkip == 0;
    }

    /** The connection has ended. A range that is sent afterwards is left to the sweep. */
    synchronized void onClosed() {
        recent.values().forEach(this::suspect);
    }

    @GuardedBy("this")
    private Progress progress(PartitionId partition) {
        if (recent.isEmpty()) {
            SuspectRanges.run(later, this::sweep);
        }
        Progress progress = recent.computeIfAbsent(partition, absent -> new Progress());
        progress.idle = false;
        return progress;
    }

    private synchronized void sweep() {
        for (Iterator<Progress> all = recent.values().iterator(); all.hasNext(); ) {
            Progress progress = all.next();
            if (progress.idle) {
                suspect(progress);
                all.remove();
            }
            progress.idle = true;
        }
        if (!recent.isEmpty()) {
            SuspectRanges.run(later, this::sweep);
        }
    }

    private void suspect(Progress progress) {
        if (progress.unconfirmed != null) {
            suspects.add(progress.unconfirmed);
            progress.unconfirmed = null;
        }
    }
}
