package io.thalweg.cli.broker;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A default or a limit that changes for existing applications when a feature level is finalized.
 *
 * @param name the setting, or the behavior if no setting controls it
 * @param note the consequence, or how to avoid it
 */
record LevelChange(String name, String before, String after, String note) {

    /** The level of the previous release, from which the table begins. */
    private static final int BASE_LEVEL = 6;

    /** Every later level has an entry. A test compares this table with docs/operations/upgrade.md. */
    private static final Map<Integer, List<LevelChange>> BY_LEVEL = Map.of(7, List.of());

    /** The brokers may be newer than this command line, which must not claim that their level changes nothing. */
    static final LevelChange UNKNOWN = new LevelChange(
            "defaults and limits",
            "unknown",
            "unknown",
            "This command line is older than the level. See the upgrade notes of the brokers' version.");

    static List<LevelChange> of(int level) {
        return BY_LEVEL.getOrDefault(level, List.of(UNKNOWN));
    }

    /** Returns the levels that take effect on the way from one level to another. */
    static List<Integer> levelsBetween(int from, int to) {
        return IntStream.rangeClosed(Math.max(from, BASE_LEVEL) + 1, to).boxed().toList();
    }
}
