package io.thalweg.objectstore;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.net.URLDecoder;
import java.util.Arrays;
import java.util.Base64;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The proxy that {@code HTTPS_PROXY}, {@code HTTP_PROXY} and {@code NO_PROXY} select. Messages omit its password. */
final class HttpProxy extends Authenticator {
    private static final Pattern URL = Pattern.compile(
            "(?i)(?:http://)?(?:((?:[^/%]|%\\p{XDigit}{2})*)@)?([\\w.-]+|\\[[\\p{XDigit}:]+])(?::(\\d{1,5}))?/?");
    private static final String IPV4 = "\\d{1,3}(\\.\\d{1,3}){3}";
    private static final String LOOPBACK = "(localhost|127\\.0\\.0\\.1|\\[::1])(:\\d+)?";
    private static final int DEFAULT_PORT = 80;

    private final InetSocketAddress address;

    /** {@code USER:PASSWORD}. */
    private final @Nullable String login;

    private HttpProxy(InetSocketAddress address, @Nullable String login) {
        this.address = address;
        this.login = login == null || login.contains(":") ? login : login + ":";
    }

    /**
     * Null if the variables name no proxy for the endpoint, or the JVM has its own. They are often set for other
     * programs, so they need an opt-in. Resolves no name.
     */
    static @Nullable HttpProxy find(URI endpoint, Environment environment) {
        String enabled = environment.variable("AWS_S3_USE_PROXY");
        if (enabled == null || enabled.equalsIgnoreCase("false")) {
            return null;
        }
        if (!enabled.equalsIgnoreCase("true")) {
            throw new IllegalArgumentException("AWS_S3_USE_PROXY must be true or false");
        }
        String variable = endpoint.getScheme().toUpperCase(Locale.ROOT) + "_PROXY";
        String url = environment
                .first(variable.toLowerCase(Locale.ROOT), variable)
                .orElse("")
                .strip();
        String exempt = environment.first("no_proxy", "NO_PROXY").orElse("");
        String authority = endpoint.getRawAuthority().toLowerCase(Locale.ROOT);
        if (url.isEmpty()
                || authority.matches(LOOPBACK)
                || System.getProperty(endpoint.getScheme() + ".proxyHost") != null
                || Arrays.stream(exempt.toLowerCase(Locale.ROOT).split("[,\\s]+"))
                        .anyMatch(entry -> !entry.isEmpty() && covers(entry, authority))) {
            return null;
        }
        Matcher parts = URL.matcher(url);
        if (!parts.matches()) {
            throw new IllegalArgumentException(variable + " must have the form http://[USER:PASSWORD@]HOST[:PORT]");
        }
        int port = parts.group(3) == null ? DEFAULT_PORT : Integer.parseInt(parts.group(3));
        String login =
                parts.group(1) == null ? null : URLDecoder.decode(parts.group(1).replace("+", "%2B"), UTF_8);
        return new HttpProxy(InetSocketAddress.createUnresolved(parts.group(2), port), login);
    }

    /** An entry is {@code *}, an IPv4 network, or a host with its subdomains and an optional port. */
    private static boolean covers(String entry, String authority) {
        String host = authority.replaceFirst(":\\d+$", "");
        if (entry.matches(IPV4 + "/\\d{1,2}") && host.matches(IPV4)) {
            int slash = entry.indexOf('/');
            int commonBits = Integer.numberOfLeadingZeros(bits(host) ^ bits(entry.substring(0, slash)));
            return commonBits >= Integer.parseInt(entry.substring(slash + 1));
        }
        String suffix = "." + entry.replaceFirst("^\\*?\\.", "");
        return entry.equals("*")
                || host.equals("[" + entry + "]")
                || ("." + host).endsWith(suffix)
                || ("." + authority).endsWith(suffix);
    }

    private static int bits(String ipv4) {
        return Arrays.stream(ipv4.split("\\.")).mapToInt(Integer::parseInt).reduce(0, (high, low) -> (high << 8) | low);
    }

    HttpURLConnection open(URI uri) throws IOException {
        var connection = (HttpURLConnection) uri.toURL().openConnection(new Proxy(Proxy.Type.HTTP, address));
        if (login != null && uri.getScheme().equals("https")) {
            // Needs the launcher's value of jdk.http.auth.tunneling.disabledSchemes.
            connection.setAuthenticator(this);
        } else if (login != null) {
            // A streamed upload cannot be repeated after a challenge.
            connection.setRequestProperty(
                    "Proxy-Authorization", "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
        }
        return connection;
    }

    @Override
    protected @Nullable PasswordAuthentication getPasswordAuthentication() {
        if (login == null || getRequestorType() != RequestorType.PROXY) {
            return null;
        }
        String[] parts = login.split(":", 2);
        return new PasswordAuthentication(parts[0], parts[1].toCharArray());
    }

    @Override
    public String toString() {
        return address.getHostString() + ":" + address.getPort();
    }
}
