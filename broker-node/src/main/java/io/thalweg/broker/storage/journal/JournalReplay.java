package io.thalweg.broker.storage.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a journal when a database is opened: hands over the frames that the database lacks, up to the first one that is
 * not intact, and tells whether what is missing there can be what a crash leaves, or is damage.
 *
 * <p>It is damage if the frame was known as durable by one behind it, or if nothing of it is missing: a write that was
 * interrupted ends with the file or has sectors that were never written and are zeros, and a changed bit makes neither.
 *
 * <p>The findings are classified as follows:
 *
 * <ul>
 *   <li>A later frame records the missing frame or file as durable: damaged.
 *   <li>RocksDB has rows of the missing frame: damaged.
 *   <li>The first file starts too late, or there is no file: damaged.
 *   <li>The file ends inside the frame: torn.
 *   <li>A sector has zeros that were not written as zeros: torn.
 *   <li>Only zeros, except for one byte, where a frame would start: torn.
 *   <li>A file is missing, short or without a header, and is not known to be durable: torn.
 *   <li>Anything else, including a single flipped bit: damaged.
 * </ul>
 *
 * <p>An invalid frame is skipped if the database already has its content and its header still leads to the next frame.
 * Otherwise, later frames serve only as evidence, and are never replayed.
 *
 * <p>The old journal is unchanged until the damage is recorded, so a crash during recovery finds the damage again. The
 * store then durably removes any files that would follow the new journal, creates the new journal atomically, and
 * removes the other files. An old file that reappears after a power failure is harmless, because it precedes the start
 * of the new journal.
 */
public final class JournalReplay {
    /** Instead of a sequence, of a database that never had a journal. */
    public static final long NO_JOURNAL = -1;

    private final List<SegmentFile> files;
    private final boolean hadJournal;
    private final long applied;

    /** Sequence up to which the database lacks nothing; frames behind it are handed over. */
    private final long whole;

    private final Visitor visitor;

    /** Sequence of the frame to come. */
    private long next;

    /**
     * What the database holds.
     *
     * @param applied sequence up to which it has all rows but batches, or {@link #NO_JOURNAL}
     * @param position of its last batch; those before it are there, or were dropped
     */
    public record Held(long applied, long position) {
        /** All rows up to a sequence, batches too. */
        public static Held everythingUpTo(long applied) {
            return new Held(applied, Long.MAX_VALUE);
        }
    }

    /** Takes the frames of which the database lacks something. */
    @FunctionalInterface
    public interface Visitor {
        /** @param payload the rows, for {@link RowReader}; good until this returns */
        void onFrame(long sequence, ByteBuffer payload) throws IOException;
    }

    /**
     * How far it went.
     *
     * @param last sequence up to which the database now has everything; the journal goes on behind it
     * @param damage what is wrong, or null: then at most writes are missing that were never durable
     */
    public record Outcome(long last, @Nullable String damage) {}

    private JournalReplay(List<SegmentFile> files, Held held, Visitor visitor) throws IOException {
        this.files = files;
        this.hadJournal = held.applied() != NO_JOURNAL;
        this.applied = Math.max(0, held.applied());
        this.whole = held.position() == Long.MAX_VALUE ? applied : Math.min(applied, batchesHeld(held.position()));
        this.visitor = visitor;
    }

    /** Replays the journal in a folder; changes nothing there. */
    public static Outcome replay(Path folder, Held held, Visitor visitor) throws IOException {
        return new JournalReplay(SegmentFile.in(folder), held, visitor).run();
    }

    /**
     * Sequence up to which the database has all batches. It takes them in file by file, so this is where a file begins;
     * files without tables say nothing, and there it has what it has of the other rows.
     */
    private long batchesHeld(long position) throws IOException {
        long held = applied;
        for (int i = files.size() - 1; i >= 0; i--) {
            SegmentFile file = files.get(i);
            SegmentFile.Header header;
            try (SegmentBytes bytes = new SegmentBytes(file)) {
                header = bytes.header(file);
            }
            if (header != null && !header.isOfATable()) {
                return held;
            }
            if (header != null) {
                held = file.first() - 1;
                if (header.position() <= position + 1 || file.first() <= header.begun()) {
                    return held;
                }
            }
        }
        return held;
    }

