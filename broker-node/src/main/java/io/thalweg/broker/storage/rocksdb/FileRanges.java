package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.BatchFiles;
import io.thalweg.broker.storage.table.BatchBlocks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Batches as ranges of tables. It opens the files for itself, so that no other reader can close them. */
final class FileRanges implements BatchFiles {
    private static final Logger LOG = LoggerFactory.getLogger(FileRanges.class);

    private final Semaphore descriptors;
    private final Map<Path, FileChannel> files = new HashMap<>();
    private final List<Range> ranges = new ArrayList<>();
    private long nextOffset;
    private int records;
    private int bytes;

    /** @param start the bytes in all earlier ranges */
    private record Range(FileChannel file, long place, int start, int end) {
        long placeOf(int position) {
            return place + position - start;
        }
    }

    /** @param descriptors has a permit for each file that may be opened */
    FileRanges(Semaphore descriptors) {
        this.descriptors = descriptors;
    }

    /** Opens a file, unless it is open already. */
    FileChannel open(Path path) throws IOException {
        FileChannel file = files.get(path);
        if (file != null) {
            return file;
        }
        if (!descriptors.tryAcquire()) {
            throw new IOException("too many files wait to be sent");
        }
        try {
            file = FileChannel.open(path, StandardOpenOption.READ);
        } catch (IOException | RuntimeException e) {
            descriptors.release();
            throw e;
        }
        files.put(path, file);
        return file;
    }

    void add(FileChannel file, long place, int length) {
        ranges.add(new Range(file, place, bytes, bytes + length));
        bytes += length;
    }

    void count(int batchRecords, long batchEnd) {
        records += batchRecords;
        nextOffset = batchEnd;
    }

    @Override
    public long nextOffset() {
        return nextOffset;
    }

    @Override
    public int records() {
        return records;
    }

    @Override
    public int bytes() {
        return bytes;
    }

    @Override
    public int transferTo(int position, WritableByteChannel socket) throws IOException {
        int at = position;
        for (Range range : ranges) {
            if (at < range.end()) {
                at += (int) range.file().transferTo(range.placeOf(at), range.end() - at, socket);
            }
            if (at < range.end()) {
                break;
            }
        }
        return at - position;
    }

    @Override
    public void read(int position, ByteBuffer target) throws IOException {
        int at = position;
        for (Range range : ranges) {
            if (at < range.end()) {
                BatchBlocks.readAt(range.file(), range.placeOf(at), range.end() - at, target);
                at = range.end();
            }
        }
    }

    @Override
    public void close() {
        files.forEach((path, file) -> {
            try {
                file.close();
            } catch (IOException e) {
                LOG.warn("Cannot close {} after reading it", path, e);
            }
        });
        descriptors.release(files.size());
        files.clear();
    }
}
