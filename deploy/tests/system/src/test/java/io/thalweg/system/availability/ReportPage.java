package io.thalweg.system.availability;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The page of the documentation that holds the last measurement. */
final class ReportPage {
    private static final int COLUMNS = 100;

    private static final String HEAD = """
            # Availability

            How long a partition takes no writes when a broker fails, leaves or comes back.
            `deploy/availability.sh` writes this page. To update the figures, run it again.

            """;

    private static final String NOTES = """

            All times are in milliseconds.

            - The gap of a partition is the longest time between two of its acknowledgements, at the producer.
              About 12 ms are normal.
            - *Median* and *Highest* are over all tries. Each try counts with its worst partition.
            - *Return* is the worst gap from the end of the fault until all replicas are in sync and all leaders
              are back in their preferred places.
            - In a rolling restart, the first figures are for the leaving of the brokers, one after the other.
              *Return* is for their coming back.
            - The metadata leader leads partitions too.
            - With two of five brokers gone, only partitions with two replicas left are judged. The others must
              not take writes.
            - A fault lasts three seconds longer than its goal.
            """;

    private static final String SETUP = """

            ## Setup

            One idempotent producer sends 1000 records a second in turn to 12 partitions with three replicas,
            with `acks all`, durability `fsync` and default settings.
            """;

    private static final String CALM = """

            ## Without a fault

            Worst partition in ten seconds. Longer gaps in the table above are due to the faults.

            | Brokers | Just after their start | A minute later |
            |---:|---:|---:|
            """;

    private final List<String> remarks = new ArrayList<>();
    private final StringBuilder calm = new StringBuilder(CALM);
    private String restart = "";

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
        restart = "\n## Restart with a large log\n\n" + wrapped(result, "");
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

    private static String wrapped(String text, String indent) {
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
