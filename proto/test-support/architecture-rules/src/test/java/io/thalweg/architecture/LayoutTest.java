package io.thalweg.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Each top-level directory depends only on those before it. A module can compile only against what its pom declares,
 * in any scope or profile, so the poms are enough to prove it. The one exception is that the Spring Boot examples,
 * like any application, use the test kit in their tests.
 */
final class LayoutTest {
    private static final List<String> ORDER =
            List.of("proto", "client-sdk", "cluster-metadata", "broker-node", "deploy");
    private static final Pattern OWN_ARTIFACT = Pattern.compile("(?m)^  <artifactId>(.+)</artifactId>");
    private static final Pattern ANY_ARTIFACT = Pattern.compile("<artifactId>(thalweg-.+)</artifactId>");
    private static final Pattern MANAGED = Pattern.compile("(?s)<dependencyManagement>.*</dependencyManagement>");
    private static final Pattern TEST_KIT_IN_TESTS = Pattern.compile(
            "<artifactId>thalweg-testkit</artifactId>\\s*(<version>.*</version>\\s*)?<scope>test</scope>");

    /** @param uses its parent and dependencies among our modules */
    private record Pom(String directory, String artifact, List<String> uses) {
        static Pom parse(String directory, String xml) {
            Matcher own = OWN_ARTIFACT.matcher(xml);
            assertThat(own.find())
                    .as("a pom in %s names its artifact", directory)
                    .isTrue();
            String artifact = own.group(1);
            String checked = switch (artifact) {
                // It only names versions.
                case "thalweg-bom" -> MANAGED.matcher(xml).replaceAll("");
                case "thalweg-example-boot-3", "thalweg-example-boot-4" ->
                    TEST_KIT_IN_TESTS.matcher(xml).replaceAll("");
                default -> xml;
            };
            return new Pom(
                    directory,
                    artifact,
                    ANY_ARTIFACT
                            .matcher(checked)
                            .results()
                            .map(use -> use.group(1))
                            .toList());
        }
    }

    @Test
    void shouldDependOnlyOnEarlierDirectories() throws IOException {
        List<Pom> poms = new ArrayList<>();
        for (Path file : Checkout.filesEndingIn("pom.xml")) {
            Path relative = Checkout.ROOT.relativize(file);
            if (relative.getNameCount() > 1 && relative.endsWith("pom.xml")) {
                poms.add(Pom.parse(relative.getName(0).toString(), Files.readString(file)));
            }
        }

        assertThat(poms).extracting(Pom::directory).hasSameElementsAs(ORDER);
        assertThat(violations(poms)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "client, broker-node, compile",
        "client, testkit, test",
        "spring-boot-starter, testkit, provided",
        "bom, testkit, compile",
        "example-boot-4, testkit, compile",
        "example-boot-4, broker-node, test"
    })
    void shouldReportADependencyOnALaterDirectory(String user, String used, String scope) {
        assertThat(violationsOfUse(user, used, scope)).containsExactly("thalweg-" + user + " uses thalweg-" + used);
    }

    @Test
    void shouldAllowTheTestKitInTheTestsOfASpringBootExample() {
        assertThat(violationsOfUse("example-boot-4", "testkit", "test")).isEmpty();
    }

    private static List<String> violationsOfUse(String inClientSdk, String inBrokerNode, String scope) {
        return violations(List.of(
                Pom.parse("broker-node", "  <artifactId>thalweg-" + inBrokerNode + "</artifactId>"),
                Pom.parse("client-sdk", """
                          <artifactId>thalweg-%s</artifactId>
                              <artifactId>thalweg-%s</artifactId>
                              <scope>%s</scope>
                        """.formatted(inClientSdk, inBrokerNode, scope))));
    }

    private static List<String> violations(List<Pom> poms) {
        Map<String, Integer> positions =
                poms.stream().collect(Collectors.toMap(Pom::artifact, pom -> ORDER.indexOf(pom.directory())));
        List<String> violations = new ArrayList<>();
        for (Pom pom : poms) {
            for (String used : pom.uses()) {
                if (positions.getOrDefault(used, Integer.MAX_VALUE) > ORDER.indexOf(pom.directory())) {
                    violations.add(pom.artifact() + " uses " + used);
                }
            }
        }
        return violations;
    }
}
