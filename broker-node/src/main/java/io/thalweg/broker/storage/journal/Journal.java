package io.thalweg.broker.storage.journal;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.thalweg.broker.storage.cache.FileRange;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The write side of the journal: frames in files of bounded size. One file is open for appends, and the others are
 * full. A full file is ingested as a table of the database, which then serves its batches; until then they are read
 * from the journal. Only one thread at a time may call {@link #append}; all other methods may be called concurrently
 * from any thread. After the first failed append or sync, both operations fail permanently, because the content of the
 * files is then unknown.
 *
 * <p>Interrupting a thread inside {@link #append} or {@link #sync} closes the file, and therefore counts as such a
 * failure.
 */
public final class Journal implements AutoCloseable {
    /** The next file is preallocated once 1/16 of the open one is full: an idle journal needs none. */
    private static final int SPARE_WANTED_AFTER = 16;

    /** The spare file is given up when the open one is more than 1/8 of a file ahead of it. */
    private static final int LEAD = 8;

    /**
     * Syncing a growing file writes about this much metadata of the file system. Preallocation writes every byte twice,
     * so it pays only for smaller syncs.
     */
    private static final int SMALL_SYNC_BYTES = 48 << 10;

    /** From {@link #read}: the database has the batch. */
    public static final int TAKEN = -1;

    private final Object lock = new Object();
    private final Object syncTurn = new Object();
    private final Path folder;
    private final long begun;
    private final long segmentBytes;
    private final SpareFile spare;
    private final DirectWrites direct;
    private final Runnable onWork;
    private final AtomicLong syncsOfOpenFile = new AtomicLong();

    /** The oldest first; the last one is open for appends. */
    @GuardedBy("lock")
    private final ArrayDeque<Segment> segments = new ArrayDeque<>();

    /** The newest segment whose file name is durable. */
    @GuardedBy("syncTurn")
    private Segment named;

    /** The segments whose batches are not in RocksDB yet, the oldest first. */
    private volatile List<Segment> untaken;

    /** The one that is open for appends, which only the appending thread changes. */
    private volatile Segment open;

    /** These four are the appending thread's. */
    private long nextPosition;

    private boolean appending;

    private boolean asked;

    private boolean rollRequested;

    private volatile long appended;
    private volatile long durable;
    private volatile boolean failed;
    private volatile boolean wantsSpare;

    private Journal(
            Path folder,
            long segmentBytes,
            SpareFile spare,
            DirectWrites direct,
            Runnable onWork,
            Segment first,
            long durable) {
        this.folder = folder;
        this.begun = durable + 1;
        this.nextPosition = first.batches().first();
        this.segmentBytes = segmentBytes;
        this.spare = spare;
        this.direct = direct;
        this.onWork = onWork;
        this.appended = durable;
        this.durable = durable;
        open = first;
        named = first;
        untaken = List.of(first);
        segments.add(first);
    }

    /**
     * Begins a journal, in a folder that exists and may hold an earlier one. Everything before is durable in the
     * database, and nothing of the earlier one can be taken for a part of this one, whenever a crash comes.
     *
     * @param next sequence of the first frame to come
     * @param position of the first batch to come
     * @param segmentBytes size at which a file is full
     * @param onWork called by the appending thread when a file is full ({@link #ingestFullFiles}) or a spare one is
     *     wanted ({@link #wantsSpare}); must not block
     * @throws DiskFullException if the file system is full
     */
    public static Journal begin(
            Path folder, long next, long position, long segmentBytes, DirectWrites direct, Runnable onWork)
            throws IOException {
        SpareFile spare = new SpareFile(folder, segmentBytes);
        spare.discard();
        List<SegmentFile> earlier = SegmentFile.in(folder);
        removeLater(folder, earlier, next);
        Segment first;
        try {
            first = Segment.replace(folder, next, position);
        } catch (IOException e) {
            throw DiskFullException.ifSo(e, folder, SegmentFile.HEADER_BYTES);
        }
        for (SegmentFile file : earlier) {
            if (file.first() < next) {
                Files.deleteIfExists(file.path());
            }
        }
        return new Journal(folder, segmentBytes, spare, direct, onWork, first, next - 1);
    }

    /** These would follow the new journal: they are gone for good before it begins, the last ones first. */
    private static void removeLater(Path folder, List<SegmentFile> earlier, long next) throws IOException {
        boolean removed = false;
        for (int i = earlier.size() - 1; i >= 0 && earlier.get(i).first() > next; i--) {
            Files.deleteIfExists(earlier.get(i).path());
            removed = true;
        }
        if (removed) {
            SegmentFile.syncDirectory(folder);
        }
    }

    /** Whether a folder holds files of a journal. */
    public static boolean isIn(Path folder) throws IOException {
        return !SegmentFile.in(folder).isEmpty();
    }

    /** Makes a journal durable as it is, while nobody writes to it. */
    public static void force(Path folder) throws IOException {
        List<SegmentFile> files = SegmentFile.in(folder);
        for (SegmentFile file : files) {
            file.force();
        }
        if (!files.isEmpty()) {
            SegmentFile.syncDirectory(folder);
        }
    }

    /**
     * Appends a write: it survives the end of the process when this returns, and more after a {@link #sync}.
     *
     * @return its sequence, one more than that of the write before
     * @throws DiskFullException if the file system is full
     */
    public long append(Frame frame) throws IOException {
        failIfFailed();
        if (appending) {
            throw new IOException("the journal ends with an incomplete frame");
        }
        if (frame.leavesOut(nextPosition)) {
            throw new IllegalArgumentException("the next batch has position " + nextPosition);
        }
        appending = true;
        long sequence = appended + 1;
        boolean begins = open.size() > SegmentFile.HEADER_BYTES && (rollRequested || isFull(frame) || betterIsReady());
        rollRequested = false;
        try {
            if (begins) {
                beginSegment(sequence);
            }
            open.append(frame, sequence, durable, direct);
        } catch (IOException e) {
            failed = true;
            throw DiskFullException.ifSo(e, folder, frame.bytes());
        }
        appended = sequence;
        nextPosition = open.batches().next();
        appending = false;
        if (begins) {
            onWork.run();
        }
        if (!asked && open.size() >= segmentBytes / SPARE_WANTED_AFTER) {
            asked = true;
            wantsSpare = syncsAreSmall();
            onWork.run();
        }
        return sequence;
    }

    /** Returns where the next frame begins in the open file, for {@link Frame#clear(long)}. */
    public long nextPlace() {
        return open.size();
    }

    /** Makes the next frame begin a new file, so that the open one can be ingested. For the appending thread. */
    public void rollBeforeNextFrame() {
        rollRequested = true;
    }

    /** Of the open file, with the sync that its last frame waits for. */
    private boolean syncsAreSmall() {
        return open.size() / (syncsOfOpenFile.get() + 1) < SMALL_SYNC_BYTES;
    }

    private boolean isFull(Frame frame) {
        return open.size() + frame.bytes() > segmentBytes;
    }

    /** Whether to leave a file that still grows for the preallocated one. */
    private boolean betterIsReady() {
        return !open.isMadeAhead() && spare.isReady();
    }

    private void beginSegment(long first) throws IOException {
        direct.closeFile();
        Segment next = Segment.create(folder, first, begun, nextPosition, spare);
        synchronized (lock) {
            segments.add(next);
            List<Segment> more = new ArrayList<>(untaken);
            more.add(next);
            untaken = more;
        }
        open = next;
        asked = false;
        syncsOfOpenFile.set(0);
    }

    /**
     * Reads a batch into a buffer, as much of it as that has room for; an interrupt waits until that is done.
     *
     * @return its length, or {@link #TAKEN}
     */
    public int read(long position, ByteBuffer target) throws IOException {
        boolean interrupted = false;
        int begin = target.position();
        try {
            for (Segment segment = find(position); segment != null; segment = find(position)) {
                try {
                    return segment.read(position, target);
                } catch (ClosedChannelException e) {
                    target.position(begin);
                    // The database has taken it, or a reader was interrupted, which closes the file for all: once more.
                    interrupted |= Thread.interrupted();
                }
            }
            return TAKEN;
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Returns where a batch lies, or null if the database has it. */
    public @Nullable FileRange rangeOf(long position) {
        Segment segment = find(position);
        return segment == null ? null : segment.rangeOf(position);
    }

    private @Nullable Segment find(long position) {
        for (Segment segment : untaken) {
            if (segment.batches().has(position)) {
                return segment;
            }
        }
        return null;
    }

    /** Takes a table into the database, durably, and leaves its file in place. */
    @FunctionalInterface
    public interface Ingester<E extends Exception> {
        /** The table has the batches from position {@code first} to {@code last}. */
        void take(Path table, long first, long last) throws E;
    }

    /**
     * Makes SST files of the full files and lets the database ingest them, in their order. A file and the directory
     * entry of the next one are synced first, so a replay does not mistake the SST index for lost frames. By one thread
     * at a time.
     */
    public <E extends Exception> void ingestFullFiles(Ingester<E> database) throws IOException, E {
        for (List<Segment> left = untaken; left.size() > 1; left = untaken) {
            Segment full = left.get(0);
            sync();
            if (!isFinished(full)) {
                // The first frame of the next file is being written; the writer says so when it is.
                return;
            }
            if (!full.batches().isEmpty()) {
                database.take(
                        full.endAsTable(),
                        full.batches().first(),
                        full.batches().next() - 1);
            }
            synchronized (lock) {
                untaken = List.copyOf(untaken.subList(1, untaken.size()));
            }
            full.taken();
        }
    }

    private boolean isFinished(Segment segment) throws IOException {
        synchronized (syncTurn) {
            failIfFailed();
            return segment.isFinished();
        }
    }

    /** Whether the next file should be preallocated now: {@link #makeSpare} should be called. */
    public boolean wantsSpare() {
        return wantsSpare;
    }

    /**
     * Preallocates up to one mebibyte of the next file. The journal works without it, but syncs are faster in a
     * preallocated file. One background thread calls this at intervals while {@link #wantsSpare} is true; without
     * pauses, writing the zeros would keep the disk busy. If the open file fills up faster than the next one is made,
     * the journal goes on without a spare file, because the disk has enough to write.
     *
     * @throws IOException if the disk refuses; the journal then goes on without a spare file
     */
    public void makeSpare() throws IOException {
        wantsSpare = false;
        boolean inTime = spare.madeBytes() + segmentBytes / LEAD >= open.size();
        if (inTime && spare.makeMore()) {
            wantsSpare = true;
        }
    }

    /**
     * Makes everything appended before the call durable. Appends go on; other syncs wait.
     *
     * @return the last sequence that is durable now
     */
    public long sync() throws IOException {
        long upTo = appended;
        synchronized (syncTurn) {
            failIfFailed();
            if (durable >= upTo) {
                return durable;
            }
            try {
                force();
            } catch (IOException e) {
                failed = true;
                throw e;
            }
            syncsOfOpenFile.incrementAndGet();
            durable = upTo;
            return upTo;
        }
    }

    @GuardedBy("syncTurn")
    private void force() throws IOException {
        List<Segment> unforced = new ArrayList<>();
        synchronized (lock) {
            for (Segment segment : segments) {
                if (!segment.isFinished()) {
                    unforced.add(segment);
                }
            }
        }
        Segment newest = unforced.get(unforced.size() - 1);
        for (Segment segment : unforced) {
            segment.force();
            if (segment != newest) {
                segment.finish();
            }
        }
        if (newest != named) {
            SegmentFile.syncDirectory(folder);
            named = newest;
        }
    }

    /**
     * Removes the full files whose batches and other rows the database holds durably. Later files are synced before
     * earlier ones are deleted.
     *
     * @param flushed sequence up to which the database holds all rows but batches
     */
    public void release(long flushed) throws IOException {
        if (!isReleasable(flushed)) {
            return;
        }
        sync();
        for (Segment segment : takeReleasable(flushed)) {
            segment.remove();
        }
    }

    /** Makes the removal of the released files durable, so that none of them returns after a power loss. */
    public void syncReleases() throws IOException {
        SegmentFile.syncDirectory(folder);
    }

    private boolean isReleasable(long flushed) {
        synchronized (lock) {
            return segments.size() > 1
                    && segments.getFirst().isTaken()
                    && segments.getFirst().last() <= flushed;
        }
    }

    private List<Segment> takeReleasable(long flushed) {
        List<Segment> taken = new ArrayList<>();
        synchronized (lock) {
            Iterator<Segment> oldest = segments.iterator();
            while (segments.size() > 1) {
                Segment segment = oldest.next();
                if (!segment.isTaken() || segment.last() > flushed) {
                    break;
                }
                oldest.remove();
                taken.add(segment);
            }
        }
        return taken;
    }

    /** Returns the sequence of the last frame that is known to be durable. */
    public long durableSequence() {
        return durable;
    }

    /** Bytes of all files. */
    public long bytes() {
        synchronized (lock) {
            return segments.stream().mapToLong(Segment::size).sum();
        }
    }

    private void failIfFailed() throws IOException {
        if (failed) {
            throw new IOException("the journal is unusable after an earlier failure");
        }
    }

    /** Closes the files; {@link #sync} comes first, and nobody makes a spare file any more. */
    @Override
    public void close() throws IOException {
        try {
            untaken = List.of();
            direct.closeFile();
            spare.discard();
        } finally {
            synchronized (lock) {
                for (Segment segment : segments) {
                    segment.close();
                }
            }
        }
    }
}
