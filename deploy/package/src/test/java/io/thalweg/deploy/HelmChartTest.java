package io.thalweg.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.thalweg.broker.config.ServerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The chart renders the same objects as kustomize, so the tests of the manifests also apply to the chart. */
final class HelmChartTest {
    private static final Path CHART = Helm.CHART;

    @TempDir
    private Path folder;

    @BeforeAll
    static void requirePrograms() {
        assumeTrue(Kustomize.isInstalled() && Program.isInstalled("helm"), "kubectl or helm is not installed");
    }

    @Test
    void shouldRenderTheBaseByDefault() throws Exception {
        assertThat(render("thalweg")).containsExactlyInAnyOrderElementsOf(Kustomize.render(KubernetesManifests.FOLDER));
    }

    @Test
    void shouldCreateNoIdentityWithoutSeeingTheCluster() throws Exception {
        Program rendering = Program.run("helm", "template", "thalweg", CHART.toString());

        assertThat(rendering.out()).isEmpty();
        assertThat(rendering.err()).contains("clusterId", "tls.secretName", "insecure=true", "networkPolicy.enabled");
    }

    @Test
    void shouldUpgradeOlderDataAsTheComponentDoes() throws Exception {
        Path overlay = new Overlays(folder).write("upgrade", """
                resources: [../../base]
                components: [../../components/upgrade]
                """);
        List<JsonNode> chart = render("thalweg", "--set=settings.upgrade=true");

        assertThat(new RenderedOverlay(folder, chart).settings(1).node().upgrade())
                .isTrue();
        assertThat(comparable(chart)).containsExactlyInAnyOrderElementsOf(comparable(Kustomize.render(overlay)));
    }

    @Test
    void shouldRenderOneBrokerAsItsOverlay() throws Exception {
        assertThat(render("thalweg", "-f", CHART + "/values-one-broker.yaml", "--set=insecure=true"))
                .containsExactlyInAnyOrderElementsOf(
                        Kustomize.render(Overlays.DEPLOY.resolve("kubernetes/overlays/plaintext-one-broker")));
    }

