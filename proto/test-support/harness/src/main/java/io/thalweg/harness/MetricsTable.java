package io.thalweg.harness;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Generates a {@link ReferenceTable} of Thalweg's metrics from pages in Prometheus's text format. */
public final class MetricsTable {
    private static final Pattern FAMILY =
            Pattern.compile("# HELP (thalweg_\\w+) (.*)\n# TYPE \\1 (\\w+)((?:\n[^#].*)*+)");
    private static final Pattern LABEL = Pattern.compile("[{,](?!le=|quantile=)(\\w+)=\"");

    private MetricsTable() {}

    public static void assertCurrent(Path page, String name, String scraped) throws IOException {
        Map<String, Set<String>> labels = new TreeMap<>();
        Map<String, List<String>> rows = new TreeMap<>();
        FAMILY.matcher(scraped)
                .results()
                .filter(family -> !family.group(1).endsWith("_max"))
                .forEach(family -> {
                    String metric = family.group(1);
                    Set<String> seen = labels.computeIfAbsent(metric, _ -> new TreeSet<>());
                    LABEL.matcher(family.group(4)).results().forEach(label -> seen.add(label.group(1)));
                    String shown = seen.stream().map(label -> "`" + label + "`").collect(Collectors.joining(", "));
                    rows.put(metric, List.of("`" + metric + "`", family.group(3), shown, family.group(2)));
                });
        new ReferenceTable(page, name, List.of("Metric", "Type", "Labels", "Meaning"))
                .assertCurrent(List.copyOf(rows.values()));
    }
}
