package io.thalweg.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The page of peers' failures names the tests that keep them out: what does not exist keeps nothing out. */
final class FailurePageTest {
    private static final Pattern TEST = Pattern.compile("`([A-Za-z]+)\\.(should[A-Za-z]+)`");
    private static final Pattern RULE = Pattern.compile("`([A-Z_]{5,})`");

    private static final Map<String, String> SOURCES = new HashMap<>();
    private static String page = "";

    @BeforeAll
    static void read() throws IOException {
        page = Checkout.read("docs/design/known-failures.md");
        for (Path file : Checkout.filesEndingIn(".java")) {
            SOURCES.merge(file.getFileName().toString(), Files.readString(file), String::concat);
        }
    }

    @Test
    void shouldNameTestsThatExist() {
        List<MatchResult> named = TEST.matcher(page).results().toList();

        assertThat(named)
                .hasSizeGreaterThan(40)
                .allSatisfy(test -> assertThat(SOURCES.getOrDefault(test.group(1) + ".java", ""))
                        .as(test.group())
                        .contains("void " + test.group(2) + "("));
    }

    @Test
    void shouldNameRulesThatTheSimulatorIsShownToNeed() throws IOException {
        String mutants = Checkout.read("broker-node/src/test/resources/mutants/transactions.txt");
        List<MatchResult> named = RULE.matcher(page).results().toList();

        assertThat(named)
                .hasSizeGreaterThan(5)
                .allSatisfy(rule -> assertThat(mutants).contains("\n" + rule.group(1) + " violates "));
    }

    @Test
    void shouldHaveARowForEachOfTheKnownFailures() {
        for (int number = 1; number <= 47; number++) {
            assertThat(page).contains("| " + number + " |");
        }
    }
}
