package io.thalweg.example.tutorial;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The Java blocks of the tutorial are excerpts of this module. .ci/run compares its text blocks with the output. */
final class TutorialPageTest {
    private static final Path PAGE = Path.of("../../docs/tutorial.md");
    private static final Path SOURCES = Path.of("src/main/java/io/thalweg/example/tutorial");
    private static final Pattern JAVA_BLOCK =
            Pattern.compile("^```java\\n(.*?)^```$", Pattern.MULTILINE | Pattern.DOTALL);

    @Test
    void shouldShowOnlyCodeThatIsCompiled() throws IOException {
        StringBuilder sources = new StringBuilder();
        try (Stream<Path> files = Files.list(SOURCES)) {
            for (Path file : files.toList()) {
                sources.append(unindented(Files.readString(file)));
            }
        }

        List<String> excerpts = JAVA_BLOCK
                .matcher(Files.readString(PAGE))
                .results()
                .map(block -> unindented(block.group(1)))
                .toList();

        assertThat(excerpts).hasSizeGreaterThan(5);
        assertThat(excerpts.stream().filter(excerpt -> sources.indexOf(excerpt) < 0))
                .as("excerpts that are in no file of %s", SOURCES)
                .isEmpty();
    }

    /** The line breaks at both ends make an excerpt match whole lines only. */
    private static String unindented(String code) {
        return code.lines().map(String::strip).collect(Collectors.joining("\n", "\n", "\n"));
    }
}
