package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** README shows programs that compile: its Java classes are the example files, but for the package statement. */
final class ReadmeTest {

    private static final Path README = Path.of("../../README.md");
    private static final Path EXAMPLES = Path.of("src/test/java/io/thalweg/client/examples");
    private static final Pattern JAVA_BLOCK =
            Pattern.compile("^```java\\n(.*?)^```$", Pattern.MULTILINE | Pattern.DOTALL);

    @Test
    void shouldShowTheExamplesAsTheyAreCompiled() throws IOException {
        // given
        List<String> examples = List.of(example("ProducerExample"));

        // when
        List<String> shown = JAVA_BLOCK
                .matcher(Files.readString(README))
                .results()
                .map((MatchResult block) -> block.group(1))
                .filter(block -> block.contains("class "))
                .toList();

        // then
        assertThat(shown).isEqualTo(examples);
    }

    @Test
    void shouldShowTheConsumerExampleInTheGuideAsItIsCompiled() throws IOException {
        assertThat(Files.readString(Path.of("../../docs/client.md"))).contains(example("GroupConsumerExample"));
    }

    @Test
    void shouldShowTheSecureExampleInTheGuideAsItIsCompiled() throws IOException {
        String example = example("SecureProducerExample");

        assertThat(Files.readString(Path.of("../../docs/client-security.md")))
                .contains(example.substring(example.indexOf("/**")));
    }

    @Test
    void shouldShowTheTracingExampleAsItIsCompiled() throws Exception {
        String example = example("TracingExample");

        assertThat(Files.readString(Path.of("../../docs/client-observability.md")))
                .contains(example.substring(example.indexOf("/**")));
    }

    private static String example(String name) throws IOException {
        String file = Files.readString(EXAMPLES.resolve(name + ".java"));
        return file.substring(file.indexOf("\nimport ") + 1);
    }
}
