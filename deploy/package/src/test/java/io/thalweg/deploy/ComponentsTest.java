package io.thalweg.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.thalweg.broker.config.HostPort;
import io.thalweg.broker.config.ListenerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** All components together, under other names, as kustomize renders them and as a broker reads them. */
final class ComponentsTest {
    private static final String PAGE = "kubernetes.md";

    private static Overlays overlays;
    private static RenderedOverlay routed;
    private static RenderedOverlay balanced;

    @BeforeAll
    static void render(@TempDir Path folder) throws Exception {
        assumeTrue(Kustomize.isInstalled(), "kubectl is not installed");
        overlays = new Overlays(folder);
        routed = renamed("tls-routes");
        balanced = renamed("load-balancers");
    }

    private static RenderedOverlay renamed(String component) throws Exception {
        Path overlay = overlays.write(
                component,
                Overlays.onPage(PAGE, "components/" + component).replace("../production", "../production, fourth.yaml")
                        + "namePrefix: a-\nnameSuffix: -b\ntransformers: [../../components/cert-manager/dns-names]\n");
        Files.writeString(overlay.resolve("fourth.yaml"), Overlays.onPage(PAGE, "thalweg-broker-4"));
        return new RenderedOverlay(overlay);
    }

    @Test
    void shouldFitTheSchemas() throws IOException {
        Schemas.check(routed.objects());
        Schemas.check(balanced.objects());
    }

    @Test
    void shouldRouteTheNameThatABrokerTellsToThatBroker() throws Exception {
        for (int pod = 1; pod <= 4; pod++) {
            ListenerSettings external =
                    requireNonNull(routed.settings(pod).listeners().external());
            JsonNode route = routed.object("TLSRoute", "thalweg-broker-" + pod).get("spec");
            JsonNode service = serviceOf(routed, pod, external);

            assertThat(external.advertised()).hasToString("broker-" + pod + ".log.example.com:443");
            assertThat(route.at("/hostnames/0").stringValue())
                    .isEqualTo(external.advertised().host());
            assertThat(route.at("/rules/0/backendRefs/0/name")).isEqualTo(service.at("/metadata/name"));
            assertThat(route.at("/rules/0/backendRefs/0/port")).isEqualTo(service.at("/spec/ports/0/port"));
        }
    }

    @Test
    void shouldGiveEachBrokerALoadBalancerOfTheNameThatItTells() throws Exception {
        for (int pod = 1; pod <= 4; pod++) {
            ListenerSettings external =
                    requireNonNull(balanced.settings(pod).listeners().external());
            JsonNode service = serviceOf(balanced, pod, external);

            assertThat(service.at("/spec/type").stringValue()).isEqualTo("LoadBalancer");
            assertThat(external.advertised())
                    .isEqualTo(new HostPort(
                            service.at("/metadata/annotations/external-dns.alpha.kubernetes.io~1hostname")
                                    .stringValue(),
                            service.at("/spec/ports/0/port").intValue()));
        }
    }

    /** The Service of a pod, checked to lead to its external port and nowhere else. */
    private static JsonNode serviceOf(RenderedOverlay overlay, int pod, ListenerSettings external) {
        JsonNode service = overlay.object("Service", "thalweg-broker-" + pod);
        ObjectNode labels = (ObjectNode) selector(overlay).get("matchLabels").deepCopy();
        assertThat(service.at("/spec/selector"))
                .isEqualTo(labels.put("apps.kubernetes.io/pod-index", Integer.toString(pod)));
        assertThat(service.at("/spec/publishNotReadyAddresses").booleanValue()).isTrue();
        assertThat(port(overlay, service.at("/spec/ports/0/targetPort")))
                .isEqualTo(external.bind().port())
                .isEqualTo(overlay.object("NetworkPolicy", "thalweg")
                        .at("/spec/ingress/3/ports/0/port")
                        .intValue());
        assertThat(overlay.object("Certificate", "thalweg-tls")
                        .at("/spec/dnsNames")
                        .values())
                .map(JsonNode::stringValue)
                .contains("*.log.example.com");
        return service;
    }

    @Test
    void shouldNotExposeAPlaintextCluster() throws Exception {
        Path open = overlays.write(
                "open",
                Overlays.onPage(PAGE, "components/load-balancers")
                        .replace("../production", "../plaintext-three-brokers"));

        assertThatThrownBy(() -> Kustomize.render(open)).hasMessageContaining("thalweg-tls");
    }

    @Test
    void shouldTakeTheRackFromTheZone() throws Exception {
        assertThat(routed.settings(2).node().rack()).isEqualTo(KubernetesManifests.zone(2));
    }

    @Test
    void shouldKeepTheOwnBrokersApart() {
        JsonNode pod = routed.object("StatefulSet", "thalweg").at("/spec/template/spec");
        JsonNode term = pod.at("/affinity/podAntiAffinity/requiredDuringSchedulingIgnoredDuringExecution/0");

        assertThat(term.get("topologyKey").stringValue()).isEqualTo("kubernetes.io/hostname");
        assertThat(term.get("labelSelector")).isEqualTo(selector(routed));
        assertThat(pod.at("/topologySpreadConstraints/0/labelSelector")).isEqualTo(selector(routed));
    }

    @Test
    void shouldScrapeTheOwnBrokersAsAJobOfTheirOwn() throws Exception {
        JsonNode monitor = routed.object("PodMonitor", "thalweg").get("spec");
        var pod = routed.set().getSpec().getTemplate().getMetadata();

        assertThat(monitor.get("selector")).isEqualTo(selector(routed));
        assertThat(pod.getLabels()).containsEntry(monitor.get("jobLabel").stringValue(), "a-thalweg-b");
        assertThat(pod.getAnnotations())
                .containsEntry(
                        "prometheus.io/path",
                        monitor.at("/podMetricsEndpoints/0/path").stringValue());
        assertThat(port(routed, monitor.at("/podMetricsEndpoints/0/port")))
                .isEqualTo(routed.settings(1).listeners().http().bind().port());
    }

    @Test
    void shouldShipTheAlertsAndTheDashboardThatAreTested() throws IOException {
        Path monitoring = Overlays.DEPLOY.resolve("monitoring");

        assertThat(routed.object("PrometheusRule", "thalweg").get("spec"))
                .withFailMessage("Run deploy/kubernetes/components/alerts/generate.sh")
                .isEqualTo(new StrictYaml().tree(Files.readString(monitoring.resolve("alerts.yaml"))));
        assertThat(monitoring.resolve("dashboard.json"))
                .content(UTF_8)
                .isEqualTo(routed.object("ConfigMap", "thalweg-dashboard")
                        .at("/data/thalweg.json")
                        .stringValue());
    }

    @ParameterizedTest
    @CsvSource({"plaintext-one-broker,1", "plaintext-three-brokers,3"})
    void shouldStartAllVoters(String name, int brokers) throws Exception {
        RenderedOverlay overlay = new RenderedOverlay(overlays.shipped(name));

        assertThat(overlay.set().getSpec().getReplicas()).isEqualTo(brokers);
        assertThat(overlay.settings(1).isExposed()).isFalse();
        assertThat(overlay.settings(1).security().tls()).isNull();
        assertThat(overlay.settings(1).quorum().voters()).hasSize(brokers);
    }

    private static JsonNode selector(RenderedOverlay overlay) {
        return overlay.object("StatefulSet", "thalweg").at("/spec/selector");
    }

    private static int port(RenderedOverlay overlay, JsonNode name) {
        return KubernetesManifests.port(overlay.container(), name.stringValue());
    }
}
