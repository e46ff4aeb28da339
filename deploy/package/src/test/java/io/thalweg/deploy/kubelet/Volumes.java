package io.thalweg.deploy.kubelet;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.thalweg.broker.net.certificate.CertificateRequest;
import io.thalweg.broker.net.certificate.IssuedCertificate;
import io.thalweg.broker.net.certificate.LocalAuthority;
import io.thalweg.deploy.KubernetesManifests;
import io.thalweg.deploy.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Claims, ConfigMaps and Secrets as folders. Plays cert-manager too, with one authority for all. */
final class Volumes {
    private final Path folder;
    private final LocalAuthority authority = LocalAuthority.create("mini-kubelet");

    Volumes(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
    }

    String authorityPem() {
        return authority.certificatePem();
    }

    void putSecret(String name, String key, String value) throws IOException {
        put("secret-" + name, key, value);
    }

    void putConfigMap(JsonNode map) throws IOException {
        for (Map.Entry<String, JsonNode> entry : map.get("data").properties()) {
            put(
                    "config-" + map.at("/metadata/name").stringValue(),
                    entry.getKey(),
                    entry.getValue().stringValue());
        }
    }

    void issue(JsonNode certificate) throws IOException {
        String secret = certificate.at("/spec/secretName").stringValue();
        List<String> names = certificate.at("/spec/dnsNames").values().stream()
                .map(JsonNode::stringValue)
                .toList();
        if (!names.isEmpty() && Files.notExists(folder.resolve("secret-" + secret))) {
            IssuedCertificate issued = authority.issue(CertificateRequest.of(
                    certificate.at("/spec/commonName").stringValue(),
                    names,
                    CertificateRequest.Usage.SERVER_AND_CLIENT));
            putSecret(secret, "tls.crt", issued.certificatePem());
            putSecret(secret, "tls.key", issued.keyPem());
            putSecret(secret, "ca.crt", authorityPem());
        }
    }

    void deleteClaim(String name) throws IOException {
        Files.move(folder.resolve("claim-" + name), emptyDir().resolve("deleted"));
    }

    Path emptyDir() throws IOException {
        return Files.setPosixFilePermissions(
                Files.createTempDirectory(folder, "empty-"), PosixFilePermissions.fromString("rwxrwxrwx"));
    }

    List<ContainerSpec.Mount> mounts(StatefulSet set, int ordinal) throws Exception {
        PodSpec pod = set.getSpec().getTemplate().getSpec();
        String group = pod.getSecurityContext().getFsGroup().toString();
        Map<String, Path> sources = new HashMap<>();
        for (var template : set.getSpec().getVolumeClaimTemplates()) {
            String name = template.getMetadata().getName();
            sources.put(name, claim(name + "-" + set.getMetadata().getName() + "-" + ordinal, group));
        }
        for (Volume volume : pod.getVolumes()) {
            sources.put(volume.getName(), source(volume, group, KubernetesManifests.fields(set, ordinal)));
        }
        return Pod.containerOf(set).getVolumeMounts().stream()
                .map(mount -> new ContainerSpec.Mount(
                        requireNonNull(sources.get(mount.getName())),
                        mount.getMountPath(),
                        Boolean.TRUE.equals(mount.getReadOnly())))
                .toList();
    }

    /** A new one is like a fresh ext4 that belongs to root and the pod's fsGroup. */
    private Path claim(String name, String group) throws Exception {
        Path claim = folder.resolve("claim-" + name);
        if (Files.notExists(claim)) {
            Program.run("install", "-d", "-g", group, "-m", "2775", claim.toString(), claim + "/lost+found")
                    .succeeded();
        }
        return claim;
    }

    private Path source(Volume volume, String group, Map<String, String> fields) throws Exception {
        if (volume.getConfigMap() != null) {
            return folder.resolve("config-" + volume.getConfigMap().getName());
        }
        Path own = emptyDir();
        if (volume.getSecret() != null) {
            String mode = Integer.toOctalString(volume.getSecret().getDefaultMode());
            try (Stream<Path> files =
                    Files.list(folder.resolve("secret-" + volume.getSecret().getSecretName()))) {
                for (Path file : files.toList()) {
                    Program.run("install", "-g", group, "-m", mode, file.toString(), own.toString())
                            .succeeded();
                }
            }
        } else if (volume.getDownwardAPI() != null) {
            KubernetesManifests.writeDownwardApi(volume, fields, own);
        } else {
            assertThat(volume.getEmptyDir())
                    .as("a supported kind of volume: %s", volume)
                    .isNotNull();
        }
        return own;
    }

    private void put(String object, String key, String value) throws IOException {
        Files.writeString(Files.createDirectories(folder.resolve(object)).resolve(key), value);
    }
}
