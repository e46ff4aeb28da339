package io.thalweg.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.thalweg.broker.config.HostPort;
import io.thalweg.broker.config.ServerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Overlays that rename the base give clusters that share a namespace and nothing else. */
final class SeveralClustersTest {

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({"billing-,''", "'',-billing"})
    void shouldLeadToTheOwnBrokersOnly(String prefix, String suffix) throws Exception {
        assumeTrue(Kustomize.isInstalled(), "kubectl is not installed");
        List<JsonNode> first = overlay("namePrefix: '" + prefix + "'\nnameSuffix: '" + suffix + "'\n");
        List<JsonNode> second = overlay("namePrefix: other-\n");
        StatefulSet set = model(first, StatefulSet.class);
        String name = prefix + "thalweg" + suffix;
        String headless = prefix + "thalweg-headless" + suffix;

        ServerSettings settings = settings(first, set, 2);

        assertThat(set.getMetadata().getName()).isEqualTo(name);
        assertThat(set.getSpec().getServiceName()).isEqualTo(headless);
        assertThat(settings.quorum().voters())
                .extracting("host")
                .containsExactly(name + "-1." + headless, name + "-2." + headless, name + "-3." + headless);
        assertThat(settings.listeners().client().advertised())
                .isEqualTo(new HostPort(name + "-2." + headless + ".default.svc", 7400));
        assertThat(settings.listeners().peer().advertised()).isEqualTo(new HostPort(name + "-2." + headless, 7401));

        Map<String, String> labels = set.getSpec().getTemplate().getMetadata().getLabels();
        assertThat(selectors(first))
                .hasSize(4)
                .allSatisfy(selector -> assertThat(labels).containsAllEntriesOf(selector));
        assertThat(selectors(second)).noneSatisfy(selector -> assertThat(labels).containsAllEntriesOf(selector));
    }

    /** Kubernetes lets nobody change these fields of a StatefulSet, and finds volumes by the names of claims. */
    @Test
    void shouldKeepTheFieldsThatARunningInstallationCannotChange() throws Exception {
        assumeTrue(Kustomize.isInstalled(), "kubectl is not installed");
        StatefulSet set = model(overlay(""), StatefulSet.class);

        assertThat(set.getMetadata().getName()).isEqualTo("thalweg");
        assertThat(set.getSpec().getServiceName()).isEqualTo("thalweg-headless");
        assertThat(set.getSpec().getPodManagementPolicy()).isEqualTo("Parallel");
        assertThat(set.getSpec().getSelector().getMatchLabels())
                .isEqualTo(Map.of("app.kubernetes.io/name", "thalweg", "app.kubernetes.io/part-of", "thalweg"));
        assertThat(set.getSpec().getVolumeClaimTemplates())
                .extracting("metadata.name")
                .containsExactly("data");
    }

    private List<JsonNode> overlay(String names) throws IOException, InterruptedException {
        return render("apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources: [base]\n" + names);
    }

    private List<JsonNode> render(String kustomization) throws IOException, InterruptedException {
        Path base = Files.createDirectories(folder.resolve("base"));
        try (Stream<Path> files = Files.list(KubernetesManifests.FOLDER)) {
            for (Path file : files.toList()) {
                Files.writeString(base.resolve(file.getFileName()), Files.readString(file));
            }
        }
        Files.writeString(folder.resolve("kustomization.yaml"), kustomization);
        return Kustomize.render(folder);
    }

    private ServerSettings settings(List<JsonNode> objects, StatefulSet set, int pod) throws Exception {
        String properties = objects.stream()
                .map(object -> object.at("/data/thalweg.properties"))
                .filter(JsonNode::isString)
                .findFirst()
                .orElseThrow()
                .stringValue();
        Path file = Files.writeString(folder.resolve("thalweg.properties"), properties);
        Map<String, String> environment = KubernetesManifests.environment(
                set, set.getSpec().getTemplate().getSpec().getContainers().get(0), pod);
        return ServerSettings.load(file, environment, List.of());
    }

    private static List<Map<String, String>> selectors(List<JsonNode> objects) throws IOException {
        return List.of(
                model(objects, StatefulSet.class).getSpec().getSelector().getMatchLabels(),
                model(objects, PodDisruptionBudget.class)
                        .getSpec()
                        .getSelector()
                        .getMatchLabels(),
                models(objects, Service.class).get(0).getSpec().getSelector(),
                models(objects, Service.class).get(1).getSpec().getSelector());
    }

    private static <T> T model(List<JsonNode> objects, Class<T> type) throws IOException {
        return models(objects, type).get(0);
    }

    private static <T> List<T> models(List<JsonNode> objects, Class<T> type) throws IOException {
        StrictYaml yaml = new StrictYaml();
        List<T> models = new ArrayList<>();
        for (JsonNode object : objects) {
            if (object.get("kind").stringValue().equals(type.getSimpleName())) {
                models.add(yaml.model(object, type));
            }
        }
        return models;
    }
}
