package io.thalweg.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Everything that is built from this checkout has the version of the root pom. */
final class VersionTest {
    private static final Pattern ROOT_VERSION = Pattern.compile("<revision>(.+)</revision>");
    private static final Pattern OUR_VERSION =
            Pattern.compile("<artifactId>thalweg[a-z0-9-]*</artifactId>\\s*<version>([0-9][^<]*)<");

    private final String version;

    VersionTest() throws IOException {
        version = ROOT_VERSION
                .matcher(Checkout.read("pom.xml"))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }

    @Test
    void shouldBeTheSameInChartManifestsAndNpmPackage() throws IOException {
        assertThat(Checkout.read("deploy/helm/thalweg/Chart.yaml"))
                .contains("\nversion: " + version + "\n", "\nappVersion: " + version + "\n");
        assertThat(Checkout.read("deploy/kubernetes/base/kustomization.yaml")).contains("newTag: " + version + "\n");
        for (String file : new String[] {
            "deploy/compose/one-broker.yaml", "deploy/compose/three-brokers.yaml", "docs/operations/install.md"
        }) {
            assertThat(Checkout.read(file)).contains(" thalweg/thalweg:" + version);
        }
        assertThat(Checkout.read("client-sdk/node/package.json")).contains("\"version\": \"" + version + "\"");
    }

    @Test
    void shouldBeTheSameInPomsAndDocuments() throws IOException {
        String script = Checkout.read(".ci/set-version");
        for (String suffix : new String[] {"pom.xml", ".md"}) {
            for (Path file : Checkout.filesEndingIn(suffix)) {
                if (file.endsWith("dependency-reduced-pom.xml")) {
                    // An earlier build has generated it.
                    continue;
                }
                for (MatchResult named :
                        OUR_VERSION.matcher(Files.readString(file)).results().toList()) {
                    assertThat(named.group(1)).as(file.toString()).isEqualTo(version);
                    assertThat(script).contains(Checkout.ROOT.relativize(file).toString());
                }
            }
        }
    }
}
