package io.thalweg.system.availability;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The availability section of the performance page. */
final class ReportPage {
    private static final int COLUMNS = 100;

    private static final String HEAD = """
            ## Availability

            The table shows how long writes to a partition pause, in milliseconds, when a broker fails, stops
            or returns. `deploy/availability.sh` measures the pauses and rewrites this section.

            """;

    private static final String NOTES = """

            - A figure from one try is an example, not a bound. A figure with a range is the median, minimum and
              maximum of several tries.
            - A pause is the longest time between two acknowledgements of a partition, about 12 ms in normal
              operation. The result of a try is the longest pause of any partition.
            - *Return* covers the time from the end of the fault until all replicas are in sync and all
              preferred leaders lead again. For a rolling restart, it covers the time after each broker starts.
            - The metadata leader also leads partitions. With two of five brokers down, only partitions with
              two remaining replicas count; the others must reject writes.
            - With the default session timeout, each fault lasts three to six seconds. An operator then ends the
              probation of a demoted broker.
            """;

    private static final String SETUP = """

            ### Availability method

            One idempotent producer sends 1,000 records/s to 12 partitions with three replicas, with acks
            `all`, `durability=fsync` and default settings.
            """;

    private static final String CALM = """

            Without a fault, the longest pauses within ten seconds were:

            | Brokers | Just after startup | After %d s of warm-up |
            |---:|---:|---:|
            """;

    private final List<String> remarks = new ArrayList<>();
    private final StringBuilder calm;
    private String restart = "";

    ReportPage(int warmUpSeconds) {
        calm = new StringBuilder(CALM.formatted(warmUpSeconds));
    }

    /** Something that the reader of the table must know. */
    void remark(String remark) {
        remarks.add(remark);
    }

    /** The worst gaps of a cluster to which nothing happens. */
    void calm(int brokers, double coldMillis, double warmMillis) {
        calm.append(String.format(Locale.ROOT, "| %d | %.0f ms | %.0f ms |%n", brokers, coldMillis, warmMillis));
    }

    /** What a restart with a large log took. */
    void restart(String result) {
        restart = "\n### Restart with a large log\n\n" + wrapped(result, "");
    }

    /** @param place when and on what it was measured */
    String text(Report report, String network, String place) {
        StringBuilder page = new StringBuilder(HEAD).append(report.table()).append(NOTES);
        remarks.forEach(remark -> page.append(wrapped("- " + remark, "  ")));
        return page.append(SETUP)
                .append(wrapped(network, ""))
                .append('\n')
                .append(wrapped(place, ""))
                .append(calm)
                .append(restart)
                .toString();
    }

    static String wrapped(String text, String indent) {
        StringBuilder lines = new StringBuilder();
        int column = 0;
        for (String word : text.split(" ")) {
            if (column > 0 && column + 1 + word.length() > COLUMNS) {
                lines.append('\n').append(indent);
                column = indent.length();
            } else if (column > 0) {
                lines.append(' ');
                column++;
            }
            lines.append(word);
            column += word.length();
        }
        return lines.append('\n').toString();
    }
}
