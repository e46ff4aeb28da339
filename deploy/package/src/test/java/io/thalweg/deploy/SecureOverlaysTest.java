package io.thalweg.deploy;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.thalweg.broker.config.OidcSettings;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.net.certificate.CertificateCheck;
import io.thalweg.broker.net.certificate.CertificateRequest;
import io.thalweg.broker.net.certificate.IssuedCertificate;
import io.thalweg.broker.net.certificate.LocalAuthority;
import io.thalweg.stream.tls.TlsMaterial;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** The secured overlays, and the one on the page, as kustomize renders them and as a broker reads them. */
final class SecureOverlaysTest {
    private static final Map<String, RenderedOverlay> RENDERED = new TreeMap<>();

    @BeforeAll
    static void render(@TempDir Path folder) throws Exception {
        assumeTrue(Kustomize.isInstalled(), "kubectl is not installed");
        Overlays overlays = new Overlays(folder);
        overlays.write("page", Overlays.onPage("kubernetes.md", "kind: Kustomization"));
        overlays.write("renamed", """
                namespace: other
                namePrefix: a-
                nameSuffix: -b
                resources: [../service-accounts]
                transformers: [../../components/cert-manager/dns-names]
                """);
        for (String name : List.of("secure", "service-accounts", "page", "renamed")) {
            RENDERED.put(name, new RenderedOverlay(overlays.shipped(name)));
        }
    }

    static Stream<RenderedOverlay> overlays() {
        return RENDERED.values().stream();
    }

    @ParameterizedTest
    @MethodSource("overlays")
    void shouldStartSecuredWithFilesThatAreRenewed(RenderedOverlay overlay) throws Exception {
        ServerSettings settings = overlay.settings(1);
        var files = requireNonNull(settings.security().tls()).peer();
        List<Path> paths = List.of(files.certificate(), files.key(), requireNonNull(files.authorities()));
        String secret = overlay.object("Certificate", "thalweg-tls")
                .at("/spec/secretName")
                .stringValue();

        assertThat(settings.security().isSecured()).isTrue();
        assertThat(paths).map(path -> path.getFileName().toString()).containsExactly("tls.crt", "tls.key", "ca.crt");
        assertThat(paths).map(path -> overlay.volumeOf(path).getSecret()).allSatisfy(volume -> {
            assertThat(volume.getSecretName()).isEqualTo(secret).isEqualTo(overlay.renamed("thalweg-tls"));
            assertThat(Integer.toOctalString(volume.getDefaultMode())).isEqualTo("440");
        });
    }

