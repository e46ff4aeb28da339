package io.thalweg.architecture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The files of the repository, for tests that apply to all of it. */
final class Checkout {
    static final Path ROOT = Path.of("../../..").toAbsolutePath().normalize();

    private Checkout() {}

    /** Leaves out the output of builds, tools and local clusters, which may change during the walk. */
    static List<Path> filesEndingIn(String suffix) throws IOException {
        List<Path> files = new ArrayList<>();
        collect(ROOT, suffix, files);
        return files;
    }

    static String read(String file) throws IOException {
        return Files.readString(ROOT.resolve(file));
    }

    private static void collect(Path directory, String suffix, List<Path> files) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                String name = entry.getFileName().toString();
                if (name.endsWith(suffix)) {
                    files.add(entry);
                } else if (Files.isDirectory(entry) && !name.matches("target|node_modules|\\..*")) {
                    collect(entry, suffix, files);
                }
            }
        }
    }
}
