package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The README and the guides for developers show Java code that compiles. */
final class ReadmeTest {

    private static final Path README = Path.of("../../README.md");
    private static final Path EXAMPLES = Path.of("src/test/java/io/thalweg/client/examples");
    private static final Pattern JAVA_BLOCK =
            Pattern.compile("^```java\\n(.*?)^```$", Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern PROGRAM =
            Pattern.compile("^(void main\\(|(public |final )*(class|record) )", Pattern.MULTILINE);
    private static final Path DOCS = Path.of("../../docs");

    /** Pages whose code needs libraries that this module lacks, and the compiled file that each one quotes. */
    private static final Map<String, String> QUOTED = Map.of(
            "schemas.md",
            "../../deploy/tests/system/src/test/java/io/thalweg/system/schemas/SchemasPageIT.java",
            "spring-boot.md",
            "../spring-boot-examples/boot-4/src/main/java/io/thalweg/example/orders/OrderWorker.java");

    /** {@code TutorialPageTest} compares this page with its program. */
    private static final String TUTORIAL = "tutorial.md";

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

        assertThat(Files.readString(Path.of("../../docs/client.md")))
                .contains(example.substring(example.indexOf("/**")));
    }

    @Test
    void shouldShowTheTracingExampleAsItIsCompiled() throws Exception {
        String example = example("TracingExample");

        assertThat(Files.readString(Path.of("../../docs/client.md")))
                .contains(example.substring(example.indexOf("/**")));
    }

    @Test
    void shouldCompileEveryExampleOfTheGuides(@TempDir Path classes) throws IOException {
        List<JavaFileObject> sources = new ArrayList<>();
        try (Stream<Path> files = Files.list(DOCS)) {
            for (String page : files.map(file -> file.getFileName().toString()).toList()) {
                if (page.endsWith(".md") && !page.equals(TUTORIAL) && !QUOTED.containsKey(page)) {
                    for (String block : javaBlocks(page)) {
                        sources.add(source(page.replaceAll("\\W", "_") + sources.size(), block));
                    }
                }
            }
        }
        var errors = new StringWriter();
        var options = List.of("-proc:none", "-d", classes.toString());

        boolean compiled = ToolProvider.getSystemJavaCompiler()
                .getTask(errors, null, null, options, null, sources)
                .call();

        assertThat(sources).hasSizeGreaterThan(10);
        assertThat(compiled).as("%s", errors).isTrue();
    }

    @Test
    void shouldQuoteOnlyCompiledCodeInTheOtherGuides() throws IOException {
        for (var quoted : QUOTED.entrySet()) {
            String source = Files.readString(Path.of(quoted.getValue())).replaceAll("\\s", "");

            assertThat(javaBlocks(quoted.getKey()))
                    .isNotEmpty()
                    .flatMap(block -> List.of(block.splitWithDelimiters("(?m)^import .*", 0)))
                    .allSatisfy(part -> assertThat(source).contains(part.replaceAll("\\s", "")));
        }
    }

    private static List<String> javaBlocks(String page) throws IOException {
        return JAVA_BLOCK
                .matcher(Files.readString(DOCS.resolve(page)))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** A block is a whole program, or imports followed by statements that may use {@code client}. */
    private static JavaFileObject source(String name, String block) {
        String method = "class " + name + " { void run(io.thalweg.client.ThalwegClient client) throws Exception {";
        String code =
                PROGRAM.matcher(block).find() ? block : block.replaceFirst("(import .*\n)*", "$0" + method) + "}}";
        return new SimpleJavaFileObject(URI.create("string:///" + name + ".java"), JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return code;
            }

            @Override
            public boolean isNameCompatible(String simpleName, JavaFileObject.Kind kind) {
                return !simpleName.endsWith("-info");
            }
        };
    }

    private static String example(String name) throws IOException {
        String file = Files.readString(EXAMPLES.resolve(name + ".java"));
        return file.substring(file.indexOf("\nimport ") + 1);
    }
}
