package io.thalweg.benchmark.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Updates one section of a Markdown page, so that several tools and a human author can share the page. */
public final class PageSection {
    private static final String HEADING = "\n## ";

    private PageSection() {}

    /**
     * Replaces the section with the same heading, including its subsections. Appends the section if the page has none,
     * and creates the page if it does not exist.
     *
     * @param section text whose first line is a second-level heading
     */
    public static void write(Path file, String section) throws IOException {
        String page = "\n" + (Files.exists(file) ? Files.readString(file) : "");
        int start = page.indexOf("\n" + section.lines().findFirst().orElseThrow() + "\n");
        int end = start < 0 ? -1 : page.indexOf(HEADING, start + 1);
        String before = start < 0 ? page : page.substring(0, start);
        String after = end < 0 ? "" : page.substring(end);
        Files.writeString(file, (before.strip() + "\n\n" + section.strip() + "\n" + after).stripLeading());
    }
}
