package io.thalweg.deploy;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SettingsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** The objects of one overlay, found by the names that they have without prefix and suffix. */
final class RenderedOverlay {
    private final Path folder;
    private final List<JsonNode> objects;
    private final StatefulSet set;

    /** @param folder a copy, into which the brokers' settings are written */
    RenderedOverlay(Path folder) throws IOException, InterruptedException {
        this(folder, Kustomize.render(folder));
    }

    RenderedOverlay(Path folder, List<JsonNode> objects) throws IOException {
        this.folder = folder;
        this.objects = objects;
        this.set = new StrictYaml().model(objects("StatefulSet").get(0), StatefulSet.class);
    }

    StatefulSet set() {
        return set;
    }

    Container container() {
        return set.getSpec().getTemplate().getSpec().getContainers().get(0);
    }

    String renamed(String name) {
        return set.getMetadata().getName().replace("thalweg", name);
    }

    List<JsonNode> objects() {
        return objects;
    }

    List<JsonNode> objects(String kind) {
        return objects.stream()
                .filter(object -> object.get("kind").stringValue().equals(kind))
                .toList();
    }

    JsonNode object(String kind, String name) {
        return objects(kind).stream()
                .filter(object -> object.at("/metadata/name").stringValue().equals(renamed(name)))
                .findFirst()
                .orElseThrow();
    }

    /** What the server reads in that pod. */
    ServerSettings settings(int pod) throws IOException, SettingsException {
        Path file = Files.writeString(
                folder.resolve("thalweg.properties"),
                objects.stream()
                        .map(object -> object.at("/data/thalweg.properties"))
                        .filter(JsonNode::isString)
                        .findFirst()
                        .orElseThrow()
                        .stringValue());
        Map<String, String> environment = KubernetesManifests.environment(set, container(), pod);
        String rack = environment.get("THALWEG_BROKER_RACK_FILE");
        if (rack != null) {
            KubernetesManifests.writeDownwardApi(volumeOf(Path.of(rack)), KubernetesManifests.fields(set, pod), folder);
            environment.put(
                    "THALWEG_BROKER_RACK_FILE", folder + "/" + Path.of(rack).getFileName());
        }
        return ServerSettings.load(file, environment, List.of());
    }

    /** The volume that holds this file. It must be mounted whole, or the kubelet would never update it. */
    Volume volumeOf(Path file) {
        VolumeMount mount = container().getVolumeMounts().stream()
                .filter(each -> Path.of(each.getMountPath()).equals(file.getParent()) && each.getSubPath() == null)
                .findFirst()
                .orElseThrow();
        return set.getSpec().getTemplate().getSpec().getVolumes().stream()
                .filter(volume -> volume.getName().equals(mount.getName()))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public String toString() {
        return folder.getFileName().toString();
    }
}
