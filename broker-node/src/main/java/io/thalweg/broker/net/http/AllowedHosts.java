package io.thalweg.broker.net.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.thalweg.broker.config.ListenersSettings;
import io.thalweg.broker.config.ServerSettings;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The values of {@code Host} that the HTTP port accepts without TLS. The check prevents DNS rebinding, in which a web
 * site points its own name at a broker and reads the responses through a visitor's browser. With TLS, the certificate
 * prevents that. Immutable.
 */
public final class AllowedHosts {
    private static final Pattern ADDRESS = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.]+(%[\\w.-]+)?]");

    /** Names that nobody can register in the public DNS, such as those of containers, pods and Services. */
    private static final Pattern PRIVATE_NAME =
            Pattern.compile("[\\w-]*|[\\w.-]+\\.(svc|pod|cluster\\.local|internal|localhost|localdomain)");

    /** POD.SERVICE.NAMESPACE.svc, with or without the domain of the Kubernetes cluster. */
    private static final Pattern POD_NAME = Pattern.compile("([\\w-]+)\\.([\\w-]+)\\.([\\w-]+)\\.svc(\\..+)?");

    private final Set<String> names;
    private final Set<String> kubernetesNames = new HashSet<>();

    AllowedHosts(Set<String> names) {
        this.names = names.stream().map(AllowedHosts::hostOf).collect(Collectors.toUnmodifiableSet());
        for (String name : this.names) {
            Matcher pod = POD_NAME.matcher(name);
            if (pod.matches()) {
                String service = pod.group(2) + "." + pod.group(3);
                kubernetesNames.addAll(List.of(
                        pod.group(1) + "." + pod.group(2),
                        pod.group(1) + "." + service,
                        service,
                        name.substring(pod.start(2))));
            }
        }
    }

    /** Allows the advertised names, the host of {@code http.bind}, and {@code console.hosts}. */
    public static AllowedHosts of(ServerSettings settings) {
        return of(settings.listeners(), settings.console().hosts());
    }

    /** As above, with other configured names than the console's. */
    public static AllowedHosts of(ListenersSettings listeners, Set<String> configured) {
        Set<String> names = new HashSet<>(configured);
        listeners.forClients().forEach(port -> names.add(port.advertised().host()));
        names.add(listeners.peer().advertised().host());
        names.add(listeners.http().bind().host());
        return new AllowedHosts(names);
    }

    /** Whether the header is an IP address, {@code localhost} or a configured name, as the console requires. */
    public boolean isOwn(String header) {
        String host = hostOf(header);
        return host.equals("localhost") || ADDRESS.matcher(host).matches() || names.contains(host);
    }

    /** Whether metrics, health and schemas are served. Their clients also use names that the broker cannot know. */
    public boolean isOwnOrPrivate(String header) {
        String host = hostOf(header);
        return isOwn(header) || PRIVATE_NAME.matcher(host).matches() || kubernetesNames.contains(host);
    }

    /** Whether each {@code Host} header is own or private. A request without one is not from a browser. */
    public boolean allows(HttpRequest request) {
        return request.headers().getAll(HttpHeaderNames.HOST).stream().allMatch(this::isOwnOrPrivate);
    }

    /** Removes the port and the dot that ends a fully qualified name. */
    private static String hostOf(String header) {
        return header.replaceFirst("\\.?(:\\d{0,5})?$", "").toLowerCase(Locale.ROOT);
    }
}
