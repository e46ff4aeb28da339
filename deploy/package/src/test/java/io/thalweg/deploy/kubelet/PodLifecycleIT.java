package io.thalweg.deploy.kubelet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.thalweg.deploy.Kustomize;
import io.thalweg.deploy.Overlays;
import io.thalweg.deploy.Program;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The steps of the Kubernetes manual, under load: no send fails, and no record is lost or duplicated. */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
final class PodLifecycleIT {
    private static final String RELEASED = "ca4d684";
    private static final String SECRET = "0123456789abcdef0123456789abcdef";
    private static final String GATEWAY_PORT = "8443";
    private static final String PRODUCTION = "resources: [../production]\n";
    private static final String RESTARTED = """
            patches:
              - target: {kind: StatefulSet}
                patch: |-
                  - {op: add, path: /spec/template/metadata/annotations/restartedAt, value: now}
            """;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private final List<RunningContainer> applications = new ArrayList<>();
    private Overlays overlays;
    private MiniKubelet kubelet;

    @BeforeAll
    static void requireNamespaces() throws Exception {
        assumeTrue(Kustomize.isInstalled() && PodNetwork.isAllowed(), "needs Linux, root, kubectl, ip and curl");
    }

    @BeforeEach
    void start() throws Exception {
        overlays = new Overlays(folder);
        kubelet = new MiniKubelet(folder);
        kubelet.volumes().putSecret("thalweg-admin", "secret", SECRET);
    }

    @AfterEach
    void stop() throws Exception {
        kubelet.stop();
    }

    @Test
    void shouldServeInsideAndOutsideThroughRollingRestartAndNodeLoss() throws Exception {
        String routed =
                Overlays.onPage("kubernetes.md", "components/tls-routes").replace("443", GATEWAY_PORT);
        List<JsonNode> objects = apply(routed);
        startApplication("inside", kubelet.dns().seenFrom("shop"), "thalweg.thalweg.svc:7400", credentials());
        startApplication("outside", startGateway(objects), "bootstrap.log.example.com:" + GATEWAY_PORT, credentials());
        assertThat(thalweg("broker list")).contains("zone-a", "zone-b", "zone-c");
        JsonNode scrape = ofKind(objects, "PodMonitor").get(0).at("/spec/podMetricsEndpoints/0");
        assertThat(kubelet.get(
                                kubelet.pod("thalweg-1"),
                                scrape.get("port").stringValue(),
                                scrape.get("path").stringValue())
                        .succeeded())
                .contains("topic=\"inside\"", "port=\"external\"");

        List<String> before = addresses();
        apply(routed + RESTARTED);
        assertThat(addresses()).doesNotContainAnyElementsOf(before);
        awaitRounds();

        kubelet.loseNodeOf("thalweg-2");
        awaitRounds();
        kubelet.delete("thalweg-2");
        apply(routed + RESTARTED);

        kubelet.loseNodeOf("thalweg-3");
        awaitRounds();
        kubelet.volumes().deleteClaim("data-thalweg-3");
        kubelet.delete("thalweg-3");
        apply(routed + RESTARTED);
        thalweg("cluster voters replace 3");

        finish();
    }

    @Test
    void shouldScaleOutAndInAndOutAgain() throws Exception {
        String four = PRODUCTION + Overlays.onPage("kubernetes-operations.md", "count: 4");
        apply(PRODUCTION);
        startApplication("orders", kubelet.dns().seenFrom("shop"), "thalweg.thalweg.svc:7400", credentials());
        List<String> before = addresses();

        apply(four);
        thalweg("cluster rebalance");
        awaitRounds();

        assertThat(thalweg("broker decommission 4")).containsPattern("[1-9]\\d* replicas? moved");
        assertThat(kubelet.pod("thalweg-4").running().awaitExit(MiniKubelet.PATIENCE))
                .isEqualTo(4);
        apply(PRODUCTION);
        kubelet.volumes().deleteClaim("data-thalweg-4");
        awaitRounds();

        apply(four);
        assertThat(addresses()).as("scaling restarts nobody").isEqualTo(before);
        finish();
    }

