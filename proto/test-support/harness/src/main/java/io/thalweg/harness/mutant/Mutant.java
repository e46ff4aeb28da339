package io.thalweg.harness.mutant;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A change of the source that breaks one rule. Each paragraph of the files in {@code src/test/resources/mutants} is a
 * mutant; docs/testing.md shows the format. A mutant may have several edits, and an edit without a replacement deletes.
 *
 * @param text the paragraph
 * @param invariant the code of an invariant, or the method of a unit test
 * @param scenario the name of a {@link MutantScenario}
 */
public record Mutant(String text, String name, String invariant, String scenario, long seed, List<Edit> edits) {
    private static final Pattern EDIT = Pattern.compile("@ (\\S+)\n((?:- .+\n)+)((?:\\+ .+\n)*)");
    private static final Pattern PARAGRAPH = Pattern.compile(
            "(?:#.*\n)*(\\w+) violates (\\w+) in ([\\w.]+)(?:, seed (\\d+))?\n((?:" + EDIT.pattern() + ")+)");

    public record Edit(Path file, String original, String replacement) {
        /** Ignores white space, so that formatting does not outdate a mutant. */
        String applyTo(String source) {
            String pattern = Stream.of(original.replaceAll("\\s", "").split(""))
                    .map(Pattern::quote)
                    .collect(joining("\\s*"));
            List<MatchResult> found =
                    Pattern.compile(pattern).matcher(source).results().toList();
            if (found.size() != 1) {
                throw new IllegalArgumentException("Update the mutant: its text occurs " + found.size()
                        + " times instead of once in " + file + ": " + original);
            }
            return source.substring(0, found.get(0).start())
                    + replacement
                    + source.substring(found.get(0).end());
        }
    }

    static List<Mutant> all() throws IOException {
        List<Mutant> mutants = new ArrayList<>();
        try (Stream<Path> files = Files.list(Path.of("src/test/resources/mutants"))) {
            for (Path file : files.filter(path -> path.toString().endsWith(".txt"))
                    .sorted()
                    .toList()) {
                for (String paragraph : Files.readString(file).split("\n\n+")) {
                    mutants.add(parse(paragraph));
                }
            }
        }
        return mutants;
    }

    /** Fails if a mutant of this module is outdated, or if two have one name. It compiles nothing. */
    public static void checkAll() throws IOException {
        Set<String> names = new HashSet<>();
        for (Mutant mutant : all()) {
            mutant.sources();
            if (!names.add(mutant.name())) {
                throw new IllegalArgumentException("Two mutants have the name " + mutant);
            }
        }
        if (names.isEmpty()) {
            throw new IllegalArgumentException("The module has no mutants");
        }
    }

    static Mutant parse(String text) {
        Matcher parts = PARAGRAPH.matcher(text.strip() + "\n");
        if (!parts.matches()) {
            throw new IllegalArgumentException("Malformed mutant; see docs/testing.md:\n" + text);
        }
        List<Edit> edits = EDIT.matcher(parts.group(5))
                .results()
                .map(edit -> new Edit(locate(edit.group(1)), withoutSigns(edit.group(2)), withoutSigns(edit.group(3))))
                .toList();
        long seed = parts.group(4) == null ? 1 : Long.parseLong(parts.group(4));
        return new Mutant(text, parts.group(1), parts.group(2), parts.group(3), seed, edits);
    }

    /** A file is relative to the module's package, unless its path includes a source directory. */
    private static Path locate(String file) {
        return file.contains("src/") ? Path.of(file) : Path.of("src/main/java/io/thalweg", modulePackage(), file);
    }

    /** The last part of the name of the module's package. */
    static String modulePackage() {
        return requireNonNull(new File("src/main/java/io/thalweg").listFiles(File::isDirectory))[0].getName();
    }

    private static String withoutSigns(String lines) {
        return lines.lines().map(line -> line.substring(2)).collect(joining("\n"));
    }

    /** The mutated content of each edited file. */
    Map<Path, String> sources() throws IOException {
        Map<Path, String> sources = new LinkedHashMap<>();
        for (Edit edit : edits) {
            sources.put(edit.file(), edit.applyTo(sources.getOrDefault(edit.file(), Files.readString(edit.file()))));
        }
        return sources;
    }

    @Override
    public String toString() {
        return name;
    }
}
