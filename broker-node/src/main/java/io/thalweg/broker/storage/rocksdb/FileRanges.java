package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.BatchFiles;
import io.thalweg.broker.storage.table.BatchBlocks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Batches as ranges of tables. It borrows the files for itself, so that no other reader can close them. */
final class FileRanges implements BatchFiles {
    private final TableHandles handles;
    private final Map<DataTable, TableHandles.Handle> files = new HashMap<>();
    private final List<Range> ranges = new ArrayList<>();
    private final List<ByteBuffer> headers = new ArrayList<>();
    private long nextOffset;
    private int records;
    private int bytes;

    /** @param start the bytes in all earlier ranges */
    private record Range(FileChannel file, long place, int start, int end) {
        long placeOf(int position) {
            return place + position - start;
        }
    }

    FileRanges(TableHandles handles) {
        this.handles = handles;
    }

    /** Borrows a table, unless it has done so already. */
    TableHandles.Handle open(DataTable table) throws IOException {
        TableHandles.Handle file = files.get(table);
        if (file == null) {
            file = handles.borrow(table);
            files.put(table, file);
        }
        return file;
    }

    void add(FileChannel file, long place, int length) {
        ranges.add(new Range(file, place, bytes, bytes + length));
        bytes += length;
    }

    void count(ByteBuffer header, int batchRecords, long batchEnd) {
        headers.add(header);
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
    public List<ByteBuffer> headers() {
        return headers;
    }

    @Override
    public int transferTo(int from, int to, WritableByteChannel socket) throws IOException {
        int at = from;
        for (Range range : ranges) {
            int end = Math.min(to, range.end());
            if (at < end) {
                at += (int) range.file().transferTo(range.placeOf(at), end - at, socket);
            }
            if (at < range.end()) {
                break;
            }
        }
        return at - from;
    }

    @Override
    public void read(int from, int to, ByteBuffer target) throws IOException {
        int at = from;
        for (Range range : ranges) {
            int end = Math.min(to, range.end());
            if (at < end) {
                BatchBlocks.readAt(range.file(), range.placeOf(at), end - at, target);
                at = end;
            }
        }
    }

    @Override
    public void close() {
        ranges.clear();
        files.values().forEach(handles::release);
        files.clear();
    }
}
