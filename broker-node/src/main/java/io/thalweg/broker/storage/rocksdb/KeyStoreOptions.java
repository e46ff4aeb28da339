package io.thalweg.broker.storage.rocksdb;

import java.util.List;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.Filter;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.Priority;

/**
 * The native options of a {@link RocksKeyStore}. The reasons for them:
 *
 * <ul>
 *   <li>The last level has no Bloom filter. It holds most rows, so its filters would not fit the cache, and reading one
 *       costs as much as reading the block.
 *   <li>Filters and block indexes are partitioned and cached, so memory does not grow with the number of keys.
 *   <li>Files and compactions are small, so that they fit the free space that a nearly full disk reserves.
 *   <li>Hashes do not compress.
 *   <li>The manifest has the first and last row of each file that it has ever listed. For erasure, every change
 *       therefore writes a new one.
 * </ul>
 */
final class KeyStoreOptions implements AutoCloseable {

    private static final long CACHE_BYTES = 64 << 20;
    private static final long WRITE_BUFFER_BYTES = 32 << 20;
    private static final long FILE_BYTES = 16 << 20;
    private static final long BASE_LEVEL_BYTES = 64 << 20;
    private static final long MAX_COMPACTION_BYTES = 128 << 20;
    private static final long BLOCK_BYTES = 16 << 10;
    private static final long SYNC_STEP_BYTES = 1 << 20;
    private static final long MAX_LOG_BYTES = 1 << 20;
    private static final int FILTER_BITS_PER_KEY = 10;
    private static final int MAX_OPEN_FILES = 256;

    static {
        // RocksDB's threads are shared in a process, and the log's store must not wait for those of this one.
        Env shared = Env.getDefault();
        for (Priority pool : List.of(Priority.HIGH, Priority.LOW)) {
            shared.incBackgroundThreadsIfNeeded(shared.getBackgroundThreads(pool) + 1, pool);
        }
    }

    private final Cache cache = new LRUCache(CACHE_BYTES, 2, false, 0.9);
    private final Filter filter = new BloomFilter(FILTER_BITS_PER_KEY);
    private final Options options;

    /** @param prefixBytes the start of a key that identifies its generation and hash */
    KeyStoreOptions(int prefixBytes, boolean erases) {
        var table = new BlockBasedTableConfig()
                .setFormatVersion(RocksOptions.TABLE_FORMAT)
                .setBlockCache(cache)
                .setBlockSize(BLOCK_BYTES)
                .setFilterPolicy(filter)
                .setWholeKeyFiltering(false)
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setPinL0FilterAndIndexBlocksInCache(true);
        options = base(erases)
                .setCreateIfMissing(true)
                .useFixedLengthPrefixExtractor(prefixBytes)
                .setTableFormatConfig(table)
                .setOptimizeFiltersForHits(true)
                .setCompressionType(CompressionType.NO_COMPRESSION)
                .setWriteBufferSize(WRITE_BUFFER_BYTES)
                .setTargetFileSizeBase(FILE_BYTES)
                .setMaxBytesForLevelBase(BASE_LEVEL_BYTES)
                .setMaxCompactionBytes(MAX_COMPACTION_BYTES)
                .setTtl(0)
                .setPeriodicCompactionSeconds(0)
                .setBytesPerSync(SYNC_STEP_BYTES)
                .setMaxOpenFiles(MAX_OPEN_FILES)
                .setMaxBgErrorResumeCount(0)
                .setSkipStatsUpdateOnDbOpen(true)
                .setMaxManifestFileSize(erases ? 1 : MAX_LOG_BYTES)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(MAX_LOG_BYTES)
                .setKeepLogFileNum(2)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0);
    }

    /** The Java API has no setter for this option. */
    private static Options base(boolean erases) {
        var properties = new Properties();
        properties.setProperty("max_manifest_space_amp_pct", erases ? "0" : "500");
        try (DBOptions database = DBOptions.getDBOptionsFromProps(properties);
                var family = new ColumnFamilyOptions()) {
            return new Options(database, family);
        }
    }

    Options get() {
        return options;
    }

    @Override
    public void close() {
        Natives.closeInReverse(List.of(cache, filter, options));
    }
}
