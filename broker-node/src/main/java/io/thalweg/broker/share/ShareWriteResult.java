package io.thalweg.broker.share;

/** The coordinator's response to one {@link ShareWrite}. */
public sealed interface ShareWriteResult {
    /**
     * The write is replicated.
     *
     * @param settings the group's current settings
     * @param shardFull the coordinator partition has reached its limit, so the owner must not add unfinished ranges
     * @param held the owner must deliver nothing, because of the {@link QueueHolds}
     */
    record Stored(ShareSettings settings, boolean shardFull, boolean held) implements ShareWriteResult {
        public Stored(ShareSettings settings, boolean shardFull) {
            this(settings, shardFull, false);
        }
    }

    /** Nothing was stored, because of a later owner or write, a reset or a deletion. The owner discards its state. */
    record Fenced() implements ShareWriteResult {}
}
