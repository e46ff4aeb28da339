package io.thalweg.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Nodes never pull the default image name, and may pull every other. */
final class ImageNameTest {
    private static final String DIGEST = "sha256:" + "a".repeat(64);

    @TempDir
    private Path folder;

    @BeforeAll
    static void requirePrograms() {
        assumeTrue(Kustomize.isInstalled() && Program.isInstalled("helm"), "kubectl or helm is not installed");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            namespace: other | Never
            images: [{name: thalweg/thalweg, newTag: loaded}] | Never
            images: [{name: thalweg/thalweg, newName: registry.example.com/thalweg/thalweg}] | ''
            images: [{name: thalweg/thalweg, newName: mine, newTag: latest}] | ''
            components: [../../components/own-image] | ''
            """)
    void shouldChooseThePullPolicyOfAnOverlayByItsImage(String line, String policy) throws Exception {
        Overlays overlays = new Overlays(folder);
        overlays.write(
                "zones", "resources: [../../base]\ncomponents: [../../components/rack, ../../components/zone-lookup]");

        RenderedOverlay overlay =
                new RenderedOverlay(overlays.write("mine", "resources: [../zones]\nnamePrefix: a-\n" + line));

        assertThat(all(overlay.objects(), "imagePullPolicy")).containsExactly(policy, policy);
        assertThat(overlay.objects("Namespace")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "thalweg/thalweg:loaded, IfNotPresent, '', Never",
        "registry.example.com/t:1, Always, '', Always",
        "registry.example.com/t:1, IfNotPresent, ../../components/own-image, IfNotPresent"
    })
    void shouldPullAPatchedImageOnlyOnRequest(String image, String patched, String component, String policy)
            throws Exception {
        Path overlay = new Overlays(folder).write("mine", """
                resources: [../../base]
                components: [%s]
                patches:
                  - target: {kind: StatefulSet}
                    patch: |-
                      - {op: replace, path: /spec/template/spec/containers/0/image, value: "%s"}
                      - {op: add, path: /spec/template/spec/containers/0/imagePullPolicy, value: %s}
                """.formatted(component, image, patched));

        assertThat(all(Kustomize.render(overlay), "imagePullPolicy")).containsExactly(policy);
    }

    @ParameterizedTest
    @ValueSource(strings = {"namespace: other", "components: [../../components/own-image]"})
    void shouldPullTheDefaultNameInNoneOfSeveralClusters(String line) throws Exception {
        Overlays overlays = new Overlays(folder);
        overlays.write("a", "resources: [../../base]\nnamePrefix: a-");
        overlays.write("b", "resources: [../../base]\nnamePrefix: b-\n" + line);

        List<JsonNode> objects = Kustomize.render(overlays.write("both", "resources: [../a, ../b]"));

        assertThat(all(objects, "imagePullPolicy")).containsExactly("Never", "Never");
    }

    @Test
    void shouldPullASidecarWithoutAPolicyButNotTheDefaultName() throws Exception {
        Path overlay = new Overlays(folder).write("mine", """
                resources: [../../base]
                patches:
                  - target: {kind: StatefulSet}
                    patch: |-
                      - {op: add, path: /spec/template/spec/containers/-, value: {name: sidecar, image: "other:1"}}
                """);

        List<JsonNode> objects = Kustomize.render(overlay);

        assertThat(all(objects, "image")).hasSize(2).endsWith("other:1");
        assertThat(all(objects, "imagePullPolicy")).containsExactly("Never");
    }

    @Test
    void shouldPullTheDefaultNameInNoPodOfTheChart() throws Exception {
        List<JsonNode> objects = Helm.render(
                "thalweg",
                Helm.WITH_HOOKS,
                "--set=image.pullPolicy=IfNotPresent,rackFromZone=true,zoneLookup=true,apply.document=a",
                "--set=backup.enabled=true,backup.claimName=a,mirror.enabled=true,mirror.source.bootstrap=a:1");

        assertThat(all(objects, "imagePullPolicy"))
                .hasSameSizeAs(all(objects, "image"))
                .containsOnly("Never");
    }

    @Test
    void shouldNameThePublishedImageUnlessTheUserChoosesAnother() throws Exception {
        Overlays overlays = new Overlays(folder);
        String name = "registry.example.com/t";
        String other = DIGEST.replace("aa", "bb");
        Program.run("cp", "-R", Overlays.DEPLOY + "/helm", Overlays.DEPLOY + "/compose", folder.toString())
                .succeeded();

        Program.run(Overlays.DEPLOY + "/kubernetes/set-image.sh", folder.toString(), name, DIGEST)
                .succeeded();

        List<JsonNode> overlay = Kustomize.render(overlays.shipped("../published/plaintext-one-broker"));
        for (List<JsonNode> objects : List.of(overlay, published("replicas=3"))) {
            assertThat(all(objects, "image"))
                    .singleElement()
                    .asString()
                    .startsWith(name)
                    .endsWith("@" + DIGEST);
            assertThat(all(objects, "imagePullPolicy")).doesNotContain("Never");
        }
        assertThat(all(published("image.tag=own"), "image")).containsExactly(name + ":own");
        assertThat(all(published("image.digest=" + other), "image")).containsExactly(name + "@" + other);
        assertThat(published("image.repository=thalweg/thalweg")).isEqualTo(Helm.render("thalweg"));
        for (String file : List.of("compose/one-broker.yaml", "compose/three-brokers.yaml")) {
            assertThat(Files.readString(Overlays.DEPLOY.resolve(file))).contains("pull_policy: never");
            assertThat(Files.readString(folder.resolve(file)))
                    .contains(name, DIGEST)
                    .doesNotContain("pull_policy");
        }
    }

    private List<JsonNode> published(String values) throws Exception {
        return Helm.render(folder.resolve("helm/thalweg"), "thalweg", "--set", values);
    }

    private static List<String> all(List<JsonNode> objects, String field) {
        return objects.stream()
                .flatMap(object -> object.findValuesAsString(field).stream())
                .toList();
    }
}
