package io.thalweg.broker.tier;

/** A rule of tiering that mutation tests can switch off. Production keeps all rules. */
public enum TierRule {
    /** Local records are deleted only below a tier end that is committed in the metadata. */
    RELEASE_ONLY_BELOW_COMMITTED_TIER_END,
    /** Only batches below the last stable offset are uploaded. */
    UPLOAD_ONLY_STABLE,
    /** Each upload has a key of its own. */
    UNIQUE_KEYS,
    /** A sweep keeps objects with a version above the root's, because they may still be committed. */
    SWEEP_SPARES_NEWER_VERSIONS,
    /** Nothing that the newest catalog references is deleted. */
    DELETE_ONLY_BELOW_CATALOG,
    /** The objects of a failed upload are deleted. */
    SWEEP_AFTER_FAILED_UPLOAD,
    /** A block is verified before it is used. */
    VERIFY_BLOCK_CHECKSUM,
    /** Committed reads from the bucket hide aborted batches. */
    FILTER_ABORTED_IN_TIER,
    /** A reader gets a retriable error when the bucket fails. */
    BUCKET_FAULT_IS_RETRIABLE
}
