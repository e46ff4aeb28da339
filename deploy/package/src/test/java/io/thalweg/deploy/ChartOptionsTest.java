package io.thalweg.deploy;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The options of the chart that have no kustomize component, with the examples of the manual. */
final class ChartOptionsTest {
    private static final String PAGE = "kubernetes.md";

    @TempDir
    private Path folder;

    @BeforeAll
    static void requireHelm() {
        assumeTrue(Program.isInstalled("helm"), "helm is not installed");
    }

    @Test
    void shouldFixTheHeapOnlyWithoutAMemoryLimit() throws Exception {
        assertThat(render("{javaOptions: -Da=b, resources: {limits: {memory: 8Gi}}}")
                        .container()
                        .getEnv())
                .filteredOn("name", "THALWEG_JAVA_OPTS")
                .extracting("value")
                .containsExactly("-Da=b");
        assertThat(render("{javaOptions: -Da=b, resources: {limits: null}}")
                        .container()
                        .getEnv())
                .filteredOn("name", "THALWEG_JAVA_OPTS")
                .extracting("value")
                .containsExactly("-Xmx512m -Da=b");
    }

    @Test
    void shouldPassPodOptionsToTheStatefulSet() throws Exception {
        RenderedOverlay release = render("""
                image: {repository: registry.example.com/t, pullPolicy: Always}
                javaOptions: -Xmx4g -Djavax.net.ssl.trustStore=/t -Dcom.sun.management.jmxremote.port=1
                probes: {liveness: {timeoutSeconds: 9}}
                minReadySeconds: 0
                tmpSizeLimit: 2Gi
                podDisruptionBudget: {enabled: false}
                podSecurityContext: {runAsUser: 7, fsGroup: null}
                affinity:
                  nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {}}]}
                initContainers: [{name: first, image: a}]
                sidecars: [{name: proxy, image: b}]
                serviceAccountAnnotations: {role: r}
                """);
        PodSpec pod = release.set().getSpec().getTemplate().getSpec();
        Container broker = release.container();

        assertThat(broker.getImagePullPolicy()).isEqualTo("Always");
        assertThat(broker.getEnv())
                .filteredOn("name", "THALWEG_COMMAND_JAVA_OPTS")
                .extracting("value")
                .containsExactly("-Djavax.net.ssl.trustStore=/t -Xmx192m -XX:MaxDirectMemorySize=128m");
        assertThat(broker.getLivenessProbe().getTimeoutSeconds()).isEqualTo(9);
        assertThat(broker.getLivenessProbe().getFailureThreshold()).isEqualTo(6);
        assertThat(release.set().getSpec().getMinReadySeconds()).isZero();
        assertThat(release.volumeOf(Path.of("/tmp/file")).getEmptyDir().getSizeLimit())
                .hasToString("2Gi");
        assertThat(release.objects("PodDisruptionBudget")).isEmpty();
        assertThat(pod.getSecurityContext().getRunAsUser()).isEqualTo(7);
        assertThat(pod.getSecurityContext().getFsGroup()).isNull();
        assertThat(pod.getAffinity().getNodeAffinity()).isNotNull();
        assertThat(pod.getAffinity().getPodAntiAffinity()).isNotNull();
        assertThat(pod.getInitContainers()).map(Container::getName).containsExactly("first");
        assertThat(pod.getContainers()).map(Container::getName).containsExactly("broker", "proxy");
        assertThat(text(release.object("ServiceAccount", "thalweg"), "/metadata/annotations/role"))
                .isEqualTo("r");
    }

    @Test
    void shouldNameAnIssuerOnlyIfTheValuesDo() throws Exception {
        String values = "{certManager: {enabled: true}, serviceAccounts: {enabled: true}}";

        assertThat(render(values, "--set=image.tag=own").container().getEnv())
                .extracting("name")
                .doesNotContain("THALWEG_OIDC_ISSUER");
        assertThat(render(values, "--set=serviceAccounts.issuer=https://issuer.example")
                        .container()
                        .getEnv())
                .extracting("name")
                .contains("THALWEG_OIDC_ISSUER");
    }

    @Test
    void shouldEndABackupJobBeforeTheNextIsDue() throws Exception {
        JsonNode job = render(Overlays.onPage(PAGE, "s3Url"))
                .object("CronJob", "thalweg-backup")
                .at("/spec/jobTemplate/spec");

        assertThat(job.path("activeDeadlineSeconds").asInt()).isEqualTo(23 * 3600);
    }

