package io.thalweg.broker.storage.rocksdb;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.WriteBufferManager;

/**
 * The native options of one database, closed together. The reasons for them:
 *
 * <ul>
 *   <li>Compression is off, because producers compress batches.
 *   <li>All families are flushed together. {@code data} uses its write buffers only in a replay.
 *   <li>Write buffers are separate from the block cache, so that they evict no blocks.
 *   <li>A write buffer remembers where it inserted the last row of each log, which saves a search for the next one.
 *   <li>The block cache is small, because batches are cached in the tails and the page cache.
 *   <li>{@code index} and {@code state} have a two-level block index, so a lookup reads 4 KiB blocks in a table of any
 *       size. Their small base level and file size bound the deleted rows, and the free space that a compaction needs.
 *   <li>Block checksums are XXH3, and CRC-32C in journal tables, which is the fastest for each writer.
 *   <li>Nothing is flushed at shutdown, because the journal has the data.
 *   <li>A background error is fatal, so RocksDB never resumes after one.
 *   <li>RocksDB may use a quarter of the process's open files; the rest is for connections.
 *   <li>A start reads no table for statistics, which would take 20 tables of each family.
 *   <li>The manifest is rewritten when it has doubled, which bounds what a start replays.
 *   <li>Only a start searches the directory for obsolete files, because that holds RocksDB's mutex. Files that
 *       become obsolete later are deleted without a search.
 * </ul>
 */
final class RocksOptions implements AutoCloseable {
    /** Part of the stored format: RocksDB raises its default, and the previous release must read our tables. */
    static final int TABLE_FORMAT = 7;

    /** Of tables that are written through the page cache. */
    private static final int OPEN_FILES_PART = 4;

    private static final long LEAST_OPEN_FILES = 64;

    /** RocksDB keeps every table open that it has ingested, up to its limit, and each takes native memory. */
    private static final long MAX_OPEN_FILES = 16_384;

    private static final long MIN_MANIFEST_BYTES = 8 << 20;
    private static final long NEVER_MICROS = Long.MAX_VALUE;
    private static final long SYNC_STEP_BYTES = 1 << 20;

    private static final long FILE_BYTES = 64 << 20;
    static final long DATA_BLOCK_BYTES = 16 << 10;
    private static final long INDEX_BLOCK_BYTES = 4 << 10;
    private static final long INFO_LOG_BYTES = 4 << 20;

    /** Four shards, so that the unpartitioned index block of an older table fits into one. */
    private static final int CACHE_SHARD_BITS = 2;

    /** A write buffer is flushed at this number of range deletions, because each new one sorts all of them again. */
    private static final int MAX_RANGE_DELETIONS = 1_000;

    /** A small base level bounds the space of deleted rows, and the free space that a compaction of the index needs. */
    private static final int INDEX_BUFFERS_IN_BASE_LEVEL = 2;

    private final List<AutoCloseable> natives = new ArrayList<>();
    private final DBOptions database;
    private final ColumnFamilyOptions data;
    private final ColumnFamilyOptions runs;
    private final ColumnFamilyOptions index;
    private final ColumnFamilyOptions state;

