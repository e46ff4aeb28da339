package io.thalweg.benchmark.report;

import io.thalweg.benchmark.load.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * All figures of a run and how they were obtained. They are appended to a file at once, so that a run can be stopped,
 * resumed and reported from that file. Used by one thread.
 */
public final class Results {
    private static final String NOTE = "#";

    /** The kinds of text that accompany the figures. */
    public enum Note {
        /** The date, the commit and the hardware. */
        MACHINE,
        /** The rate of the disk. */
        DISK,
        /** An item of the method. */
        METHOD,
        /** A warm-up that ended before the system was steady. */
        WARM_UP,
        /** A remark on the course of the run, which only the data file has. */
        DETAIL,
        /** Something that went wrong, or that biases a figure. */
        PROBLEM
    }

    /** Why a measurement has no figure. */
    public enum Gap {
        FAILED("failed"),
        NOT_RUN("not run");

        private final String text;

        Gap(String text) {
            this.text = text;
        }

        private String prefix(String system, String scenario) {
            return "`" + scenario + "` on " + system + ", " + text + ": ";
        }
    }

    private final Path file;
    private final List<Sample> samples = new ArrayList<>();
    private final Map<Note, Set<String>> notes = new EnumMap<>(Note.class);

    /** Reads the file if it exists. */
    public Results(Path file) throws IOException {
        this.file = file;
        List<String> lines = Files.exists(file) ? Files.readAllLines(file) : List.of();
        for (String line : lines) {
            try {
                read(line);
            } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                throw new IllegalArgumentException(file + " is not a results file; it contains the line: " + line, e);
            }
        }
    }

    private void read(String line) {
        if (line.startsWith(NOTE)) {
            String[] fields = line.substring(NOTE.length()).split("\t", 2);
            notes(Note.valueOf(fields[0])).add(fields[1]);
        } else {
            samples.add(Sample.of(line));
        }
    }

    /** Adds the figures of one measurement. */
    public void add(String system, int attempt, String scenario, Map<Metric, Double> figures) throws IOException {
        List<Sample> added = figures.entrySet().stream()
                .filter(figure -> Double.isFinite(figure.getValue()))
                .map(figure -> new Sample(system, attempt, scenario, figure.getKey(), figure.getValue()))
                .toList();
        samples.addAll(added);
        append(added.stream().map(sample -> sample.line() + "\n").collect(Collectors.joining()));
    }

    /** Whether this measurement has been made. */
    public boolean has(String system, int attempt, String scenario) {
        return samples.stream()
                .anyMatch(sample -> sample.system().equals(system)
                        && sample.attempt() == attempt
                        && sample.scenario().equals(scenario));
    }

    /** Adds a note, unless the same one exists. */
    public void note(Note kind, String text) throws IOException {
        String line = text.replace('\n', ' ').strip();
        if (notes(kind).add(line)) {
            append(NOTE + kind + "\t" + line + "\n");
        }
    }

    /** Notes that a try gave no figures, or only some. */
    public void missing(String system, String scenario, Gap gap, String cause) throws IOException {
        note(Note.PROBLEM, gap.prefix(system, scenario) + cause + ".");
    }

    /** Returns what a table shows instead of a missing figure, if the reason is known. */
    Optional<String> gap(String system, String scenario) {
        return Arrays.stream(Gap.values())
                .filter(gap ->
                        notes(Note.PROBLEM).stream().anyMatch(note -> note.startsWith(gap.prefix(system, scenario))))
                .map(gap -> gap.text)
                .findFirst();
    }

    void copyTo(Path target) throws IOException {
        Files.writeString(target, Files.exists(file) ? Files.readString(file) : "");
    }

    /** Whether there is a note of this kind. */
    public boolean has(Note kind) {
        return !notes(kind).isEmpty();
    }

    Set<String> notes(Note kind) {
        return notes.computeIfAbsent(kind, absent -> new LinkedHashSet<>());
    }

    private void append(String text) throws IOException {
        Files.writeString(file, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** Returns the titles of the systems, in the order of their first figures. */
    List<String> systems() {
        return samples.stream().map(Sample::system).distinct().toList();
    }

    /** Returns the scenarios in which a figure was ever above zero. */
    List<String> scenariosWithAny(Metric metric) {
        return samples.stream()
                .filter(sample -> sample.metric() == metric && sample.value() > 0)
                .map(Sample::scenario)
                .distinct()
                .toList();
    }

    int maxTries() {
        return samples.stream().mapToInt(Sample::attempt).max().orElse(0);
    }

    /** Returns the figures by try. */
    private Map<Integer, Double> values(String system, String scenario, Metric metric) {
        Map<Integer, Double> values = new TreeMap<>();
        samples.stream()
                .filter(sample -> sample.system().equals(system)
                        && sample.scenario().equals(scenario)
                        && sample.metric() == metric)
                .forEach(sample -> values.put(sample.attempt(), sample.value()));
        return values;
    }

    /** Returns the median of all tries, or NaN if there are none. */
    public double median(String system, String scenario, Metric metric) {
        return spread(system, scenario, metric).map(Spread::median).orElse(Double.NaN);
    }

    Optional<Spread> spread(String system, String scenario, Metric metric) {
        return Spread.ofAny(values(system, scenario, metric).values());
    }

    /** Returns the ratio of two systems, try by try. */
    Optional<Spread> ratio(String system, String other, String scenario, Metric metric) {
        Map<Integer, Double> divisors = values(other, scenario, metric);
        List<Double> ratios = new ArrayList<>();
        values(system, scenario, metric).forEach((attempt, value) -> {
            double divisor = divisors.getOrDefault(attempt, 0.0);
            if (divisor != 0) {
                ratios.add(value / divisor);
            }
        });
        return Spread.ofAny(ratios);
    }
}