    @ParameterizedTest
    @CsvSource({"tls-routes,service-accounts,serviceAccounts.enabled", "load-balancers,zone-lookup,zoneLookup"})
    void shouldRenderAllComponentsAsKustomizeDoes(String type, String component, String value) throws Exception {
        String page = "kubernetes.md";
        Overlays overlays = new Overlays(folder);
        overlays.write("external", Overlays.onPage(page, "components/" + type));
        Path all = overlays.write("all", """
                namespace: streaming
                namePrefix: billing-
                resources: [../external]
                components: [../../components/%s]
                transformers: [../../components/cert-manager/dns-names]
                """.formatted(component));

        List<JsonNode> chart = render(
                "billing",
                "--namespace=streaming",
                "-f",
                CHART + "/values-production.yaml",
                "-f",
                values(Overlays.onPage(page, "type: " + type)),
                "--set=serviceAccounts.issuer=https://kubernetes.default.svc.cluster.local",
                "--set=" + value + "=true");

        Schemas.check(chart);
        assertThat(comparable(chart)).containsExactlyInAnyOrderElementsOf(comparable(Kustomize.render(all)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            kafka | kafka.enabled=true
            three-zones | zoneSpread=required,zoneSpreadOptions.minDomains=3
            openshift | openShift=true
            plaintext | insecure=true
            shared-nodes | antiAffinity=preferred
            network-policy, ../../components/schema-registry | networkPolicy.enabled=true,schemaRegistry.enabled=true
            network-policy, ../../components/rest | networkPolicy.enabled=true,rest.enabled=true
            """)
    void shouldRenderAComponentOfTheBase(String component, String value) throws Exception {
        Path overlay = new Overlays(folder)
                .write("mine", "resources: [../../base]\ncomponents: [../../components/" + component + "]");

        assertThat(comparable(render("thalweg", "--set", value)))
                .containsExactlyInAnyOrderElementsOf(comparable(Kustomize.render(overlay)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"tls-routes", "load-balancers"})
    void shouldExposeTheKafkaPortAsKustomizeDoes(String type) throws Exception {
        String page = "kubernetes.md";
        Overlays overlays = new Overlays(folder);
        overlays.write("external", Overlays.onPage(page, "components/" + type));
        Path overlay = overlays.write("kafka", """
                namespace: thalweg
                namePrefix: billing-
                resources: [../external]
                components: [../../components/kafka, ../../components/kafka-%s]
                transformers: [../../components/cert-manager/dns-names]
                """.formatted(type));

        List<JsonNode> chart = render(
                "billing",
                "--namespace=thalweg",
                "-f",
                CHART + "/values-production.yaml",
                "-f",
                values(Overlays.onPage(page, "type: " + type)),
                "--set=kafka.enabled=true,kafka.external=true");

        Schemas.check(chart);
        assertThat(comparable(chart)).containsExactlyInAnyOrderElementsOf(comparable(Kustomize.render(overlay)));
    }

    @Test
    void shouldNameTheValuesThatAChartBeforeTheLatestReleaseLacks() {
        assertThatThrownBy(() -> Helm.render("thalweg", "--set=probes=null,terminationGracePeriodSeconds=null"))
                .hasMessageContainingAll("missing", "probes", "terminationGracePeriodSeconds");
    }

    @Test
    void shouldNotExposeAKafkaListenerWithoutTls() {
        assertThatThrownBy(() -> Helm.render(
                        "thalweg",
                        "-f",
                        CHART + "/values-production.yaml",
                        "--set=kafka.enabled=true,kafka.external=true,external.type=load-balancers",
                        "--set=external.domain=log.example",
                        "--set=settings.listener\\.kafka\\.security\\.protocol=sasl_plaintext"))
                .hasMessageContaining("without TLS");
    }

    /** {@code helm upgrade --reuse-values} passes only the values that the installed chart had. */
    @Test
    void shouldUseTheDefaultsOfValuesThatAReleasedChartLacks() throws Exception {
        List<String> released = Files.readAllLines(Path.of("src/test/resources/released/chart-values.txt"));
        String absent = new StrictYaml()
                .tree(Files.readString(CHART.resolve("values.yaml"))).propertyNames().stream()
                        .filter(name -> released.stream().noneMatch(line -> line.startsWith(name + " ")))
                        .map(name -> name + "=null")
                        .collect(Collectors.joining(","));

        assertThat(Helm.render("thalweg", Helm.WITH_HOOKS, "--set", absent))
                .isEqualTo(Helm.render("thalweg", Helm.WITH_HOOKS));
    }

    @Test
    void shouldPassValuesToBrokerAndPod() throws Exception {
        List<JsonNode> objects = render("thalweg", "-f", values("""
                clusterId: 5b8f1c2e-3a4d-4e5f-8a9b-0c1d2e3f4a5b
                replicas: 6
                voters: 5
                terminationGracePeriodSeconds: 600
                image: {repository: registry.example.com/t, tag: "1.2", pullSecrets: [pull]}
                settings: {replication.bulk.bytes.per.second: 50000000, http.tls: true}
                storage: {className: fast}
                nodeSelector: {disk: ssd}
                tolerations: [{key: brokers, operator: Exists}]
                priorityClassName: high
                podLabels: {team: a, app.kubernetes.io/name: other}
                podAnnotations: {prometheus.io/scrape: "false"}
                extraEnv: [{name: THALWEG_BROKER_RACK, value: r}]
                extraVolumes: [{name: more, emptyDir: {}}]
                extraVolumeMounts: [{name: more, mountPath: /more}]
                certManager: {enabled: true}
                monitoring: {podMonitor: true, alerts: true, labels: {release: p}}
                external: {type: load-balancers, domain: a.test, sourceRanges: [10.0.0.0/8], serviceAnnotations: {a: b}}
                """));
        RenderedOverlay release = new RenderedOverlay(folder, objects);
        ServerSettings settings = release.settings(6);
        PodTemplateSpec pod = release.set().getSpec().getTemplate();

        Schemas.check(objects);
        assertThat(Helm.render("thalweg", "-f", folder + "/values.yaml"))
                .map(object -> object.at("/data/THALWEG_CLUSTER_ID").asString(""))
                .contains("5b8f1c2e-3a4d-4e5f-8a9b-0c1d2e3f4a5b");
        assertThat(settings.node().rack()).isEqualTo("r");
        assertThat(settings.quorum().voters()).hasSize(5);
        assertThat(settings.shutdownTimeout()).hasSeconds(585);
        assertThat(pod.getSpec().getTerminationGracePeriodSeconds()).isEqualTo(600);
        assertThat(settings.bulkBytesPerSecond()).isEqualTo(50_000_000);
        assertThat(release.container().getImage()).isEqualTo("registry.example.com/t:1.2");
        assertThat(release.container().getLivenessProbe().getHttpGet().getScheme())
                .isEqualTo("HTTPS");
        assertThat(release.volumeOf(Path.of("/more/file")).getEmptyDir()).isNotNull();
        assertThat(pod.getSpec().getNodeSelector()).containsEntry("disk", "ssd");
        assertThat(pod.getMetadata().getAnnotations()).containsEntry("prometheus.io/scrape", "false");
        assertThat(pod.getMetadata().getLabels())
                .containsEntry("team", "a")
                .containsAllEntriesOf(release.set().getSpec().getSelector().getMatchLabels());
        assertThat(release.object("Service", "thalweg-broker-6")
                        .at("/spec/loadBalancerSourceRanges/0")
                        .stringValue())
                .isEqualTo("10.0.0.0/8");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicaCount=5 | replicaCount
            clusterId=null | clusterId
            image.pullPolicy=Always | does not own that name
            zoneSpreadOptions.minDomains=3 | set zoneSpread to required
            settings.tls\\.mode=optional | add `insecure: true` to settings
            replicas=1 | less than voters
            settings.data\\.dir=/tmp | remove it from settings
            insecure=true,external.type=load-balancers | set certManager.enabled
            external.type=load-balancers,certManager.enabled=true | external.domain is needed
            kafka.external=true,kafka.enabled=true | set kafka.enabled and external.type
            kafka.enabled=true,settings.listener\\.kafka\\.bind=b:1 | remove it from settings
            podDisruptionBudget.maxUnavailable=2 | break the metadata quorum
            certManager.enabled=true,tls.secretName=own | set only one
            insecure=true,certManager.issuerRef.name=own | set certManager.enabled
            insecure=true,console.ingress.enabled=true | expose the records of an unsecured cluster
            insecure=true,console.service.enabled=true,console.service.type=NodePort | records of an unsecured cluster
            console.ingress.enabled=true,tls.secretName=own | requires HTTPS
            rest.enabled=true,settings.listener\\.rest\\.bind=b:1 | remove it from settings
            serviceAccounts.rolesClaim=a | set serviceAccounts.enabled
            sso.clientId=a | set sso.issuer
            sso.issuer=http://i.test | not match pattern
            insecure=true,sso.issuer=https://i.test | sso requires TLS
            sso.issuer=https://i.test,tls.secretName=own | sso.clientId is required
            sso.issuer=https://i.test,tls.secretName=own,sso.clientId=a,sso.clientSecretName=s | set sso.consoleUrl
            sso.issuer=https://i.test,tls.secretName=own,sso.clientId=a,sso.scopes={email} | must include openid
            backup.enabled=true | exactly one store
            mirror.enabled=true | exactly one source
            mirror.enabled=true,mirror.source.type=kafka | bootstrap is required
            insecure=true,mirror.enabled=true,mirror.source.bootstrap=a:1,mirror.followAccess=true | requires TLS
            """)
    void shouldRefuseValuesThatCannotWork(String values, String words) {
        assertThatThrownBy(() -> render("thalweg", "--set", values)).hasMessageContaining(words);
    }

    private String values(String text) throws IOException {
        return Files.writeString(folder.resolve("values.yaml"), text).toString();
    }

    /** Omits the ConfigMap with the cluster ID, which users of kustomize create themselves. */
    private static List<JsonNode> render(String release, String... options) throws Exception {
        return Helm.render(
                        release,
                        Stream.concat(Stream.of("--skip-tests"), Stream.of(options))
                                .toArray(String[]::new))
                .stream()
                .filter(object -> object.at("/data/THALWEG_CLUSTER_ID").isMissingNode())
                .toList();
    }

    /** Patches order lists in their own way. */
    private static List<JsonNode> comparable(List<JsonNode> objects) throws IOException {
        for (JsonNode object : objects) {
            if (object.get("kind").stringValue().equals("StatefulSet")) {
                StatefulSet set = new StrictYaml().model(object, StatefulSet.class);
                ObjectNode pod = object.withObject("/spec/template/spec");
                ObjectNode container = (ObjectNode) pod.at("/containers/0");
                KubernetesManifests.environment(
                                set,
                                set.getSpec()
                                        .getTemplate()
                                        .getSpec()
                                        .getContainers()
                                        .get(0),
                                1)
                        .forEach(container.putObject("env")::put);
                keyByName(pod, "volumes");
                keyByName(container, "volumeMounts");
                keyByName(container, "ports");
            }
        }
        return objects;
    }

    private static void keyByName(ObjectNode parent, String list) {
        JsonNode entries = parent.get(list);
        ObjectNode byName = parent.putObject(list);
        entries.forEach(entry -> byName.set(entry.get("name").stringValue(), entry));
    }
}
