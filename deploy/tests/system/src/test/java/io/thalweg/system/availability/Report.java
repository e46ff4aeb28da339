package io.thalweg.system.availability;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;

/** Medians and extremes of all tries, as a table for people. */
final class Report {
    private static final String HEAD = """
            | Fault | Tries | Pause | Return |
            |---|---:|---:|---:|
            """;

    private final SortedMap<Fault, List<Trial>> trials = new TreeMap<>();

    void add(Trial trial) {
        trials.computeIfAbsent(trial.fault(), fault -> new ArrayList<>()).add(trial);
    }

    String table() {
        StringBuilder table = new StringBuilder(HEAD);
        for (Map.Entry<Fault, List<Trial>> each : trials.entrySet()) {
            List<Trial> tries = each.getValue();
            table.append(String.format(
                    Locale.ROOT,
                    "| %s | %d | %s | %s |%n",
                    each.getKey().title(),
                    tries.size(),
                    figure(tries, Trial::worstOutage),
                    figure(tries, Trial::worstReturn)));
        }
        return table.toString();
    }

    /** Returns the median and, for more than one try, the range. */
    private static String figure(List<Trial> tries, ToDoubleFunction<Trial> value) {
        double[] sorted = tries.stream().mapToDouble(value).sorted().toArray();
        String median = String.format(Locale.ROOT, "%.0f", median(DoubleStream.of(sorted)));
        return sorted.length == 1
                ? median
                : String.format(Locale.ROOT, "%s (%.0f–%.0f)", median, sorted[0], sorted[sorted.length - 1]);
    }

    static double median(DoubleStream values) {
        double[] sorted = values.sorted().toArray();
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }
}
