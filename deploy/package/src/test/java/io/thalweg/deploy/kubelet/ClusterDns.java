package io.thalweg.deploy.kubelet;

import io.fabric8.kubernetes.api.model.Service;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The names that resolve in each namespace, as a hosts file: what the search path of a pod finds. A Service's name
 * leads straight to its pods.
 */
final class ClusterDns {
    private final Path folder;
    private final Set<String> namespaces = new HashSet<>();
    private final List<Name> names = new ArrayList<>();

    private record Name(String name, String namespace, String address) {
        String line(String seenFrom) {
            String full = name + "." + namespace;
            return String.join(
                    " ",
                    address,
                    full + ".svc.cluster.local",
                    full + ".svc",
                    full,
                    namespace.equals(seenFrom) ? name : "");
        }
    }

    ClusterDns(Path folder) {
        this.folder = folder;
    }

    /** The folder whose hosts file is kept right for that namespace. */
    Path seenFrom(String namespace) throws IOException {
        namespaces.add(namespace);
        return write(namespace, names.stream().map(name -> name.line(namespace)).toList());
    }

    /** The same for a machine that knows only those hosts. */
    Path seenFromOutside(String address, Collection<String> hosts) throws IOException {
        return write(
                "outside.kubernetes",
                hosts.stream().map(host -> address + " " + host).toList());
    }

    void publish(Collection<Service> services, Collection<Pod> pods) throws IOException {
        names.clear();
        for (Service service : services) {
            String name = service.getMetadata().getName();
            for (Pod pod :
                    pods.stream().filter(each -> each.isEndpointOf(service)).toList()) {
                names.add(new Name(name, pod.namespace(), pod.sandbox().address()));
                if ("None".equals(service.getSpec().getClusterIP())
                        && name.equals(pod.set().getSpec().getServiceName())) {
                    names.add(new Name(
                            pod.name() + "." + name,
                            pod.namespace(),
                            pod.sandbox().address()));
                }
            }
        }
        for (String namespace : List.copyOf(namespaces)) {
            seenFrom(namespace);
        }
    }

    private Path write(String view, List<String> lines) throws IOException {
        Path own = Files.createDirectories(folder.resolve(view));
        Path next = Files.writeString(own.resolve("next"), "127.0.0.1 localhost\n" + String.join("\n", lines) + "\n");
        Files.move(next, own.resolve("hosts"), StandardCopyOption.ATOMIC_MOVE);
        return own;
    }
}
