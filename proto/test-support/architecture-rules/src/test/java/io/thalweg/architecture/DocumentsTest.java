package io.thalweg.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What holds for every page of the repository. */
final class DocumentsTest {
    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");
    private static final Pattern ELSEWHERE = Pattern.compile("[a-z]+:.*");
    private static final Pattern HEADING = Pattern.compile("#+ (.*)");
    private static final Pattern PAGE = Pattern.compile("docs/[\\w/-]+\\.md(#[\\w-]+)?");
    private static final int LINE = 100;

    private final List<String> faults = new ArrayList<>();

    /** A line of a page that is no part of a program. */
    private record Line(Path page, int number, String text) {
        String fault(String what) {
            return Checkout.ROOT.relativize(page) + ":" + number + " " + what;
        }
    }

    @Test
    void shouldLinkToWhatIsThere() throws IOException {
        for (Line line : lines()) {
            Matcher links = LINK.matcher(line.text());
            while (links.find()) {
                String target = links.group(1);
                if (!ELSEWHERE.matcher(target).matches() && !leadsSomewhere(line.page(), target)) {
                    faults.add(line.fault(target));
                }
            }
        }

        assertThat(faults).isEmpty();
    }

    @Test
    void shouldNameOnlyExistingPagesInMessagesAndComments() throws IOException {
        for (String suffix : List.of(".java", ".proto", ".ts", ".yaml", ".sh", ".template")) {
            for (Path source : Checkout.filesEndingIn(suffix)) {
                for (MatchResult page :
                        PAGE.matcher(Files.readString(source)).results().toList()) {
                    if (!leadsSomewhere(Checkout.ROOT.resolve("README.md"), page.group())) {
                        faults.add(Checkout.ROOT.relativize(source) + " " + page.group());
                    }
                }
            }
        }

        assertThat(faults).isEmpty();
    }

    /** Rows of tables are as long as they are. */
    @Test
    void shouldHaveLinesThatFitBesideCode() throws IOException {
        for (Line line : lines()) {
            if (line.text().length() > LINE && !line.text().strip().startsWith("|")) {
                faults.add(line.fault("has " + line.text().length() + " columns"));
            }
        }

        assertThat(faults).isEmpty();
    }

    private static List<Line> lines() throws IOException {
        List<Line> lines = new ArrayList<>();
        for (Path page : Checkout.filesEndingIn(".md")) {
            boolean program = false;
            int number = 0;
            for (String text : Files.readAllLines(page)) {
                number++;
                if (text.strip().startsWith("```")) {
                    program = !program;
                } else if (!program) {
                    lines.add(new Line(page, number, text));
                }
            }
        }
        assertThat(lines).hasSizeGreaterThan(1_000);
        return lines;
    }

    private static boolean leadsSomewhere(Path from, String target) throws IOException {
        int hash = target.indexOf('#');
        String file = hash < 0 ? target : target.substring(0, hash);
        Path page = file.isEmpty() ? from : from.resolveSibling(file).normalize();
        return Files.exists(page)
                && (hash < 0
                        || !file.isEmpty() && !file.endsWith(".md")
                        || headings(page).contains(target.substring(hash + 1)));
    }

    /** The names by which headings are linked to. */
    private static Set<String> headings(Path page) throws IOException {
        Set<String> names = new HashSet<>();
        for (String line : Files.readAllLines(page)) {
            Matcher heading = HEADING.matcher(line);
            if (heading.matches()) {
                names.add(heading.group(1)
                        .replaceAll("\\[([^]]*)]\\([^)]*\\)", "$1")
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N}_\\- ]", "")
                        .replace(' ', '-'));
            }
        }
        return names;
    }
}
