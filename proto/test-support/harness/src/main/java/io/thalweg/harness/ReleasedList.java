package io.thalweg.harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * A list of what releases offer to their users, such as options or settings, with one entry per line. A build may add
 * entries but must keep those that are listed. See {@code docs/compatibility.md}.
 */
public final class ReleasedList {

    private ReleasedList() {}

    /**
     * Fails unless this build has every entry of {@code src/test/resources/released/NAME.txt} in the current module.
     * Writes the entries that are not listed yet to {@code target/unreleased/NAME.txt}, for the next release to append.
     */
    public static void assertKept(String name, Collection<String> present) throws IOException {
        Path list = Path.of("src/test/resources/released", name + ".txt");
        List<String> released = Files.readAllLines(list).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
        Path unreleased = Files.createDirectories(Path.of("target/unreleased"));
        Files.write(unreleased.resolve(name + ".txt"), without(present, released));

        if (released.isEmpty()) {
            throw new AssertionError(list + " has no entries");
        }
        List<String> missing = without(released, present);
        if (!missing.isEmpty()) {
            throw new AssertionError("This build removes or changes released entries of " + list
                    + " (see docs/compatibility.md):\n" + String.join("\n", missing));
        }
    }

    private static List<String> without(Collection<String> entries, Collection<String> excluded) {
        Set<String> lookup = Set.copyOf(excluded);
        return entries.stream()
                .filter(entry -> !lookup.contains(entry))
                .distinct()
                .toList();
    }
}
