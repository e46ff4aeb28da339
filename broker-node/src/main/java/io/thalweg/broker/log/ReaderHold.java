package io.thalweg.broker.log;

/**
 * The records of one partition that its readers keep from the topic's inherited limits.
 *
 * @param offset the lowest offset that a reader still needs
 * @param ofAge whether the limit by age waits for readers
 * @param ofSize whether the limit by size does
 */
public record ReaderHold(long offset, boolean ofAge, boolean ofSize) {

    public static final ReaderHold NONE = new ReaderHold(Long.MAX_VALUE, false, false);

    /** The limits for records that end at this offset. */
    public RetentionLimits limitsUpTo(long endOffset, RetentionLimits limits) {
        return endOffset <= offset ? limits : hard(limits);
    }

    /** The limits that do not wait. */
    public RetentionLimits hard(RetentionLimits limits) {
        long keepBytes = ofSize ? Long.MAX_VALUE : limits.keepBytes();
        return ofAge
                ? RetentionLimits.bySize(keepBytes)
                : new RetentionLimits(limits.appendedBeforeMillis(), limits.latestMillis(), keepBytes);
    }
}
