package io.thalweg.system.availability;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * A file of measurements, and the section of the performance page that is written from it. Each line has a system, a
 * situation, a figure and a value, separated by tabs. Several processes may append to the file.
 *
 * @param system the column to which this process adds
 */
record SickResults(Path file, String system) {
    private static final String NOTE = "note";
    private static final String DIAGNOSIS = "diagnosis";

    private static final String HEAD = """
            ## One sick broker

            The table shows write latency in milliseconds while one of three brokers is sick.
            `deploy/availability.sh sick` measures it and rewrites this section.

            """;

    private static final String METHOD = """

            - Each cell has the median, the range, and the number of tries in brackets.
            - One idempotent producer sends 200 records/s to 6 partitions with three replicas and acks `all`.
              Latency counts from the scheduled send time. *Max* and *p99* cover the records of five seconds.
            - Pauses and stalls last 3 s in every 10, three times. With *all disks slow*, every sync takes
              300 ms for 10 s. The sick broker is not the metadata leader unless the row says so.
            - Brokers and clients have default timeouts, and brokers use only the JVM's quick compiler. Kafka
              has `min.insync.replicas=2`. By default it acknowledges without a sync, so slow syncs hardly
              affect it; Thalweg syncs before it acknowledges.
            - A hung or stalled disk blocks writes and syncs at once. On a real disk, the page cache may accept
              writes for some time, which would delay the effect on Kafka.
            """;

    private record Line(String system, String situation, String figure, String value) {
        String row() {
            return situation + " | " + figure;
        }
    }

    void add(String situation, String figure, double value) {
        append(situation, figure, Double.toString(value));
    }

    void addDiagnosis(String situation, boolean correct) {
        append(situation, DIAGNOSIS, Boolean.toString(correct));
    }

    void addNote(String text) {
        append("", NOTE, text);
    }

    private void append(String situation, String figure, String value) {
        String line = String.join("\t", system, situation, figure, value) + "\n";
        System.out.print(line);
        try {
            Files.writeString(file, line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String section() throws IOException {
        List<Line> lines = Files.readAllLines(file).stream()
                .map(line -> line.split("\t", -1))
                .map(fields -> new Line(fields[0], fields[1], fields[2], fields[3]))
                .sorted(Comparator.comparing(Line::system).reversed())
                .toList();
        String table = table(lines.stream()
                .filter(line -> !Set.of(NOTE, DIAGNOSIS).contains(line.figure()))
                .toList());
        Stream<String> notes = lines.stream()
                .filter(line -> line.figure().equals(NOTE))
                .map(Line::value)
                .distinct();
        return HEAD
                + table
                + METHOD
                + Stream.concat(diagnoses(lines).stream(), notes)
                        .map(note -> ReportPage.wrapped("- " + note, "  "))
                        .collect(Collectors.joining());
    }

    private static Optional<String> diagnoses(List<Line> lines) {
        List<Line> all =
                lines.stream().filter(line -> line.figure().equals(DIAGNOSIS)).toList();
        List<String> wrong = all.stream()
                .filter(line -> !Boolean.parseBoolean(line.value()))
                .map(Line::situation)
                .toList();
        String text = "At the end of %d of %d tries, Thalweg reported only the sick broker, with the right cause."
                .formatted(all.size() - wrong.size(), all.size());
        return all.isEmpty()
                ? Optional.empty()
                : Optional.of(wrong.isEmpty() ? text : text + " The exceptions: " + String.join("; ", wrong) + ".");
    }

    private static String table(List<Line> lines) {
        List<String> systems = lines.stream().map(Line::system).distinct().toList();
        StringBuilder table = new StringBuilder("| Situation | Figure | " + String.join(" | ", systems) + " |\n");
        table.append("|---|---|").append("---:|".repeat(systems.size())).append('\n');
        for (String row : lines.stream().map(Line::row).distinct().toList()) {
            table.append("| ").append(row);
            for (String column : systems) {
                table.append(" | ")
                        .append(cell(lines.stream()
                                .filter(line ->
                                        line.row().equals(row) && line.system().equals(column))
                                .mapToDouble(line -> Double.parseDouble(line.value()))
                                .sorted()
                                .toArray()));
            }
            table.append(" |\n");
        }
        return table.toString();
    }

    private static String cell(double[] sorted) {
        if (sorted.length == 0) {
            return "–";
        }
        String min = number(sorted[0]);
        String max = number(sorted[sorted.length - 1]);
        String range = min.equals(max) ? "" : " (" + min + "–" + max + ")";
        return number(Report.median(DoubleStream.of(sorted))) + range + " [" + sorted.length + "]";
    }

    private static String number(double value) {
        return Double.isInfinite(value) ? "timeout" : String.format(Locale.ROOT, "%,.0f", value);
    }
}
