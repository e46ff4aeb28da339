package io.thalweg.broker.group;

/**
 * What a native member declares for the {@link SplitHolds}. Kafka's protocols have no such fields.
 *
 * @param startsAtLatest without a committed offset, it begins at the end of a partition
 * @param commits it commits every record that it finishes
 */
public record ReadingHabits(boolean declared, boolean startsAtLatest, boolean commits) {
    public static final ReadingHabits UNKNOWN = new ReadingHabits(false, false, false);

    public ReadingHabits(boolean startsAtLatest, boolean commits) {
        this(true, startsAtLatest, commits);
    }
}
