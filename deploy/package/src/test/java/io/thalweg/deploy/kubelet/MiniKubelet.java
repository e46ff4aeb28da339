package io.thalweg.deploy.kubelet;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.thalweg.deploy.KubernetesManifests;
import io.thalweg.deploy.Overlays;
import io.thalweg.deploy.Program;
import io.thalweg.deploy.StrictYaml;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/**
 * Does for rendered manifests what the StatefulSet controller and the kubelet do, a step for each call. Unlike those it
 * restarts no container by itself: a broker that ends unasked fails the test.
 */
final class MiniKubelet {
    static final Duration PATIENCE = Duration.ofMinutes(5);
    static final Path THIS_BUILD = Overlays.DEPLOY.resolve("..").normalize();

    private final Path folder;
    private final PodNetwork network = new PodNetwork();
    private final ClusterDns dns;
    private final Volumes volumes;
    private final StrictYaml yaml = new StrictYaml();
    private final Map<String, Service> services = new TreeMap<>();
    private final Map<String, Pod> pods = new TreeMap<>();
    private final List<RunningContainer> started = new ArrayList<>();

    MiniKubelet(Path folder) throws Exception {
        this.folder = folder;
        this.dns = new ClusterDns(folder.resolve("names"));
        this.volumes = new Volumes(folder.resolve("volumes"));
    }

    ClusterDns dns() {
        return dns;
    }

    Volumes volumes() {
        return volumes;
    }

    Pod pod(String name) {
        return requireNonNull(pods.get(name), name);
    }

    /** {@code kubectl apply} and {@code rollout status}, with the image of that build. */
    void apply(List<JsonNode> objects, Path build) throws Exception {
        List<StatefulSet> sets = new ArrayList<>();
        for (JsonNode object : objects) {
            switch (object.get("kind").stringValue()) {
                case "StatefulSet" -> sets.add(yaml.model(object, StatefulSet.class));
                case "Service" ->
                    services.put(object.at("/metadata/name").stringValue(), yaml.model(object, Service.class));
                case "ConfigMap" -> volumes.putConfigMap(object);
                case "Certificate" -> volumes.issue(object);
                default -> {}
            }
        }
        publish();
        for (StatefulSet set : sets) {
            scale(set, build);
            for (Pod pod : highestFirst(set)) {
                assertThat(set.getSpec())
                        .as("what an API server lets nobody change")
                        .usingRecursiveComparison()
                        .comparingOnlyFields("selector", "serviceName", "podManagementPolicy", "volumeClaimTemplates")
                        .isEqualTo(pod.set().getSpec());
                if (!pod.set().getSpec().getTemplate().equals(set.getSpec().getTemplate())) {
                    delete(pod.name());
                    awaitReady(create(set, pod.ordinal(), build));
                }
            }
        }
    }

    private void scale(StatefulSet set, Path build) throws Exception {
        assertThat(set.getSpec().getPodManagementPolicy()).isEqualTo("Parallel");
        int first = set.getSpec().getOrdinals().getStart();
        int end = first + set.getSpec().getReplicas();
        for (int ordinal = first; ordinal < end; ordinal++) {
            if (!pods.containsKey(set.getMetadata().getName() + "-" + ordinal)) {
                create(set, ordinal, build);
            }
        }
        for (Pod pod : highestFirst(set)) {
            if (pod.ordinal() < end) {
                awaitReady(pod);
            } else {
                delete(pod.name());
            }
        }
    }

    private List<Pod> highestFirst(StatefulSet set) {
        return pods.values().stream()
                .filter(pod -> pod.set()
                        .getMetadata()
                        .getName()
                        .equals(set.getMetadata().getName()))
                .sorted(Comparator.comparingInt(Pod::ordinal).reversed())
                .toList();
    }

    private Pod create(StatefulSet set, int ordinal, Path build) throws Exception {
        Container container = Pod.containerOf(set);
        var user = set.getSpec().getTemplate().getSpec().getSecurityContext();
        ContainerSpec spec = new ContainerSpec(
                build,
                network.attach(),
                dns.seenFrom(KubernetesManifests.namespace(set)),
                user.getRunAsUser() + ":" + user.getRunAsGroup(),
                volumes.mounts(set, ordinal),
                KubernetesManifests.environment(set, container, ordinal));
        String name = set.getMetadata().getName() + "-" + ordinal;
        Pod pod = new Pod(set, ordinal, start(name, spec, ContainerSpec.LAUNCHER, container.getArgs()), false);
        update(pod);
        return pod;
    }

