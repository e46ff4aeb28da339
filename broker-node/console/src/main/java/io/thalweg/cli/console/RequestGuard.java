package io.thalweg.cli.console;

import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.net.http.AllowedHosts;
import io.thalweg.broker.net.http.WebConsole.Request;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import java.net.URI;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a request may do by the way that it came. What its user may do is for the cluster to say. Thread-safe.
 *
 * <p>No other site can have a browser call the console: a call is a POST of JSON, for which the browser would need a
 * consent that is never given. Nor can a site point its own name at a broker: that name is not among the hosts, and no
 * certificate of the broker covers it.
 */
final class RequestGuard {
    private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d{1,3}){3}|\\[::1]");
    private static final List<String> OF_PROXIES = List.of("forwarded", "x-forwarded-for", "x-real-ip", "via");
    private static final String TUNNEL =
            "open the console on the broker's machine, or through `ssh -L` or `kubectl port-forward`";

    private final ServerSettings settings;
    private final BooleanSupplier enforcing;
    private final AllowedHosts hosts;

    RequestGuard(ServerSettings settings, BooleanSupplier enforcing) {
        this.settings = settings;
        this.enforcing = enforcing;
        hosts = AllowedHosts.of(settings);
    }

    /** What every call must pass. */
    void admit(Request request) {
        String host = host(request);
        if (!request.encrypted() && !hosts.isOwn(request.header("host"))) {
            throw refusal(
                    "UNKNOWN_HOST",
                    "Host " + host + " is not allowed",
                    "use the broker's IP address, or add the host name to the setting `console.hosts`");
        }
        if (!isFromOwnPage(request)) {
            throw refusal(
                    "CROSS_SITE",
                    "the console does not accept cross-origin requests",
                    "if the broker is behind a proxy, configure the" + " proxy to forward the `Host` header unchanged");
        }
        if (settings.listeners().client().bind().isLoopback() && !request.hasLocalPeer()) {
            throw refusal("LOOPBACK_ONLY", "this broker accepts only local clients", TUNNEL);
        }
        if (settings.security().requiresTls()
                || !request.header("authorization").isEmpty()) {
            requireConfidential(request);
        }
    }

    void requireConfidential(Request request) {
        if (!isConfidential(request)) {
            throw refusal(
                    "TLS_REQUIRED",
                    "credentials and records would cross the network unencrypted",
                    "set `http.tls = true` and use https, or " + TUNNEL);
        }
    }

    /** Also behind a proxy on this machine that ends TLS: the browser says in its origin how it called. */
    boolean isConfidential(Request request) {
        return request.encrypted() && !request.header("origin").startsWith("http://")
                || isLocal(request)
                || request.hasLocalPeer() && request.header("origin").startsWith("https://");
    }

    /** Why the request may change nothing, or null. */
    @Nullable
    CommandFailure refusalOfChanges(Request request) {
        return switch (settings.console().changes()) {
            case ANYWHERE -> null;
            case NONE ->
                refusal(
                        "READ_ONLY",
                        "this console is read-only",
                        "use the command line, or change the setting `console.changes`");
            case LOOPBACK ->
                enforcing.getAsBoolean() || isLocal(request)
                        ? null
                        : refusal(
                                "READ_ONLY",
                                "without security, changes are accepted only from the broker's own machine",
                                TUNNEL + ", or set `console.changes = anywhere`");
        };
    }

    private boolean isFromOwnPage(Request request) {
        String origin = request.header("origin");
        String site = request.header("sec-fetch-site");
        return request.method().equals("POST")
                && request.header("content-type").equals("application/json")
                && (site.isEmpty() || site.equals("same-origin"))
                && (origin.isEmpty()
                        || origin.replaceFirst("^https?://", "").equalsIgnoreCase(request.header("host"))
                        || isFromConsoleUrl(request));
    }

    /** A proxy may drop or change the port in {@code Host}, as nginx's {@code $host} does. */
    private boolean isFromConsoleUrl(Request request) {
        URI url = settings.console().url();
        return url != null
                && host(request).equalsIgnoreCase(url.getHost())
                && request.header("origin").equalsIgnoreCase(url.getScheme() + "://" + url.getRawAuthority());
    }

    /** A proxy on this machine connects from loopback too, for browsers that are anywhere. */
    private static boolean isLocal(Request request) {
        return request.hasLocalPeer()
                && LOOPBACK.matcher(host(request)).matches()
                && OF_PROXIES.stream().noneMatch(request.headers()::containsKey);
    }

    private static String host(Request request) {
        return request.header("host").replaceFirst(":\\d{1,5}$", "").toLowerCase(Locale.ROOT);
    }

    private static CommandFailure refusal(String reason, String message, String remedy) {
        return new CommandFailure(ExitCode.REFUSED, reason, message, remedy);
    }
}
