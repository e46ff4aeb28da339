package io.thalweg.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.Container;
import io.thalweg.broker.net.FreePorts;
import io.thalweg.broker.net.certificate.CertificateRequest;
import io.thalweg.broker.net.certificate.LocalAuthority;
import io.thalweg.harness.ReleaseOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code deploy/kubernetes/check.sh} against a control plane of its own on loopback, which has no nodes. */
@ReleaseOnly("runs kube-apiserver and etcd, which are outside programs")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class ApiServerIT {

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private final List<Integer> ports = FreePorts.find(3);
    private final List<Process> servers = new ArrayList<>();

    @AfterEach
    void stop() throws InterruptedException {
        for (Process server : servers) {
            server.destroyForcibly().waitFor();
        }
    }

    @BeforeEach
    void startControlPlane() throws Exception {
        for (String program : List.of("etcd", "kube-apiserver", "kube-controller-manager", "kubectl")) {
            assumeTrue(Program.isInstalled(program), program + " is not installed");
        }
        writeCredentials(ports.get(0));
        String etcd = "http://127.0.0.1:" + ports.get(1);
        start(
                "etcd",
                "--unsafe-no-fsync",
                "--listen-client-urls=" + etcd,
                "--advertise-client-urls=" + etcd,
                "--listen-peer-urls=http://127.0.0.1:" + ports.get(2));
        start(
                "kube-apiserver",
                "--etcd-servers=" + etcd,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none",
                "--secure-port=" + ports.get(0),
                "--tls-cert-file=tls.crt",
                "--tls-private-key-file=tls.key",
                "--authorization-mode=RBAC",
                "--token-auth-file=tokens.csv",
                "--service-cluster-ip-range=198.19.0.0/24",
                "--service-account-issuer=https://127.0.0.1",
                "--service-account-key-file=tls.crt",
                "--service-account-signing-key-file=tls.key");
        await().pollInterval(Duration.ofSeconds(2))
                .atMost(Duration.ofMinutes(5))
                .failFast(
                        "a server has ended, see " + folder,
                        () -> !servers.stream().allMatch(Process::isAlive))
                .until(() ->
                        Program.run(command("kubectl", "get", "--raw=/readyz")).exitCode() == 0);
        start(
                "kube-controller-manager",
                "--kubeconfig=kubeconfig",
                "--secure-port=0",
                "--leader-elect=false",
                "--use-service-account-credentials",
                "--controllers=garbagecollector,statefulset");
    }

    @Test
    void shouldBeAcceptedByKubernetes() throws Exception {
        Program check = Program.run(command(Overlays.DEPLOY + "/kubernetes/check.sh", "--context", "test"));

        assertThat(check.succeeded()).contains("ok: overlay production", "ok: a larger size");
    }

    @Test
    void shouldLookTheZoneUpWithTheRightOfThePage() throws Exception {
        Files.writeString(folder.resolve("node.yaml"), "apiVersion: v1\nkind: Node\nmetadata: {name: n1}\n");
        shell("kubectl create -f node.yaml && kubectl label node n1 topology.kubernetes.io/zone=eu-1a")
                .succeeded();
        shell("kubectl create namespace thalweg && kubectl -n thalweg create serviceaccount thalweg")
                .succeeded();
        shell("kubectl -n thalweg create token thalweg > token").succeeded();
        Path overlay = new Overlays(folder)
                .write("mine", "resources: [../production]\ncomponents: [../../components/zone-lookup]");
        Container init = new RenderedOverlay(overlay)
                .set()
                .getSpec()
                .getTemplate()
                .getSpec()
                .getInitContainers()
                .get(0);
        String lookUp = "'" + Overlays.DEPLOY + "/bin/thalweg' "
                + String.join(" ", init.getArgs())
                        .replace("$(NODE_NAME)", "n1")
                        .replace(init.getVolumeMounts().get(0).getMountPath(), ".")
                        .replace(init.getVolumeMounts().get(1).getMountPath(), ".")
                        .replaceAll("https://\\S+", "https://127.0.0.1:" + ports.get(0));
        assertThat(shell(lookUp).err()).contains("is not allowed to read node n1");

        for (String line : Files.readAllLines(Overlays.DEPLOY.resolveSibling("docs/operations/kubernetes.md"))) {
            if (line.startsWith("kubectl create clusterrole")) {
                shell(line).succeeded();
            }
        }

        await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> shell(lookUp).succeeded());
        assertThat(folder.resolve("zone")).hasContent("eu-1a");
    }

    @Test
    void shouldGuardScalingAndRollouts() throws Exception {
        String scale = "kubectl scale statefulset thalweg --replicas=";
        shell("kubectl apply -f '" + Overlays.DEPLOY + "/kubernetes/admission-policies.yaml'")
                .succeeded();
        String applyThree = "kubectl apply -k '" + Overlays.DEPLOY + "/kubernetes/base'";
        shell(applyThree + " && " + scale + 4).succeeded();
        for (int pod = 1; pod <= 4; pod++) {
            report(pod, true, "");
        }

        eventually(scale + "3 --dry-run=server 2>&1 | grep 'decommission 4'");
        assertThat(shell(applyThree).err()).contains("decommission 4");
        report(4, false, "terminated: {exitCode: 4, message: BROKER_NOT_SECURED}");
        assertThat(shell(scale + 3).err()).contains("decommission 4");
        report(4, false, "terminated: {exitCode: 4, message: BROKER_REMOVED}");
        eventually(scale + 3);

        report(1, false, "");
        eventually("kubectl wait statefulset/thalweg '--for=jsonpath={.status.readyReplicas}=2'");
        shell("kubectl rollout restart statefulset/thalweg").succeeded();
        eventually("kubectl get events | grep 'The rollout waits'");
        assertThat(shell("kubectl get pod thalweg-3").succeeded()).contains("Running");
        report(1, true, "");
        eventually("kubectl get pod thalweg-3 | grep Pending");

        shell(scale + 0).succeeded();
        eventually("kubectl get pods 2>&1 | grep 'No resources'");
        assertThat(shell(scale + 3).err()).contains("strand the replicas on data-thalweg-4");
        assertThat(shell(applyThree).err()).contains("strand the replicas on data-thalweg-4");
        shell(scale + "4 --dry-run=server").succeeded();
        shell("kubectl label pvc data-thalweg-4 thalweg-unguarded=true").succeeded();
        eventually(scale + 3);
    }

    @Test
    void shouldNotStartAStoppedReleaseWithFewerBrokers() throws Exception {
        assumeTrue(Program.isInstalled("helm"), "helm is not installed");
        String upgrade = "helm upgrade --install thalweg '" + Helm.CHART + "' --set replicas=";
        shell(upgrade + 4).succeeded();
        eventually("kubectl get pvc data-thalweg-4");
        shell(upgrade + 0).succeeded();

        assertThat(shell(upgrade + 3).err()).contains("strand the replicas on data-thalweg-4");

        shell(upgrade + "4 --dry-run=server").succeeded();
        shell("kubectl label pvc data-thalweg-4 thalweg-unguarded=true").succeeded();
        shell(upgrade + 3).succeeded();
    }

    @Test
    void shouldNotBringBackAReplacedAdminSecret() throws Exception {
        assumeTrue(Program.isInstalled("helm"), "helm is not installed");
        String upgrade = "helm upgrade --install thalweg '" + Helm.CHART + "' --set replicas=0";
        String read = "kubectl get secret thalweg-admin -o 'jsonpath={.data.secret}' | base64 -d";
        assertThat(shell(upgrade + " >&2 && " + read).succeeded()).hasSize(48);
        shell("kubectl delete secret thalweg-admin").succeeded();
        assertThat(shell(upgrade).err()).contains("The Secret thalweg-admin is missing");

        shell("kubectl create secret generic thalweg-admin --from-literal=secret=replaced")
                .succeeded();
        shell(upgrade + " && helm rollback thalweg 1").succeeded();

        assertThat(shell(read).succeeded()).isEqualTo("replaced");
    }

    @Test
    void shouldSecureAPlaintextReleaseOnlyStepByStep() throws Exception {
        assumeTrue(Program.isInstalled("helm"), "helm is not installed");
        String upgrade = "helm upgrade --install thalweg '" + Helm.CHART + "' --set replicas=0";
        String read = "kubectl get secret thalweg-ca -o 'jsonpath={.data}'";
        shell(upgrade + ",insecure=true").succeeded();
        assertThat(shell(upgrade).err()).contains("set insecure=true");
        assertThat(shell(read).err()).contains("not found");

        shell(upgrade + ",settings.insecure=true,'settings.tls\\.mode=optional'")
                .succeeded();
        String authority = shell(read).succeeded();
        shell(upgrade).succeeded();

        assertThat(shell(read).succeeded()).isEqualTo(authority);
    }

    /** Reports the status of a running pod in place of a kubelet. */
    private void report(int pod, boolean ready, String lastState) {
        eventually("""
                kubectl patch pod thalweg-%d --subresource=status -p 'status:
                  phase: Running
                  conditions: [{type: Ready, status: "%s", lastTransitionTime: "2000-01-01T00:00:00Z"}]
                  containerStatuses: [{name: broker, started: true, ready: %b, state: {running: {}}, lastState: {%s}}]'
                """.formatted(pod, ready ? "True" : "False", ready, lastState));
    }

    private void eventually(String line) {
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> shell(line).succeeded());
    }

    private Program shell(String line) throws Exception {
        return Program.run(command("bash", "-c", line));
    }

    private void writeCredentials(int port) throws IOException {
        LocalAuthority authority = LocalAuthority.create("test");
        authority
                .issue(CertificateRequest.broker(List.of("127.0.0.1")))
                .write(folder.resolve("tls.crt"), folder.resolve("tls.key"));
        Files.writeString(folder.resolve("ca.crt"), authority.certificatePem());
        UUID token = UUID.randomUUID();
        Files.writeString(folder.resolve("tokens.csv"), token + ",test,1,system:masters\n");
        Files.writeString(folder.resolve("kubeconfig"), """
                apiVersion: v1
                kind: Config
                current-context: test
                contexts: [{name: test, context: {cluster: test, user: test}}]
                clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: ca.crt}}]
                users: [{name: test, user: {token: "%s"}}]
                """.formatted(port, token));
    }

    private void start(String... words) throws IOException {
        servers.add(command(words)
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(words[0] + ".log").toFile())
                .start());
    }

    private ProcessBuilder command(String... words) {
        ProcessBuilder builder = new ProcessBuilder(words).directory(folder.toFile());
        builder.environment().put("KUBECONFIG", folder.resolve("kubeconfig").toString());
        builder.environment().put("KUBECACHEDIR", folder.resolve("cache").toString());
        return builder;
    }
}
