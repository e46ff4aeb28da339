package io.thalweg.benchmark.cloud;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The measurements on cloud volumes, in the order in which they run. */
public enum CloudScenario {
    COLD_QUIET,
    COLD_FIRST,
    COLD_TOPIC,
    COLD_PARTITION,
    LIVE_ALONE,
    LIVE_QUIET,
    LIVE_BUSY,
    REBUILD,
    CONSUME_1MS,
    CONSUME_50MS,
    PRODUCE_1MS,
    PRODUCE_50MS,
    MIRROR_1MS,
    MIRROR_50MS,
    COLLECT_MIXED,
    COLLECT_SMALL,
    COLLECT_COMPACTED;

    /** Returns the scenarios that match a pattern, in which {@code *} stands for any characters. */
    public static List<CloudScenario> matching(String pattern) {
        List<CloudScenario> found = Arrays.stream(values())
                .filter(each -> each.id().matches(pattern.replace("*", ".*")))
                .toList();
        if (found.isEmpty()) {
            throw new IllegalArgumentException("unknown scenario " + pattern + "; the scenarios are "
                    + Arrays.stream(values()).map(CloudScenario::id).collect(Collectors.joining(", ")));
        }
        return found;
    }

    /** Returns its name in options and results. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Whether it measures the garbage collector. Each such try needs new brokers. */
    public boolean collects() {
        return compareTo(COLLECT_MIXED) >= 0;
    }

    public boolean isThalwegOnly() {
        return compareTo(MIRROR_1MS) >= 0;
    }

    boolean needsHistory() {
        return compareTo(REBUILD) <= 0;
    }
}