    private void awaitReady(Pod pod) throws Exception {
        Container container = Pod.containerOf(pod.set());
        for (Probe probe :
                List.of(container.getStartupProbe(), container.getReadinessProbe(), container.getLivenessProbe())) {
            var request = probe.getHttpGet();
            pod.running()
                    .awaitThat(
                            request.getPath() + " answers",
                            () -> get(pod, request.getPort().getStrVal(), request.getPath())
                                            .exitCode()
                                    == 0);
        }
        update(pod.withReady(true));
    }

    Program get(Pod pod, String port, String path) throws Exception {
        return network.get(pod.sandbox(), pod.port(port), path);
    }

    /** A broker that runs must stop in order within the grace period. The next {@link #apply} makes the pod again. */
    void delete(String name) throws Exception {
        Pod pod = pod(name);
        update(pod.withReady(false));
        if (pod.running().process().isAlive()) {
            pod.running().terminate();
            long grace = pod.set().getSpec().getTemplate().getSpec().getTerminationGracePeriodSeconds();
            assertThat(pod.running().awaitExit(Duration.ofSeconds(grace)))
                    .as("exit code of %s", name)
                    .isZero();
        }
        network.detach(pod.sandbox());
        pods.remove(name);
        publish();
    }

    /** The pod goes silent. Its name leads to its address until it is deleted. */
    void loseNodeOf(String name) throws Exception {
        Pod pod = pod(name);
        network.detach(pod.sandbox());
        pod.running().kill();
        update(pod.withReady(false));
    }

    /** {@code kubectl exec POD -- thalweg …} */
    Program exec(String name, String command) throws Exception {
        List<String> words = List.of((command + " --timeout 2m").split(" ", -1));
        return Program.run(pod(name).running().spec().command(ContainerSpec.LAUNCHER, words));
    }

    /** The port of the pods to which that port of a Service leads. */
    int targetPort(String name, int port) {
        Service service = requireNonNull(services.get(name), name);
        ServicePort found = service.getSpec().getPorts().stream()
                .filter(each -> each.getPort() == port)
                .findFirst()
                .orElseThrow();
        return pods.values().stream()
                .filter(pod -> pod.isEndpointOf(service))
                .findFirst()
                .orElseThrow()
                .port(found.getTargetPort().getStrVal());
    }

    /** Runs a class of these tests in a pod of its own, which has those files in {@code /tmp}. */
    RunningContainer run(Class<?> main, Path names, Map<String, String> files, List<String> arguments)
            throws Exception {
        Path temporary = volumes.emptyDir();
        for (Map.Entry<String, String> file : files.entrySet()) {
            Files.writeString(temporary.resolve(file.getKey()), file.getValue());
        }
        var mounts = List.of(
                new ContainerSpec.Mount(temporary, "/tmp", false),
                new ContainerSpec.Mount(Path.of("target/test-classes").toAbsolutePath(), "/app/tests", true));
        ContainerSpec spec = new ContainerSpec(THIS_BUILD, network.attach(), names, "20000:20000", mounts, Map.of());
        List<String> words = new ArrayList<>(
                List.of("-Xmx128m", "-XX:+UseSerialGC", "-cp", "/app/libs/*:/app/tests", main.getName()));
        words.addAll(arguments);
        return start(main.getSimpleName(), spec, ContainerSpec.JAVA_HOME + "/bin/java", words);
    }

    private RunningContainer start(String name, ContainerSpec spec, String program, List<String> arguments)
            throws IOException {
        Path log = folder.resolve(name + "@" + spec.sandbox().address() + ".log");
        Process process = spec.command(program, arguments)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        RunningContainer container = new RunningContainer(spec, process, log);
        started.add(container);
        return container;
    }

    private void update(Pod pod) throws IOException {
        pods.put(pod.name(), pod);
        publish();
    }

    private void publish() throws IOException {
        dns.publish(services.values(), pods.values());
    }

    void stop() throws Exception {
        for (RunningContainer container : started) {
            container.kill();
        }
        network.delete();
    }
}