    @Test
    void shouldEnableTieringAndGiveTheCredentialsOnlyToTheBrokers() throws Exception {
        RenderedOverlay release = render(Overlays.onPage(PAGE, "tiering:"));
        Container job = new StrictYaml()
                .model(
                        release.object("Job", "thalweg-tiering").at("/spec/template/spec/containers/0"),
                        Container.class);

        assertThat(job.getCommand()).anyMatch(script -> script.contains("thalweg cluster tiering enable \"$@\""));
        assertThat(job.getArgs())
                .containsExactly("s3://logs/production", "--s3-endpoint=https://s3.eu-west-1.amazonaws.com");
        assertThat(job.getEnvFrom()).isEmpty();
        assertThat(release.container().getEnvFrom())
                .filteredOn(source -> source.getSecretRef() != null)
                .extracting("secretRef.name")
                .containsExactly("tier-credentials");
    }

    @Test
    void shouldChangeTheBackupAndMoveTheTierOnlyOnRequest() throws Exception {
        assertThat(tieringScript("")).endsWith("--if-not-enabled");
        assertThat(tieringScript("continuousBackup: true")).endsWith("--if-not-enabled\nthalweg backup enable");
        assertThat(tieringScript("continuousBackup: false, move: true, envPrefix: NEW_"))
                .endsWith("tiering move \"$@\" --s3-env-prefix 'NEW_'\nthalweg backup disable");
    }

    private String tieringScript(String values) throws Exception {
        return text(
                        render("tiering: {s3Url: 's3://logs', " + values + "}").object("Job", "thalweg-tiering"),
                        "/spec/template/spec/containers/0/command/2")
                .strip();
    }

    @Test
    void shouldSecureTheClusterWithAnExistingSecret() throws Exception {
        RenderedOverlay release = render(Overlays.onPage(PAGE, "secretName"));
        var security = release.settings(1).security();

        assertThat(security.isSecured()).isTrue();
        assertThat(release.volumeOf(requireNonNull(security.tls()).peer().key())
                        .getSecret()
                        .getSecretName())
                .isEqualTo("broker-certificate");
        assertThat(release.volumeOf(requireNonNull(security.adminSecretFile()))
                        .getSecret()
                        .getSecretName())
                .isEqualTo("broker-admin");
        assertThat(release.objects("Certificate")).isEmpty();
        assertThat(text(release.object("Service", "thalweg"), "/spec/ports/0/appProtocol"))
                .isEqualTo("tcp");
    }

    @Test
    void shouldRequestTheCertificateFromAnExistingIssuer() throws Exception {
        RenderedOverlay release = render(Overlays.onPage(PAGE, "issuerRef"));

        assertThat(release.objects("Issuer")).isEmpty();
        assertThat(release.objects("Certificate"))
                .map(certificate -> text(certificate, "/spec/issuerRef/kind"))
                .containsExactly("ClusterIssuer");
    }

    @Test
    void shouldRouteTheIngressToTheConsole() throws Exception {
        RenderedOverlay release = render(
                Overlays.onPage(PAGE, "ingress:") + "certManager: {enabled: true, extraDnsNames: [a.test]}",
                "--set=networkPolicy.enabled=true");
        JsonNode ingress = release.object("Ingress", "thalweg-console");
        JsonNode service = release.object("Service", "thalweg-console");
        JsonNode backend = ingress.at("/spec/rules/0/http/paths/0/backend/service");

        Schemas.check(List.of(ingress, service, release.object("NetworkPolicy", "thalweg")));
        assertThat(backend.get("name")).isEqualTo(service.at("/metadata/name"));
        assertThat(backend.at("/port/number")).isEqualTo(service.at("/spec/ports/0/port"));
        assertThat(text(service, "/spec/ports/0/appProtocol")).isEqualTo("https");
        assertThat(release.object("Service", "thalweg-headless").findValuesAsString("appProtocol"))
                .containsExactly("tcp", "tcp", "tcp", "https");
        assertThat(release.object("Certificate", "thalweg-tls")
                        .at("/spec/dnsNames")
                        .values())
                .map(JsonNode::stringValue)
                .contains("thalweg-console.default.svc", "a.test");
        assertThat(release.object("NetworkPolicy", "thalweg").at("/spec/ingress/2"))
                .asString()
                .contains("7480", "ingress");
    }