    @ParameterizedTest
    @MethodSource("overlays")
    void shouldWaitForAnAdminSecretOfItsOwn(RenderedOverlay overlay) throws Exception {
        Path file = requireNonNull(overlay.settings(1).security().adminSecretFile());

        assertThat(overlay.volumeOf(file).getSecret().getSecretName()).isEqualTo(overlay.renamed("thalweg-admin"));
        assertThat(overlay.objects("Secret")).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("overlays")
    void shouldOrderACertificateThatEveryBrokerAccepts(RenderedOverlay overlay) throws Exception {
        JsonNode spec = overlay.object("Certificate", "thalweg-tls").get("spec");
        LocalAuthority authority = LocalAuthority.create("test");
        IssuedCertificate issued = authority.issue(CertificateRequest.of(
                spec.get("commonName").stringValue(),
                texts(spec.get("dnsNames")),
                CertificateRequest.Usage.SERVER_AND_CLIENT));
        ServerSettings settings = overlay.settings(12);
        String advertised =
                requireNonNull(settings.listeners().client().advertised()).host();
        String service = overlay.renamed("thalweg");
        String namespace = overlay.set().getMetadata().getNamespace();
        List<String> hosts = new ArrayList<>(List.of(
                advertised,
                requireNonNull(settings.listeners().peer().advertised()).host(),
                service,
                service + "." + namespace,
                service + "." + namespace + ".svc",
                service + "." + namespace + ".svc.cluster.local"));
        settings.quorum().voters().forEach(voter -> hosts.add(voter.host()));

        assertThat(advertised)
                .isEqualTo(service + "-12." + overlay.renamed("thalweg-headless") + "." + namespace + ".svc");
        assertThat(texts(spec.get("usages"))).contains("server auth", "client auth");
        assertThat(CertificateCheck.problems(
                        new TlsMaterial(
                                issued.chain(),
                                issued.key(),
                                List.of(authority.own().certificate())),
                        CertificateCheck.Role.BROKER,
                        hosts,
                        Instant.now()))
                .isEmpty();
    }

    @ParameterizedTest
    @MethodSource("overlays")
    void shouldHaveAnAuthorityOfItsOwn(RenderedOverlay overlay) {
        JsonNode authority = overlay.object("Certificate", "thalweg-ca");
        JsonNode issuer = overlay.object("Issuer", "thalweg-brokers");

        assertThat(overlay.object("Certificate", "thalweg-tls").at("/spec/issuerRef/name"))
                .isEqualTo(issuer.at("/metadata/name"));
        assertThat(issuer.at("/spec/ca/secretName"))
                .isEqualTo(authority.at("/spec/secretName"))
                .isEqualTo(authority.at("/metadata/name"));
        assertThat(authority.at("/spec/issuerRef/name"))
                .isEqualTo(overlay.object("Issuer", "thalweg-self-signed").at("/metadata/name"));
    }

    @ParameterizedTest
    @MethodSource("overlays")
    void shouldOpenPeerAndRaftPortsToTheOwnBrokersOnly(RenderedOverlay overlay) throws Exception {
        JsonNode policy = overlay.object("NetworkPolicy", "thalweg").get("spec");
        JsonNode pods = overlay.object("StatefulSet", "thalweg").at("/spec/selector");
        String brokers = "{\"podSelector\":" + pods + "}";
        var listeners = overlay.settings(1).listeners();

        assertThat(policy.get("podSelector")).isEqualTo(pods);
        assertThat(policy.get("ingress").values())
                .as("a rule without sources or ports admits all")
                .noneMatch(rule ->
                        rule.path("from").isEmpty() || rule.path("ports").isEmpty());
        assertThat(sources(policy, listeners.peer().bind().port())).containsExactly(brokers);
        assertThat(sources(policy, listeners.raft().bind().port())).containsExactly(brokers);
        assertThat(sources(policy, listeners.client().bind().port()))
                .hasSize(3)
                .allMatch(source -> source.equals(brokers) || source.contains("thalweg-client"));
        assertThat(sources(policy, 9092)).hasSize(2).allMatch(source -> source.contains("thalweg-client"));
        assertThat(sources(policy, listeners.http().bind().port()))
                .singleElement()
                .asString()
                .contains("monitoring");
    }

    @ParameterizedTest
    @MethodSource("overlays")
    void shouldNotDeclareEncryptedPortsAsCleartext(RenderedOverlay overlay) throws IOException {
        for (String name : List.of("thalweg", "thalweg-headless")) {
            assertThat(new StrictYaml()
                            .model(overlay.object("Service", name), Service.class)
                            .getSpec()
                            .getPorts())
                    .isNotEmpty()
                    .allSatisfy(port -> {
                        assertThat(port.getTargetPort().getStrVal()).isEqualTo(port.getName());
                        assertThat(port.getAppProtocol())
                                .isEqualTo(port.getName().equals("http") ? "http" : "tcp");
                    });
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"service-accounts", "renamed"})
    void shouldTakeServiceAccountTokensForThisClusterOnly(String name) throws Exception {
        RenderedOverlay overlay = requireNonNull(RENDERED.get(name));
        OidcSettings oidc = requireNonNull(overlay.settings(1).security().oidc());
        Path token = requireNonNull(oidc.keysTokenFile());
        Path authorities = requireNonNull(oidc.keysAuthorities());

        assertThat(oidc.audience()).isEqualTo(overlay.renamed("thalweg"));
        assertThat(token)
                .hasFileName(overlay.volumeOf(token)
                        .getProjected()
                        .getSources()
                        .get(0)
                        .getServiceAccountToken()
                        .getPath());
        assertThat(authorities)
                .hasFileName(overlay.volumeOf(authorities)
                        .getProjected()
                        .getSources()
                        .get(1)
                        .getConfigMap()
                        .getItems()
                        .get(0)
                        .getPath());
    }

    /** Else a cluster that was founded with the base could not be secured while it runs. */
    @Test
    void shouldKeepTheVotersAndTheFixedFieldsOfTheBase() throws Exception {
        RenderedOverlay secure = requireNonNull(RENDERED.get("secure"));
        StatefulSet base = new KubernetesManifests().statefulSet();

        assertThat(secure.set().getSpec().getSelector())
                .isEqualTo(base.getSpec().getSelector());
        assertThat(secure.set().getSpec().getServiceName())
                .isEqualTo(base.getSpec().getServiceName());
        assertThat(secure.settings(1).quorum().voters())
                .extracting("host")
                .containsExactly(
                        "thalweg-1.thalweg-headless", "thalweg-2.thalweg-headless", "thalweg-3.thalweg-headless");
    }

    @Test
    void shouldGiveTheClusterOfThePageItsOwnIdAndImage() throws Exception {
        RenderedOverlay page = requireNonNull(RENDERED.get("page"));

        assertThat(page.settings(1).node().clusterId()).hasToString(KubernetesManifests.CLUSTER_ID);
        String original = requireNonNull(RENDERED.get("secure")).container().getImage();
        assertThat(page.container().getImage())
                .isEqualTo("registry.example.com/thalweg" + original.substring(original.indexOf(':')));
    }

    private static List<String> sources(JsonNode policy, int port) {
        return policy.get("ingress").values().stream()
                .filter(rule -> rule.get("ports").values().stream()
                        .anyMatch(each -> each.get("port").intValue() == port))
                .flatMap(rule -> rule.get("from").values().stream())
                .map(JsonNode::toString)
                .toList();
    }

    private static List<String> texts(JsonNode list) {
        return list.values().stream().map(JsonNode::stringValue).toList();
    }
}