    private Outcome run() throws IOException {
        int start = files.size() - 1;
        while (start >= 0 && files.get(start).first() > whole + 1) {
            start--;
        }
        if (start < 0) {
            return new Outcome(applied, missing());
        }
        next = files.get(start).first();
        for (int i = start; i < files.size(); i++) {
            try (SegmentBytes bytes = new SegmentBytes(files.get(i))) {
                String stop = read(i, bytes);
                if (stop != null) {
                    return new Outcome(Math.max(applied, reached()), stop.isEmpty() ? null : stop);
                }
            }
        }
        return new Outcome(Math.max(applied, reached()), null);
    }

    private @Nullable String missing() {
        if (files.isEmpty()) {
            return !hadJournal ? null : "no journal file is left, and the database ends with write " + applied;
        }
        return "it begins with " + files.get(0) + ", and the database ends with write " + applied;
    }

    /** Sequence up to which the database has everything now. */
    private long reached() {
        return Math.max(whole, next - 1);
    }

    /** Null if the file was read up to its end; else why the replay ends here, empty if that is no damage. */
    private @Nullable String read(int file, SegmentBytes bytes) throws IOException {
        SegmentFile segment = files.get(file);
        if (segment.first() != next) {
            Evidence found = evidence(file, SegmentFile.LEAST_HEADER_BYTES, segment.first());
            boolean lost = segment.first() < next || found.durable() > reached() || lacksOnlyBatches();
            return lost ? "write " + (reached() + 1) + " is missing before " + segment : "";
        }
        SegmentFile.Header begin = bytes.header(segment);
        if (begin == null) {
            boolean torn =
                    bytes.size() < SegmentFile.HEADER_BYTES || bytes.zeroSectors(0, SegmentFile.HEADER_BYTES) > 0;
            return verdict(file, 0, torn);
        }
        long place = begin.bytes();
        while (place < bytes.size()) {
            FrameHeader header = bytes.header(place);
            if (header == null && goesOnBehind(file)) {
                return null;
            }
            if (header == null || header.sequence() != next || !hand(bytes, place, header)) {
                return verdict(file, place, isTorn(bytes, place, header));
            }
            place += header.frameBytes();
            next++;
        }
        return null;
    }

    /** A file that was made ahead ends with zeros: the frame to come is the first of the next one. */
    private boolean goesOnBehind(int file) {
        return file + 1 < files.size() && files.get(file + 1).first() == next;
    }

    /**
     * The database has the other rows of the frame to come. Before it stores them it makes the journal durable, so this
     * frame was.
     */
    private boolean lacksOnlyBatches() {
        return next > whole && next <= applied;
    }

    /** Hands the frame over if the database lacks something of it; false if it is not intact. */
    private boolean hand(SegmentBytes bytes, long place, FrameHeader header) throws IOException {
        if (header.sequence() <= whole) {
            return place + header.frameBytes() <= bytes.size();
        }
        ByteBuffer payload = bytes.payload(place, header);
        if (payload == null) {
            return false;
        }
        visitor.onFrame(header.sequence(), payload);
        return true;
    }

    private static boolean isTorn(SegmentBytes bytes, long place, @Nullable FrameHeader header) throws IOException {
        if (bytes.size() - place < FrameHeader.BYTES) {
            return true;
        }
        if (header == null) {
            return bytes.zeroSectors(place, FrameHeader.BYTES) > 0 || bytes.isBlank(place, FrameHeader.BYTES);
        }
        return place + header.frameBytes() > bytes.size()
                || bytes.zeroSectors(place, (int) header.frameBytes()) > header.zeroSectors();
    }

    private String verdict(int file, long place, boolean torn) throws IOException {
        Evidence found = evidence(file, Math.max(place, SegmentFile.LEAST_HEADER_BYTES), next);
        boolean needed = next > whole || found.newest() > whole;
        boolean lost = found.durable() > reached() || lacksOnlyBatches() || !torn && needed;
        return lost ? "write " + next + " in " + files.get(file) + ", at byte " + place + ", is corrupt" : "";
    }

    /** From a place of a file on, and in the files after it. */
    private Evidence evidence(int file, long place, long sequence) throws IOException {
        Evidence found = new Evidence();
        try (SegmentBytes bytes = new SegmentBytes(files.get(file))) {
            found.search(bytes, place, sequence);
        }
        for (SegmentFile later : files.subList(file + 1, files.size())) {
            try (SegmentBytes bytes = new SegmentBytes(later)) {
                found.search(bytes, SegmentFile.LEAST_HEADER_BYTES, later.first());
            }
        }
        return found;
    }
}
