package io.thalweg.broker.tier;

import org.jspecify.annotations.Nullable;

/** A referenced segment is missing, corrupt or archived. */
public final class DamagedSegment extends TierFailure {
    private static final long serialVersionUID = 1L;

    private final String problem;
    private final long nextOffset;

    DamagedSegment(Kind kind, String problem, long nextOffset, @Nullable Throwable cause) {
        super(
                kind,
                problem + " Restore the object, move the consumers past it, or trim the partition to offset "
                        + nextOffset + ", which deletes all earlier records.",
                cause);
        this.problem = problem;
        this.nextOffset = nextOffset;
    }

    /** The message without its remedies, which assume that the records are only in the bucket. */
    public String problem() {
        return problem;
    }

    /** The offset after the segment's last record. */
    public long nextOffset() {
        return nextOffset;
    }
}
