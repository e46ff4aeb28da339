package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.BatchFiles;
import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.StoredHeader;
import io.thalweg.broker.storage.cache.PageCache;
import io.thalweg.broker.storage.table.BatchBlocks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares batches in tables to be sent with {@code sendfile}. It checks that they are in the page cache, so that
 * an event loop can send them without waiting, and compares their headers with the index. Thread-safe.
 *
 * <p>It gives up at any failure. The caller then reads the batches in the normal way, which tells damage from a
 * concurrent change. The journal's files are left out, because a read of a file that is being written can wait for the
 * writer.
 */
final class BatchOpener implements AutoCloseable {
    /** A range takes two system calls. Below this mean size, they cost more than a copy. */
    static final int MIN_RANGE_BYTES = 32 << 10;

    /** The same for the one that reads the header of each batch in a run. */
    static final int MIN_BATCH_BYTES = 8 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(BatchOpener.class);

    /** Elsewhere, a transfer to the null device need not read the file. */
    private static final boolean LINUX = "Linux".equals(System.getProperty("os.name"));

    private final Database database;
    private final TableFiles tables;
    private final TableHandles handles;
    private final RangeLoader loader = new RangeLoader();

    /** Batches that adjoin in a file. */
    private record Range(TableFiles.Place place, int bytes, List<IndexEntry> batches) {}

    BatchOpener(Database database, TableFiles tables, TableHandles handles) {
        this.database = database;
        this.tables = tables;
        this.handles = handles;
    }

    /** Opens the batches, or the first of them; null if they must be read in the normal way. */
    @Nullable
    BatchFiles open(LogHead head, List<IndexEntry> batches) {
        FileRanges files = new FileRanges(handles);
        boolean opened = false;
        try {
            for (Range range : LINUX ? locate(batches) : List.<Range>of()) {
                add(head, range, files);
            }
            opened = files.bytes() > 0;
        } catch (IOException e) {
            LOG.debug("Batches are copied instead of sent from their file", e);
        } finally {
            if (!opened) {
                files.close();
            }
        }
        return opened ? files : null;
    }

    /** The ranges up to the first batch that is not in a known place; none if they are too small. */
    private List<Range> locate(List<IndexEntry> batches) throws IOException {
        List<Range> ranges = new ArrayList<>();
        long total = 0;
        int from = 0;
        while (from < batches.size()) {
            int bytes = batches.get(from).length();
            int to = from + 1;
            for (; to < batches.size() && batches.get(to).adjoins(batches.get(to - 1)); to++) {
                bytes += batches.get(to).length();
            }
            boolean large =
                    total + bytes >= Math.max(MIN_RANGE_BYTES * (ranges.size() + 1L), MIN_BATCH_BYTES * (long) to);
            TableFiles.Place place = large ? placeOf(batches.get(from)) : null;
            if (place == null) {
                break;
            }
            ranges.add(new Range(place, bytes, batches.subList(from, to)));
            total += bytes;
            from = to;
        }
        return ranges;
    }

    private TableFiles.@Nullable Place placeOf(IndexEntry batch) throws IOException {
        return database.rangeInJournal(batch.position()) != null ? null : tables.placeOf(batch.position());
    }

    private void add(LogHead head, Range range, FileRanges files) throws IOException {
        TableHandles.Handle handle = files.open(range.place().table());
        FileChannel file = handle.channel();
        long place = range.place().offset();
        requireCached(handle, place, place + range.bytes());
        files.add(file, place, range.bytes());
        for (IndexEntry entry : range.batches()) {
            ByteBuffer bytes = ByteBuffer.allocate(RecordBatch.HEADER_BYTES);
            BatchBlocks.readAt(file, place, RecordBatch.HEADER_BYTES, bytes);
            StoredHeader header = StoredHeader.of(bytes);
            if (!matches(head, entry, header)) {
                throw new IOException(header + " does not match " + entry);
            }
            files.count(bytes.flip(), Math.max(0, header.records()), entry.nextOffset());
            place += entry.length();
        }
    }

    /** A page with a bad sector is never cached, but the last page of a truncated file can be. */
    private void requireCached(TableHandles.Handle file, long from, long to) throws IOException {
        PageCache.Residency residency = file.probe().residency(from, to);
        if (residency == PageCache.Residency.UNKNOWN) {
            loader.load(file.channel(), from, to);
        } else if (residency == PageCache.Residency.MISSING || file.channel().size() < to) {
            throw new IOException("the batches are not in the page cache");
        }
    }

    private static boolean matches(LogHead head, IndexEntry entry, StoredHeader header) {
        var epoch = DataReader.epochAt(head.epochs(), entry.baseOffset());
        return header.length() == entry.length()
                && header.baseOffset() == entry.baseOffset()
                && header.nextOffset() == entry.nextOffset()
                && header.records() <= entry.nextOffset() - entry.baseOffset()
                && header.appendTimeMillis() == entry.appendTimeMillis()
                && (epoch == null || header.leaderEpoch() == epoch.epoch());
    }

    @Override
    public void close() {
        loader.close();
    }
}
