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

/**
 * Each top-level directory depends only on those before it. A module can compile only against what its pom declares,
 * in any scope or profile, so the poms are enough to prove it.
 */
final class LayoutTest {
    private static final List<String> ORDER =
            List.of("proto", "cluster-metadata", "broker-node", "client-sdk", "deploy");
    private static final Pattern OWN_ARTIFACT = Pattern.compile("(?m)^  <artifactId>(.+)</artifactId>");
    private static final Pattern ANY_ARTIFACT = Pattern.compile("<artifactId>(thalweg-.+)</artifactId>");

    /** @param uses its parent and dependencies among our modules */
    private record Pom(String directory, String artifact, List<String> uses) {
        static Pom parse(String directory, String xml) {
            Matcher own = OWN_ARTIFACT.matcher(xml);
            assertThat(own.find())
                    .as("a pom in %s names its artifact", directory)
                    .isTrue();
            return new Pom(
                    directory,
                    own.group(1),
                    ANY_ARTIFACT.matcher(xml).results().map(use -> use.group(1)).toList());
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

    @Test
    void shouldReportADependencyOnALaterDirectory() {
        Pom client = Pom.parse("client-sdk", "  <artifactId>thalweg-client</artifactId>");
        Pom broker = Pom.parse("broker-node", """
                  <artifactId>thalweg-broker-node</artifactId>
                      <artifactId>thalweg-client</artifactId>
                """);

        assertThat(violations(List.of(client, broker))).containsExactly("thalweg-broker-node uses thalweg-client");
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
