package io.thalweg.broker.record;

/** The key hashes of a batch for an indexed topic, and the condition of a conditional append. Immutable. */
public final class BatchKeys {
    private static final long UNCONDITIONAL = -1;

    private final long[] hashes;
    private final long leaderEpoch;
    private final long checkedEnd;

    private BatchKeys(long[] hashes, long leaderEpoch, long checkedEnd) {
        this.hashes = hashes;
        this.leaderEpoch = leaderEpoch;
        this.checkedEnd = checkedEnd;
    }

    /** The array is not copied. */
    public static BatchKeys of(long[] hashes) {
        return new BatchKeys(hashes, UNCONDITIONAL, UNCONDITIONAL);
    }

    /** One key, which must have no record at or above an offset of this leader epoch's log. */
    public static BatchKeys unchangedSince(long hash, long leaderEpoch, long checkedEnd) {
        return new BatchKeys(new long[] {hash}, leaderEpoch, checkedEnd);
    }

    public boolean isConditional() {
        return checkedEnd != UNCONDITIONAL;
    }

    public long leaderEpoch() {
        return leaderEpoch;
    }

    public long checkedEnd() {
        return checkedEnd;
    }

    public int count() {
        return hashes.length;
    }

    /** Whether one of these keys may be the key of a conditional append. */
    public boolean mayContain(BatchKeys conditional) {
        long wanted = conditional.hashes[0];
        for (long hash : hashes) {
            if (hash == wanted) {
                return true;
            }
        }
        return false;
    }
}
