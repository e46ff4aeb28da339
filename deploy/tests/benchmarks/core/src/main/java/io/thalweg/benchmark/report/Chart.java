package io.thalweg.benchmark.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;

/** An SVG bar chart of ratios. Its scale is logarithmic, so a loss is as long as a win by the same factor. */
final class Chart {
    private static final int CENTER = 530;
    private static final int PIXELS_PER_DOUBLING = 50;
    private static final int MAX_DOUBLINGS = 3;
    private static final int TOP = 52;
    private static final int ROW_HEIGHT = 24;

    private static final String LINE = """
            <path d="M%d %dH%d" stroke="%s" stroke-width="%d"/>
            """;

    private Chart() {}

    /** Draws the chart from the data files of a directory. */
    static void write(Path data) throws IOException {
        Files.writeString(
                data.resolve("chart.svg"),
                svg(new Results(data.resolve("results.tsv")), new Results(data.resolve(CloudPage.DATA_FILE))));
    }

    static String svg(Results local, Results cloud) {
        StringBuilder rows = new StringBuilder();
        int bottom = addBars(rows, PageTable.CHART, local, TOP);
        int cloudTop = bottom + ROW_HEIGHT;
        int cloudBottom = addBars(rows, CloudPage.CHART, cloud, cloudTop);
        if (cloudBottom > cloudTop) {
            rows.append(String.format(Locale.ROOT, """
                    <text x="10" y="%d" font-weight="bold">Cloud volumes and distant links (a separate run)</text>
                    """, cloudTop - 4));
            bottom = cloudBottom;
        }
        StringBuilder grid = new StringBuilder();
        for (int step = -MAX_DOUBLINGS; step <= MAX_DOUBLINGS; step++) {
            grid.append(String.format(
                    Locale.ROOT, """
            <path d="M%1$d 48V%2$d" stroke="%3$s"/><text x="%1$d" y="42" text-anchor="middle">%4$d&#215;</text>
            """, x(Math.pow(2, step)), bottom, step == 0 ? "#555" : "#ddd", 1 << Math.abs(step)));
        }
        return String.format(Locale.ROOT, """
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 900 %d" font-family="sans-serif" font-size="12">
            <title>Thalweg compared with Kafka: median and range of paired tries</title>
            <rect width="100%%" height="100%%" fill="#fff"/>
            <text x="520" y="20" text-anchor="end" font-weight="bold" fill="#d55e00">Kafka is better</text>
            <text x="540" y="20" font-weight="bold" fill="#0072b2">Thalweg is better</text>
            %s</svg>
            """, bottom + ROW_HEIGHT / 2, grid.append(rows));
    }

    /** Returns where the bars end. */
    private static int addBars(StringBuilder rows, PageTable table, Results results, int top) {
        int bottom = top;
        for (PageTable.Row row : table.rows()) {
            Optional<Ratio> ratio = row.advantage(results).filter(Ratio::hasEnoughTries);
            if (ratio.isPresent()) {
                rows.append(bar(row.title(), ratio.get(), bottom + ROW_HEIGHT / 2));
                bottom += ROW_HEIGHT;
            }
        }
        return bottom;
    }

    private static String bar(String title, Ratio ratio, int y) {
        Spread pairs = ratio.pairs();
        String color = pairs.median() > 1 ? "#0072b2" : "#d55e00";
        return String.format(Locale.ROOT, """
            <text x="10" y="%1$d">%2$s</text><text x="695" y="%1$d">%3$s</text>
            """, y + 4, title, ratio.verdict())
                + (ratio.isClear() ? String.format(Locale.ROOT, LINE, CENTER, y, x(pairs.median()), color, 14) : "")
                + String.format(Locale.ROOT, LINE, x(pairs.lowest()), y, x(pairs.highest()), "#222", 2);
    }

    private static long x(double ratio) {
        double doublings = Math.max(-MAX_DOUBLINGS, Math.min(MAX_DOUBLINGS, Math.log(ratio) / Math.log(2)));
        return CENTER + Math.round(doublings * PIXELS_PER_DOUBLING);
    }
}