    RocksOptions(StorageSettings settings, AbstractEventListener listener) {
        Cache cache = own(new LRUCache(settings.blockCacheBytes(), CACHE_SHARD_BITS));
        // The Java API requires a cache to charge write buffers to. In the block cache they would evict every block.
        Cache accounting = own(new LRUCache(settings.writeBufferLimitBytes(), 0));
        WriteBufferManager buffers = own(new WriteBufferManager(settings.writeBufferLimitBytes(), accounting));
        // The Java API has no setter for this option.
        Properties manifest = new Properties();
        manifest.setProperty("max_manifest_space_amp_pct", "100");
        database = own(DBOptions.getDBOptionsFromProps(manifest))
                .setMaxManifestFileSize(MIN_MANIFEST_BYTES)
                .setSkipStatsUpdateOnDbOpen(true)
                .setDeleteObsoleteFilesPeriodMicros(NEVER_MICROS)
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                .setMaxOpenFiles(openFiles())
                .setMaxBackgroundJobs(settings.backgroundJobs())
                .setAtomicFlush(true)
                .setAvoidFlushDuringShutdown(true)
                .setMaxBgErrorResumeCount(0)
                .setBytesPerSync(SYNC_STEP_BYTES)
                .setWriteBufferManager(buffers)
                .setListeners(List.of(listener))
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(INFO_LOG_BYTES)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0);
        int count = settings.writeBuffers();
        // Only the collector rewrites batches. The positions of runs even name places in their files.
        data = family(new ColumnFamilyOptions(), table(cache, DATA_BLOCK_BYTES), count)
                .setWriteBufferSize(settings.dataWriteBufferBytes())
                .setDisableAutoCompactions(true);
        runs = family(new ColumnFamilyOptions(), table(cache, DATA_BLOCK_BYTES), count)
                .setDisableAutoCompactions(true);
        BlockBasedTableConfig partitioned =
                table(cache, INDEX_BLOCK_BYTES).setIndexType(IndexType.kTwoLevelIndexSearch);
        index = rows(settings, partitioned, Integer.BYTES);
        state = rows(settings, partitioned, StateRows.tablePrefixBytes());
    }

    /** @param prefixBytes the start of a key that identifies its log, and in the state family its table */
    private ColumnFamilyOptions rows(StorageSettings settings, BlockBasedTableConfig table, int prefixBytes) {
        // The Java API has no setter for this option.
        Properties hints = new Properties();
        hints.setProperty("memtable_insert_with_hint_prefix_extractor", "rocksdb.CappedPrefix." + prefixBytes);
        return family(ColumnFamilyOptions.getColumnFamilyOptionsFromProps(hints), table, settings.writeBuffers())
                .setWriteBufferSize(settings.indexWriteBufferBytes())
                .setTargetFileSizeBase(settings.indexWriteBufferBytes())
                .setMaxBytesForLevelBase(INDEX_BUFFERS_IN_BASE_LEVEL * settings.indexWriteBufferBytes());
    }

    /** A quarter of what the process may have; the rest is for connections and what else the broker has open. */
    private static int openFiles() {
        UnixOperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(UnixOperatingSystemMXBean.class);
        long allowed = system == null ? Long.MAX_VALUE : system.getMaxFileDescriptorCount();
        return (int) Math.max(LEAST_OPEN_FILES, Math.min(MAX_OPEN_FILES, allowed / OPEN_FILES_PART));
    }

    DBOptions database() {
        return database;
    }

    ColumnFamilyOptions of(Family family) {
        return switch (family) {
            case DATA -> data;
            case RUNS -> runs;
            case INDEX -> index;
            case STATE -> state;
        };
    }

    private static BlockBasedTableConfig table(Cache cache, long blockBytes) {
        return new BlockBasedTableConfig()
                .setFormatVersion(TABLE_FORMAT)
                .setBlockCache(cache)
                .setBlockSize(blockBytes)
                .setCacheIndexAndFilterBlocks(true)
                .setPinL0FilterAndIndexBlocksInCache(true);
    }

    /** @param buffers the same for all: they are flushed together, so the one with the fewest would stop the writer */
    private ColumnFamilyOptions family(ColumnFamilyOptions options, BlockBasedTableConfig table, int buffers) {
        return own(options)
                .setMaxWriteBufferNumber(buffers)
                .setMemtableMaxRangeDeletions(MAX_RANGE_DELETIONS)
                .setCompressionType(CompressionType.NO_COMPRESSION)
                .setTargetFileSizeBase(FILE_BYTES)
                .setTtl(0)
                .setPeriodicCompactionSeconds(0)
                .setTableFormatConfig(table);
    }

    private <T extends AutoCloseable> T own(T option) {
        natives.add(option);
        return option;
    }

    @Override
    public void close() {
        Natives.closeInReverse(natives);
    }
}
