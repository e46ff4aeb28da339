package io.thalweg.deploy.kubelet;

import io.thalweg.deploy.Program;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** Network namespaces on one bridge, which has a namespace too: nothing leads out. No address is given twice. */
final class PodNetwork {
    private final String hub = "thalweg-" + UUID.randomUUID();
    private final List<String> namespaces = new CopyOnWriteArrayList<>();

    /** The network of one pod. */
    record Sandbox(String namespace, int number) {
        String address() {
            return "198.18.0." + number;
        }
    }

    static boolean isAllowed() throws Exception {
        return Stream.of("ip", "unshare", "nsenter", "chroot", "curl").allMatch(Program::isInstalled)
                && Program.run("unshare", "--net", "--pid", "--fork", "--mount-proc", "true")
                                .exitCode()
                        == 0;
    }

    PodNetwork() throws Exception {
        create(hub);
        ip(hub, "link add pods address 02:00:00:00:00:01 up type bridge");
        ip(hub, "address add 198.18.0.254/24 dev pods");
    }

    Sandbox attach() throws Exception {
        int number = namespaces.size();
        Sandbox sandbox = new Sandbox(hub + "-" + number, number);
        create(sandbox.namespace());
        ip(hub, "link add pod" + number + " type veth peer name eth0 netns " + sandbox.namespace());
        ip(hub, "link set pod" + number + " master pods up");
        ip(sandbox.namespace(), "address add " + sandbox.address() + "/24 dev eth0");
        ip(sandbox.namespace(), "link set eth0 up");
        ip(sandbox.namespace(), "link set lo up");
        return sandbox;
    }

    /** From now on its address is silent: connections are neither closed nor refused. */
    void detach(Sandbox sandbox) throws Exception {
        ip(hub, "link set pod" + sandbox.number() + " down");
    }

    /** An HTTP request as from the node. */
    Program get(Sandbox sandbox, int port, String path) throws Exception {
        return Program.run(
                "nsenter",
                "--net=/run/netns/" + hub,
                "curl",
                "-sSf",
                "--noproxy",
                "*",
                "--max-time",
                "60",
                "http://" + sandbox.address() + ":" + port + path);
    }

    void delete() throws Exception {
        for (String namespace : namespaces) {
            Program.run("ip", "netns", "delete", namespace).succeeded();
        }
    }

    private void create(String namespace) throws Exception {
        Program.run("ip", "netns", "add", namespace).succeeded();
        namespaces.add(namespace);
    }

    private static void ip(String namespace, String words) throws Exception {
        Program.run(("ip -n " + namespace + " " + words).split(" ", -1)).succeeded();
    }
}
