package io.thalweg.broker.storage.folder;

/**
 * The data directory formats of a version. Each feature level has the format of the same number, even if it changes
 * only the metadata. A directory gets a format when its level is finalized, so the previous release can open the
 * directory until then, and rejects it afterwards.
 *
 * @param newest the highest feature level of the version
 */
record DirectoryFormats(int newest) {

    /** The format of new directories. A directory below it needs the upgrade step. */
    static final int BASE = 6;

    /** A test keeps the level equal to that of the metadata, which this package does not import. */
    static final DirectoryFormats SUPPORTED = new DirectoryFormats(7);
}
