package io.thalweg.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A table of the manual that is generated from the code. It stands between the lines {@code <!-- generated: NAME -->}
 * and {@code <!-- end -->} of a page.
 */
public record ReferenceTable(Path page, String name, List<String> columns) {
    private static final String PROPERTY = "thalweg.docs.write";
    private static final String COMMAND = "mvn verify -D" + PROPERTY
            + "=true -pl deploy/cli -am -Dtest='*PageTest,MirrorMetricsTest' -Dit.test=MonitoringIT"
            + " -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false";

    /** Fails unless the page has these rows. With {@code -Dthalweg.docs.write=true}, writes them instead. */
    public void assertCurrent(List<List<String>> rows) throws IOException {
        update(rows, Boolean.getBoolean(PROPERTY));
    }

    void update(List<List<String>> rows, boolean write) throws IOException {
        String text = Files.readString(page);
        String marker = "<!-- generated: " + name + " -->\n";
        int start = text.indexOf(marker);
        int end = text.indexOf("<!-- end -->", start);
        if (start < 0 || end < 0) {
            throw new AssertionError(page + " lacks the markers of the table " + name);
        }
        start += marker.length();
        String table = "\n" + line(columns) + "|---".repeat(columns.size()) + "|\n"
                + rows.stream().map(ReferenceTable::line).collect(Collectors.joining()) + "\n";
        String stored = text.substring(start, end);
        if (stored.equals(table)) {
            return;
        }
        if (!write) {
            throw new AssertionError("The table " + name + " of " + page + " is stale:\n" + without(stored, table, "- ")
                    + without(table, stored, "+ ") + "Rewrite it with: " + COMMAND);
        }
        Files.writeString(page, text.substring(0, start) + table + text.substring(end));
    }

    private static String line(List<String> cells) {
        return cells.stream().map(cell -> cell.replace("|", "\\|")).collect(Collectors.joining(" | ", "| ", " |\n"));
    }

    private static String without(String table, String other, String sign) {
        return table.lines()
                .filter(line -> !other.contains(line))
                .map(line -> sign + line + "\n")
                .collect(Collectors.joining());
    }
}