    @Test
    void shouldRunJobsAsClientsWithoutTheBrokersKey() throws Exception {
        RenderedOverlay release = render(
                Overlays.onPage(PAGE, "s3Url") + Overlays.onPage(PAGE, "document:"), "--set=certManager.enabled=true");
        ObjectNode test = (ObjectNode) release.object("Pod", "thalweg-test");
        Map<String, String> brokers = release.set().getSpec().getSelector().getMatchLabels();

        for (JsonNode template : List.of(
                release.object("CronJob", "thalweg-backup").at("/spec/jobTemplate/spec/template"),
                release.object("Job", "thalweg-apply").at("/spec/template"),
                test.retain("metadata", "spec"))) {
            PodTemplateSpec pod = new StrictYaml().model(template, PodTemplateSpec.class);
            Map<String, String> labels = pod.getMetadata().getLabels();

            assertThat(labels).containsEntry("thalweg-client", "true");
            assertThat(labels.entrySet().containsAll(brokers.entrySet()))
                    .as("selected by the brokers' Services")
                    .isFalse();
            assertThat(pod.getSpec().getVolumes())
                    .filteredOn(volume -> volume.getName().equals("tls"))
                    .flatMap(volume -> volume.getSecret().getItems())
                    .extracting("key")
                    .containsExactly("ca.crt");
        }
    }

    @Test
    void shouldRunAndScrapeAMirrorBetweenSecuredClusters() throws Exception {
        RenderedOverlay release = render(
                Overlays.onPage(PAGE, "mirror:"),
                "--set=certManager.enabled=true,networkPolicy.enabled=true,monitoring.podMonitor=true");
        PodTemplateSpec pod = mirrorPod(release);
        Container mirror = pod.getSpec().getContainers().get(0);
        JsonNode policy = release.object("NetworkPolicy", "thalweg-mirror");
        JsonNode monitor = release.object("PodMonitor", "thalweg-mirror");
        JsonNode selector = release.object("Deployment", "thalweg-mirror").at("/spec/selector");

        Schemas.check(List.of(policy, monitor));
        assertThat(mirror.getArgs())
                .containsExactly(
                        "--to=/run/thalweg/target/client.properties",
                        "--metrics-address=*:7490",
                        "--from=/mirror/client.properties",
                        "--follow-access");
        assertThat(text(release.object("ConfigMap", "thalweg-mirror"), "/data/client.properties")
                        .lines())
                .containsExactly(
                        "bootstrap = thalweg.default.svc:7400",
                        "tls.ca = /run/thalweg/tls/ca.crt",
                        "token.file = /run/thalweg/admin/secret");
        assertThat(mirror.getVolumeMounts())
                .extracting("mountPath")
                .contains("/mirror", "/run/thalweg/target", "/run/thalweg/tls", "/run/thalweg/admin");
        assertThat(pod.getSpec().getVolumes())
                .filteredOn("name", "mirror")
                .extracting("secret.secretName")
                .containsExactly("primary");
        assertThat(pod.getSpec().getRestartPolicy()).isEqualTo("Always");
        assertThat(pod.getMetadata().getLabels())
                .containsEntry("thalweg-client", "true")
                .containsEntry("app.kubernetes.io/name", "thalweg-mirror");
        assertThat(List.of(policy.at("/spec/podSelector"), monitor.at("/spec/selector")))
                .containsOnly(selector);
        assertThat(mirror.getPorts().get(0).getContainerPort())
                .isEqualTo(policy.at("/spec/ingress/0/ports/0/port").asInt());
        assertThat(mirror.getPorts().get(0).getName()).isEqualTo(text(monitor, "/spec/podMetricsEndpoints/0/port"));
    }

    @Test
    void shouldMirrorKafka() throws Exception {
        RenderedOverlay release = render("""
                mirror:
                  enabled: true
                  source: {type: kafka, bootstrap: "a:9092,b:9092", secretName: login}
                  extraArgs: [--topic=shop.*]
                """);

        assertThat(mirrorPod(release).getSpec().getContainers().get(0).getArgs())
                .endsWith("--from-kafka=a:9092,b:9092", "--kafka-config=/mirror/client.properties", "--topic=shop.*");
    }

    private static PodTemplateSpec mirrorPod(RenderedOverlay release) throws Exception {
        return new StrictYaml()
                .model(release.object("Deployment", "thalweg-mirror"), Deployment.class)
                .getSpec()
                .getTemplate();
    }

    @Test
    void shouldKeepTheLinesOfADocumentThatIsGivenAsText() throws Exception {
        String document = "# orders\ntopics:\n  - {name: orders}\n";
        Path file = Files.writeString(folder.resolve("cluster.yaml"), document);

        RenderedOverlay release = render("{}", "--set-file=apply.document=" + file);

        assertThat(text(release.object("ConfigMap", "thalweg-apply"), "/data/document.yaml"))
                .isEqualTo(document);
    }

    private RenderedOverlay render(String values) throws Exception {
        return render(values, "--namespace=default");
    }

    private RenderedOverlay render(String values, String option) throws Exception {
        Path file = Files.writeString(folder.resolve("values.yaml"), values);
        return new RenderedOverlay(folder, Helm.render("thalweg", "-f", file.toString(), option, Helm.WITH_HOOKS));
    }

    private static String text(JsonNode object, String path) {
        return object.at(path).stringValue();
    }
}
