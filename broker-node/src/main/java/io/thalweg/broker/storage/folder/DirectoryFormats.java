package io.thalweg.broker.storage.folder;

/**
 * The data directory format of each feature level. A directory gets a format when its level is finalized, so the
 * previous release can open the directory until then, and rejects it afterwards. From level 6 on, each level has the
 * format of the same number, even if it changes only the metadata. Levels 4 and 5 share a format, so level 5 needs the
 * guard that {@link FolderIdentity} describes.
 *
 * @param newestLevel the highest feature level of a version
 */
record DirectoryFormats(int newestLevel) {
    /** Earlier formats lack a column family that RocksDB creates as soon as it opens the store. */
    static final int RUN_TABLES = 4;

    /**
     * The format of new directories, and of the store's writes at every level: the last one that is older than the rule
     * above. Raising it would prevent a rollback.
     */
    static final int BASE = 5;

    /** The level that has no format of its own. */
    static final int GUARDED_LEVEL = 5;

    /** A test keeps the level equal to that of the metadata, which this package does not import. */
    static final DirectoryFormats SUPPORTED = new DirectoryFormats(6);

    private static final int BASE_LEVEL = 4;

    /** Returns the format that a directory needs at this finalized level, or 0 if any format will do. */
    int at(int featureLevel) {
        return featureLevel < BASE_LEVEL ? 0 : Math.max(BASE, Math.min(featureLevel, newestLevel));
    }

    int newest() {
        return at(newestLevel);
    }
}
