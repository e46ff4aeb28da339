package io.thalweg.deploy;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The objects of {@code deploy/kubernetes/base} with the labels that kustomize adds to them. */
public final class KubernetesManifests {

    static final Path FOLDER = Path.of("../../deploy/kubernetes/base");

    /** The content of the ConfigMap that the user creates. */
    static final String CLUSTER_ID = "00112233-4455-6677-8899-aabbccddeeff";

    private final StrictYaml yaml = new StrictYaml();

    /** The kustomization itself, a format of its own that has no model here. */
    JsonNode kustomization() throws IOException {
        return yaml.tree(Files.readString(FOLDER.resolve("kustomization.yaml")));
    }

    StatefulSet statefulSet() throws IOException {
        ObjectNode document = document("statefulset.yaml");
        ObjectNode spec = document.withObject("/spec");
        addLabels(spec.withObject("/selector").withObject("/matchLabels"));
        addLabels(spec.withObject("/template").withObject("/metadata").withObject("/labels"));
        return yaml.model(document, StatefulSet.class);
    }

    Service service(String file) throws IOException {
        ObjectNode document = document(file);
        addLabels(document.withObject("/spec").withObject("/selector"));
        return yaml.model(document, Service.class);
    }

    Service clientService() throws IOException {
        return service("service-client.yaml");
    }

    Service headlessService() throws IOException {
        return service("service-headless.yaml");
    }

    /** Kustomize fills this selector only where the file has one, be it empty. */
    PodDisruptionBudget budget() throws IOException {
        ObjectNode document = document("poddisruptionbudget.yaml");
        JsonNode selector = document.at("/spec/selector/matchLabels");
        if (selector.isObject()) {
            addLabels((ObjectNode) selector);
        }
        return yaml.model(document, PodDisruptionBudget.class);
    }

    ServiceAccount serviceAccount() throws IOException {
        return yaml.model(document("serviceaccount.yaml"), ServiceAccount.class);
    }

    private ObjectNode document(String file) throws IOException {
        return (ObjectNode) yaml.tree(Files.readString(FOLDER.resolve(file)));
    }

    private void addLabels(ObjectNode target) throws IOException {
        labels().forEach(target::put);
    }

    private Map<String, String> labels() throws IOException {
        Map<String, String> labels = new TreeMap<>();
        for (Map.Entry<String, JsonNode> label :
                kustomization().at("/labels/0/pairs").properties()) {
            labels.put(label.getKey(), label.getValue().stringValue());
        }
        return labels;
    }

    public static String namespace(HasMetadata object) {
        return Objects.requireNonNullElse(object.getMetadata().getNamespace(), "default");
    }

    public static int port(Container container, String name) {
        return container.getPorts().stream()
                .filter(port -> port.getName().equals(name))
                .findFirst()
                .orElseThrow()
                .getContainerPort();
    }

    /** Pods are spread over three zones. */
    static String zone(int pod) {
        return "zone-" + "abc".charAt((pod - 1) % 3);
    }

    /** What the downward API tells the pod of that number. */
    public static Map<String, String> fields(StatefulSet set, int pod) {
        return Map.of(
                "metadata.name",
                set.getMetadata().getName() + "-" + pod,
                "metadata.namespace",
                namespace(set),
                "metadata.labels['apps.kubernetes.io/pod-index']",
                Integer.toString(pod),
                "metadata.labels['topology.kubernetes.io/zone']",
                zone(pod));
    }

    public static void writeDownwardApi(Volume volume, Map<String, String> fields, Path folder) throws IOException {
        for (var item : volume.getDownwardAPI().getItems()) {
            Files.writeString(
                    folder.resolve(item.getPath()),
                    fields.getOrDefault(item.getFieldRef().getFieldPath(), ""));
        }
    }

    /** The environment of the broker process in the pod with that number, after the kubelet and the launcher. */
    public static Map<String, String> environment(StatefulSet set, Container container, int pod) {
        Map<String, String> known = fields(set, pod);
        Map<String, String> environment = new HashMap<>();
        if (container.getEnvFrom().stream()
                .anyMatch(source -> source.getConfigMapRef() != null
                        && source.getConfigMapRef()
                                .getName()
                                .equals(set.getMetadata().getName().replace("thalweg", "thalweg-cluster")))) {
            environment.put("THALWEG_CLUSTER_ID", CLUSTER_ID);
        }
        for (EnvVar variable : container.getEnv()) {
            String value = variable.getValue();
            if (value == null) {
                String field = variable.getValueFrom().getFieldRef().getFieldPath();
                value = known.getOrDefault(field, "no field " + field);
            }
            for (Map.Entry<String, String> earlier : Map.copyOf(environment).entrySet()) {
                value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
            }
            environment.put(variable.getName(), value);
        }
        environment.remove("THALWEG_COMMAND_JAVA_OPTS");
        return environment;
    }
}