    @Test
    void shouldUpgradeAClusterOfTheReleasedManifests() throws Exception {
        String commit = Program.run("git", "rev-parse", RELEASED).out().strip();
        Path released = MiniKubelet.THIS_BUILD.resolve(".thalweg/released/" + commit);
        assumeTrue(
                Files.isDirectory(released.resolve("deploy")), "deploy/compatibility.sh builds the released version");
        kubelet.apply(Kustomize.render(released.resolve("deploy/kubernetes/base")), released);
        startApplication("orders", kubelet.dns().seenFrom("default"), "thalweg:7400", Map.of());

        apply(Overlays.onPage("kubernetes-operations.md", "../../base"));

        assertThat(thalweg("cluster features --finalise 2")).contains("feature level 2");
        startApplication("elsewhere", kubelet.dns().seenFrom("shop"), "thalweg.default.svc:7400", Map.of());
        finish();
    }

    @Test
    void shouldKeepTwoClustersOfOneNamespaceApart() throws Exception {
        apply("resources: [../one-broker]\n");
        apply("resources: [../one-broker]\nnamePrefix: billing-\n");

        thalweg("topic create orders -b thalweg:7400");
        thalweg("topic create invoices -b billing-thalweg:7400");

        assertThat(thalweg("topic list")).contains("orders").doesNotContain("invoices");
        assertThat(kubelet.exec("billing-thalweg-1", "topic list").succeeded())
                .contains("invoices")
                .doesNotContain("orders");
    }

    private List<JsonNode> apply(String kustomization) throws Exception {
        List<JsonNode> objects = Kustomize.render(overlays.write("mine", kustomization));
        kubelet.apply(objects, MiniKubelet.THIS_BUILD);
        return objects;
    }

    private String thalweg(String command) throws Exception {
        return kubelet.exec("thalweg-1", command).succeeded();
    }

    private List<String> addresses() {
        return Stream.of(1, 2, 3)
                .map(pod -> kubelet.pod("thalweg-" + pod).sandbox().address())
                .toList();
    }

    private Map<String, String> credentials() {
        return Map.of("ca.crt", kubelet.volumes().authorityPem(), "token", SECRET);
    }

    /** Returns the names of a machine that knows nothing but the hosts of the routes. */
    private Path startGateway(List<JsonNode> objects) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(GATEWAY_PORT));
        List<String> hosts = new ArrayList<>();
        for (JsonNode route : ofKind(objects, "TLSRoute")) {
            String host = route.at("/spec/hostnames/0").stringValue();
            String service = route.at("/spec/rules/0/backendRefs/0/name").stringValue();
            int port = kubelet.targetPort(
                    service, route.at("/spec/rules/0/backendRefs/0/port").intValue());
            hosts.add(host);
            arguments.addAll(List.of(
                    host, service + "." + route.at("/metadata/namespace").stringValue(), Integer.toString(port)));
        }
        RunningContainer gateway = kubelet.run(Gateway.class, kubelet.dns().seenFrom("gateways"), Map.of(), arguments);
        return kubelet.dns().seenFromOutside(gateway.spec().sandbox().address(), hosts);
    }

    private static List<JsonNode> ofKind(List<JsonNode> objects, String kind) {
        return objects.stream()
                .filter(object -> object.get("kind").stringValue().equals(kind))
                .toList();
    }

    private void startApplication(String topic, Path names, String bootstrap, Map<String, String> files)
            throws Exception {
        thalweg("topic create " + topic + " --partitions " + Application.PARTITIONS);
        applications.add(kubelet.run(Application.class, names, files, List.of(bootstrap, topic)));
        awaitRounds();
    }

    /** Every application writes and reads all its partitions once more, from beginning to end of a round. */
    private void awaitRounds() throws IOException {
        for (RunningContainer application : applications) {
            int before = roundMillis(application).size();
            application.awaitThat("records flow", () -> roundMillis(application).size() >= before + 2);
        }
    }

    private static List<Long> roundMillis(RunningContainer application) throws IOException {
        return Pattern.compile(Application.ROUND + "(\\d+)")
                .matcher(application.log())
                .results()
                .map(round -> Long.valueOf(round.group(1)))
                .toList();
    }

    private void finish() throws Exception {
        awaitRounds();
        for (RunningContainer application : applications) {
            try (OutputStream input = application.process().getOutputStream()) {
                input.write('\n');
            }
            assertThat(application.awaitExit(MiniKubelet.PATIENCE))
                    .as("see %s", application.logFile())
                    .isZero();
            List<Long> rounds = roundMillis(application);
            System.out.println(rounds.size() + " rounds; the longest after the first, in ms: "
                    + rounds.stream()
                            .skip(1)
                            .sorted(Comparator.reverseOrder())
                            .limit(6)
                            .toList());
        }
        await().atMost(MiniKubelet.PATIENCE).untilAsserted(() -> thalweg("cluster health"));
    }
}
