package io.thalweg.broker.storage.folder;

import java.util.Map;

/**
 * The data directory format of each feature level. A directory gets a format when its level is finalized, so the
 * previous release can open the directory until then. To add a format, add it to {@link #SUPPORTED} under a new level,
 * and write its data only while the image has that level.
 *
 * @param byLevel the feature levels that introduce a format
 */
record DirectoryFormats(Map<Integer, Integer> byLevel) {
    /** Earlier formats lack a column family that RocksDB creates as soon as it opens the store. */
    static final int RUN_TABLES = 4;

    /**
     * The format of new directories, and of the store's writes at every level: the last one that is older than the rule
     * above. Raising it would prevent a rollback.
     */
    static final int BASE = 5;

    static final DirectoryFormats SUPPORTED = new DirectoryFormats(Map.of(4, BASE));

    /** Returns the format that a directory needs at this finalized level, or 0 if any format will do. */
    int at(int featureLevel) {
        return byLevel.entrySet().stream()
                .filter(entry -> entry.getKey() <= featureLevel)
                .mapToInt(Map.Entry::getValue)
                .max()
                .orElse(0);
    }

    int newest() {
        return at(Integer.MAX_VALUE);
    }
}
