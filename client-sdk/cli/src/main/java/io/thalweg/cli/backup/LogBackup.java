package io.thalweg.cli.backup;

import io.thalweg.cli.copy.SourceCluster;
import io.thalweg.cli.copy.TransferSizes;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.StoredBatch;
import io.thalweg.client.api.copy.StoredLogs;
import io.thalweg.objectstore.ObjectStore;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Stores what one log has beyond an earlier backup of it. Runs once. */
final class LogBackup {

    static final int SEGMENT_BYTES = 8 << 20;

    /** So many small segments at the end are written again as one: else each backup would make the manifest longer. */
    static final int MOST_SMALL_SEGMENTS = 16;

    private static final int MOST_RESTARTS = 100;

    private final StoredLogs source;
    private final LogName name;
    private final ObjectStore store;
    private final String backup;
    private final LongConsumer stored;
    private final Consumer<String> notes;
    private final List<Manifest.Segment> segments = new ArrayList<>();
    private final List<StoredBatch> open = new ArrayList<>();
    private final TransferSizes.OfLog reads;
    private int openBytes;
    private long tierEnd;
    private long tieredFrom;
    private long start;
    private long next;
    private long lastEpoch = -1;
    private boolean compacted;
    private boolean hasJobs;

    /** @param stored hears the size of each new segment */
    LogBackup(
            StoredLogs source,
            LogName name,
            ObjectStore store,
            String backup,
            LongConsumer stored,
            Consumer<String> notes,
            TransferSizes sizes) {
        this.reads = sizes.forLog();
        this.source = source;
        this.name = name;
        this.store = store;
        this.backup = backup;
        this.stored = stored;
        this.notes = notes;
    }

    /** Omits the records below an offset, which a catalog in the store already covers. */
    LogBackup above(long offset) {
        tierEnd = offset;
        return this;
    }

    /** Whether a scheduled queue reads the log, so that retention can remove records above the log start. */
    LogBackup withJobs(boolean value) {
        hasJobs = value;
        return this;
    }

    Manifest.Log run(Manifest.@Nullable Log earlier, Backups.Inventory inventory) {
        ListedOffset ends = SourceCluster.acknowledged(source, name, notes);
        startAt(ends.logStart());
        if (earlier != null && continues(earlier, ends)) {
            takeOver(earlier, inventory, earlier.end() < ends.offset());
        }
        readTo(ends);
        for (int rounds = 1; compacted; rounds++) {
            SourceCluster.requireAheadOfCompaction(name, rounds);
            compacted = false;
            readTo(SourceCluster.acknowledged(source, name, notes));
        }
        closeSegment();
        return log();
    }

    private void readTo(ListedOffset wanted) {
        ListedOffset ends = wanted;
        int restarts = 0;
        while (next < ends.offset()) {
            if (isInRange(() -> reads.run(this::addNext))) {
                continue;
            }
            if (restarts++ < MOST_RESTARTS) {
                // Retention has passed the reader, or a recovery has cut the log.
                ends = SourceCluster.acknowledged(source, name, notes);
                startAt(ends.logStart());
            } else {
                throw new CommandFailure(
                        ExitCode.FAILED,
                        "RECORDS_EXPIRED",
                        name + " deletes its records faster than the backup reads them",
                        "increase its retention, or skip the topic with --exclude");
            }
        }
    }

    private void startAt(long offset) {
        segments.clear();
        open.clear();
        openBytes = 0;
        tieredFrom = offset;
        start = Math.max(offset, tierEnd);
        next = start;
        lastEpoch = -1;
    }

    /** After a recovery the same offsets may hold other records. */
    private boolean continues(Manifest.Log earlier, ListedOffset ends) {
        return earlier.end() > start
                && (earlier.start() <= start || !earlier.needsTier())
                && earlier.end() <= ends.offset()
                && isInRange(() -> SourceCluster.readSameHistory(source, name, earlier.end(), earlier.lastEpoch(), 1));
    }

    private void takeOver(Manifest.Log earlier, Backups.Inventory inventory, boolean grown) {
        // A new leader may start a little lower than the old one did.
        if (earlier.start() > start) {
            start = earlier.start();
            tieredFrom = start;
        }
        earlier.segments().stream()
                .filter(segment -> segment.to() > start)
                .takeWhile(segment -> inventory.has(earlier, segment))
                .forEach(segments::add);
        if (hasJobs && hasExpiredRecords()) {
            segments.clear();
        }
        int large = segments.size();
        while (large > 0 && segments.get(large - 1).bytes() < SEGMENT_BYTES / MOST_SMALL_SEGMENTS) {
            large--;
        }
        if (grown && segments.size() - large >= MOST_SMALL_SEGMENTS) {
            segments.subList(large, segments.size()).clear();
        }
        next = segments.isEmpty() ? start : segments.get(segments.size() - 1).to();
        lastEpoch = next == earlier.end() ? earlier.lastEpoch() : -1;
    }

    /** Samples the last offset of segments 1, 2, 4 and so on, because the first ones may hold only jobs. */
    private boolean hasExpiredRecords() {
        try {
            for (int number = 1; number <= segments.size(); number *= 2) {
                long last = segments.get(number - 1).to() - 1;
                List<StoredBatch> found = source.read(name, last, -1, 1);
                if (!found.isEmpty() && found.get(0).offset() > last) {
                    return true;
                }
            }
            return false;
        } catch (ThalwegException unreadable) {
            // The earlier backup may have the only intact copy.
            return false;
        }
    }

    private List<StoredBatch> addNext(int maxBytes) {
        List<StoredBatch> batches = SourceCluster.readSameHistory(source, name, next, lastEpoch, maxBytes);
        batches.forEach(this::add);
        return batches;
    }

    /** Runs a read, and returns false if the log has no such position. */
    private static boolean isInRange(Runnable read) {
        try {
            read.run();
            return true;
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.OFFSET_OUT_OF_RANGE) {
                throw e;
            }
            return false;
        }
    }

    private void add(StoredBatch batch) {
        // Compaction leaves holes, and a trim may leave the log start inside a batch.
        boolean repeats = batch.offset() < next && next != start && !batch.control();
        if (repeats || batch.nextOffset() <= next) {
            throw ThalwegException.of(
                    ErrorReason.CORRUPT_BATCH, name + " returned a batch at " + batch.offset() + " for offset " + next);
        }
        if (openBytes + batch.length() > SEGMENT_BYTES) {
            closeSegment();
        }
        compacted |= batch.isCompactedFrom(next);
        open.add(batch);
        openBytes += batch.length();
        next = batch.nextOffset();
        lastEpoch = batch.leaderEpoch();
    }

    private void closeSegment() {
        if (open.isEmpty()) {
            return;
        }
        byte[] content = new byte[openBytes];
        ByteBuffer into = ByteBuffer.wrap(content);
        open.forEach(batch -> into.put(batch.bytes()));
        long from =
                segments.isEmpty() ? start : segments.get(segments.size() - 1).to();
        var segment = new Manifest.Segment(backup, from, next, openBytes, ManifestJson.sha256(content));
        open.clear();
        openBytes = 0;
        store.put(log().key(segment), content);
        segments.add(segment);
        stored.accept(content.length);
    }

    private Manifest.Log log() {
        return new Manifest.Log(name, tieredFrom, start, next, lastEpoch, segments);
    }
}
