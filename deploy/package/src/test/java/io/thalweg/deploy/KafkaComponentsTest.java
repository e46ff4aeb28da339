package io.thalweg.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.thalweg.broker.config.ListenerSettings;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The address that a broker advertises to Kafka clients leads to the Kafka port of that broker. */
final class KafkaComponentsTest {
    private Overlays overlays;

    @BeforeEach
    void copyManifests(@TempDir Path folder) throws Exception {
        assumeTrue(Kustomize.isInstalled(), "kubectl is not installed");
        overlays = new Overlays(folder);
    }

    @Test
    void shouldAdvertiseThePodInsideKubernetes() throws Exception {
        RenderedOverlay overlay = render("kafka");

        assertThat(kafka(overlay).advertised()).hasToString("a-thalweg-2.a-thalweg-headless.thalweg.svc:9092");
        assertKafkaPort(overlay, "thalweg");
        assertKafkaPort(overlay, "thalweg-headless");
        assertThat(overlay.object("NetworkPolicy", "thalweg")
                        .at("/spec/ingress")
                        .values())
                .as("a rule without sources admits everyone")
                .noneMatch(rule -> rule.path("from").isEmpty());
    }

    @Test
    void shouldAdvertiseTheLoadBalancerOfTheBroker() throws Exception {
        RenderedOverlay overlay = render("kafka load-balancers kafka-load-balancers");

        assertThat(kafka(overlay).advertised()).hasToString("broker-2.log.example.com:9092");
        assertKafkaPort(overlay, "thalweg-broker-2");
        assertKafkaPort(overlay, "thalweg-bootstrap");
        assertInternalListener(overlay);
    }

    @Test
    void shouldAdvertiseTheRouteOfTheBroker() throws Exception {
        RenderedOverlay overlay = render("tls-routes kafka kafka-tls-routes");
        JsonNode route = overlay.object("TLSRoute", "thalweg-kafka-2").get("spec");

        assertThat(kafka(overlay).advertised()).hasToString("kafka-2.log.example.com:8443");
        assertThat(route.at("/hostnames/0").stringValue()).isEqualTo("kafka-2.log.example.com");
        assertThat(route.at("/parentRefs/0/name").stringValue()).isEqualTo("public");
        assertThat(route.at("/rules/0/backendRefs/0/name").stringValue()).isEqualTo("a-thalweg-broker-2");
        assertThat(route.at("/rules/0/backendRefs/0/port").intValue()).isEqualTo(9092);
        assertInternalListener(overlay);
        assertKafkaPort(overlay, "thalweg-broker-2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            load-balancers kafka-load-balancers | name=kafka
            kafka kafka-load-balancers | thalweg-bootstrap
            kafka tls-routes kafka-load-balancers | externalTrafficPolicy
            kafka load-balancers kafka-tls-routes | TLSRoute
            """)
    void shouldFailWithoutARequiredComponent(String components, String words) {
        assertThatThrownBy(() -> render(components)).hasMessageContaining(words);
    }

    private RenderedOverlay render(String components) throws Exception {
        String paths = Arrays.stream(components.split(" ", -1))
                .map(name -> "../../components/" + name)
                .collect(Collectors.joining(", "));
        return new RenderedOverlay(overlays.write("mine", """
                namespace: thalweg
                namePrefix: a-
                resources: [../secure]
                components: [%s]
                configMapGenerator:
                  - name: thalweg-external
                    literals: [domain=log.example.com, gateway=public, gatewayNamespace=gateways, gatewayPort=8443]
                """.formatted(paths)));
    }

    private static ListenerSettings kafka(RenderedOverlay overlay) throws Exception {
        return overlay.settings(2).listeners().forKafkaClients().get(0).address();
    }

    private static void assertInternalListener(RenderedOverlay overlay) throws Exception {
        var listeners = overlay.settings(2).listeners();
        ListenerSettings internal = listeners.forKafkaClients().get(1).address();
        int total = listeners.mostConnections().client();

        assertThat(listeners.forClients())
                .map(port -> listeners.maxConnections(port.name(), total))
                .containsOnly(1_666);
        assertThat(internal.advertised()).hasToString("a-thalweg-2.a-thalweg-headless.thalweg.svc:19092");
        assertThat(overlay.object("Service", "thalweg").at("/spec/ports").values())
                .filteredOn(port -> port.get("port").intValue() == 19092)
                .map(port -> KubernetesManifests.port(
                        overlay.container(), port.get("targetPort").stringValue()))
                .containsExactly(internal.bind().port());
        assertThat(overlay.object("Service", "thalweg-broker-2").toString()).doesNotContain("kafka-internal");
        assertThat(overlay.object("NetworkPolicy", "thalweg")
                        .at("/spec/ingress")
                        .values())
                .filteredOn(rule -> rule.get("ports").toString().contains("19092"))
                .singleElement()
                .asString()
                .contains("thalweg-client");
    }

    private static void assertKafkaPort(RenderedOverlay overlay, String service) throws Exception {
        int bound = kafka(overlay).bind().port();

        assertThat(overlay.object("Service", service).at("/spec/ports").values())
                .filteredOn(port -> port.get("port").intValue() == 9092)
                .map(port -> KubernetesManifests.port(
                        overlay.container(), port.get("targetPort").stringValue()))
                .containsExactly(bound);
    }
}
