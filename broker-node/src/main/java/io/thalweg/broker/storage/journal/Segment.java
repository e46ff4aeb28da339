package io.thalweg.broker.storage.journal;

import io.thalweg.broker.storage.cache.FileRange;
import io.thalweg.broker.storage.table.BatchBlocks;
import io.thalweg.broker.storage.table.TableEnd;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A file of a live journal. Written by one thread; forced and removed by others. */
final class Segment {
    private final SegmentFile file;
    private final FileChannel channel;
    private final boolean madeAhead;
    private final BatchBlocks batches;

    /** The appending thread's. */
    private long written;

    private final ByteBuffer lastPage = ByteBuffer.allocate(DirectWrites.PAGE_BYTES);

    private volatile long size;
    private volatile long last;
    private volatile boolean forced;
    private volatile boolean taken;
    private volatile @Nullable FileChannel reading;

    private Segment(SegmentFile file, FileChannel channel, boolean madeAhead, long position) {
        this.file = file;
        this.channel = channel;
        this.madeAhead = madeAhead;
        this.batches = new BatchBlocks(position);
        this.last = file.first() - 1;
    }

    /**
     * Makes the next file of a journal, of the spare one if that is ready. Nothing of it is durable yet, nor is its
     * name.
     *
     * @param begun sequence of the journal's first frame
     * @param position of the next batch
     */
    static Segment create(Path folder, long first, long begun, long position, SpareFile spare) throws IOException {
        SegmentFile file = SegmentFile.of(folder, first);
        FileChannel made = spare.ready();
        if (made == null) {
            Segment segment = new Segment(
                    file,
                    FileChannel.open(file.path(), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                    false,
                    position);
            return orClose(segment, () -> segment.write(file.header(begun, position)));
        }
        Segment segment = new Segment(file, made, true, position);
        return orClose(segment, () -> {
            segment.write(file.header(begun, position));
            Files.move(spare.path(), file.path(), StandardCopyOption.ATOMIC_MOVE);
            spare.taken();
        });
    }

    /** Makes the first file of a journal, in the place of one that may be there; it is durable with its name. */
    static Segment replace(Path folder, long first, long position) throws IOException {
        SegmentFile file = SegmentFile.of(folder, first);
        Path fresh = folder.resolve("fresh");
        Segment segment = new Segment(
                file,
                FileChannel.open(
                        fresh,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE),
                false,
                position);
        return orClose(segment, () -> {
            segment.write(file.header(first, position));
            segment.channel.force(true);
            Files.move(fresh, file.path(), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            SegmentFile.syncDirectory(folder);
        });
    }

    private interface Step {
        void run() throws IOException;
    }

    private static Segment orClose(Segment segment, Step step) throws IOException {
        try {
            step.run();
            return segment;
        } catch (IOException e) {
            segment.close();
            throw e;
        }
    }

    /**
     * Appends a whole frame, strictly from its first byte to its last. After an exception the file may end in a part of
     * it. A preallocated file gets no direct writes, because its zeros are in the page cache.
     */
    void append(Frame frame, long sequence, long durable, DirectWrites direct) throws IOException {
        int place = Math.toIntExact(written);
        ByteBuffer bytes = frame.seal(sequence, durable, place);
        int end = bytes.limit();
        for (Frame.Range pages : frame.uncachedPages(place)) {
            if (!madeAhead && direct.isAvailable()) {
                write(bytes.limit(pages.from()));
                direct.write(file.path(), bytes.limit(pages.to()), written);
                written += bytes.position() - pages.from();
            }
        }
        if (madeAhead) {
            writePadded(bytes.limit(end));
        } else {
            write(bytes.limit(end));
        }
        frame.addTo(batches, place);
        last = sequence;
    }

    /** Where the batches lie. */
    BatchBlocks batches() {
        return batches;
    }

    /**
     * Reads a batch into a buffer, as much of it as that has room for.
     *
     * @return its length
     * @throws ClosedChannelException if {@link #taken} was called, or another reader was interrupted
     */
    int read(long position, ByteBuffer target) throws IOException {
        return batches.read(reading(), position, target);
    }

    /** Where a batch of this file lies. */
    FileRange rangeOf(long position) {
        long place = batches.valuePlace(position);
        return new FileRange(file.path(), place, place + batches.valueBytes(position));
    }

    private FileChannel reading() throws IOException {
        FileChannel open = reading;
        return open != null && open.isOpen() ? open : openToRead();
    }

    private synchronized FileChannel openToRead() throws IOException {
        FileChannel open = reading;
        if (taken) {
            throw new ClosedChannelException();
        }
        if (open == null || !open.isOpen()) {
            open = FileChannel.open(file.path(), StandardOpenOption.READ);
            reading = open;
        }
        return open;
    }

    /** The database has the batches now, so nobody reads them here any more. */
    synchronized void taken() throws IOException {
        taken = true;
        FileChannel open = reading;
        if (open != null) {
            open.close();
        }
    }

    /** Whether {@link #taken} was called. */
    boolean isTaken() {
        return taken;
    }

    /**
     * Makes a table of the finished file, durably. Until the last byte is written it is a file of the journal and no
     * more.
     */
    Path endAsTable() throws IOException {
        try (FileChannel table = FileChannel.open(file.path(), StandardOpenOption.WRITE)) {
            table.truncate(TableEnd.append(table, batches, size));
            table.force(true);
        }
        return file.path();
    }

    private void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            written += channel.write(bytes, written);
        }
        size = written;
    }

    /**
     * Writes a new last page whole, with its zeros. If the page has been evicted since the preallocation, the kernel
     * would otherwise read it first, while all writers wait.
     */
    private void writePadded(ByteBuffer bytes) throws IOException {
        int end = bytes.limit();
        int rest = (int) ((written + bytes.remaining()) % DirectWrites.PAGE_BYTES);
        if (rest == 0 || rest > bytes.remaining()) {
            write(bytes);
            return;
        }
        write(bytes.limit(end - rest));
        lastPage.clear().put(bytes.limit(end)).clear();
        Arrays.fill(lastPage.array(), rest, lastPage.capacity(), (byte) 0);
        while (lastPage.hasRemaining()) {
            channel.write(lastPage, written + lastPage.position());
        }
        written += rest;
        size = written;
    }

    /** Makes what was appended before durable, but not the name. */
    void force() throws IOException {
        channel.force(false);
    }

    /** After the last append and a force that came after it. */
    void finish() throws IOException {
        channel.close();
        forced = true;
    }

    /** Whether {@link #finish} was called. */
    boolean isFinished() {
        return forced;
    }

    /** Whether the file was made before it was needed, so that writes do not change its size. */
    boolean isMadeAhead() {
        return madeAhead;
    }

    /** Bytes written to the file. */
    long size() {
        return size;
    }

    /** Sequence of the last frame; one less than the first one's if there is none. */
    long last() {
        return last;
    }

    void remove() throws IOException {
        Files.deleteIfExists(file.path());
    }

    void close() throws IOException {
        taken();
        channel.close();
    }
}
