package io.thalweg.broker.config;

import org.jspecify.annotations.Nullable;

/**
 * A host and a port as the operator writes them; unlike an endpoint, the port may be 0.
 *
 * @param host name or address, without brackets
 * @param port 0 to 65535
 */
public record HostPort(String host, int port) {

    static final String LOOPBACK = "127.0.0.1";
    static final String ALLOWED = "HOST:PORT, an IPv6 address in brackets, port 0 to 65535 (0 = any free port)";

    /** Returns the address, or null when {@code text} is none. */
    public static @Nullable HostPort parse(String text) {
        int colon = text.lastIndexOf(':');
        if (colon <= 0) {
            return null;
        }
        String host = text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.indexOf(':') >= 0) {
            return null;
        }
        int port = parsePort(text.substring(colon + 1));
        boolean isHost = host.equals("*") || !host.isEmpty() && host.chars().allMatch(HostPort::mayBeInHost);
        return isHost && port >= 0 ? new HostPort(host, port) : null;
    }

    private static boolean mayBeInHost(int character) {
        return Character.isLetterOrDigit(character) || "-._:%".indexOf(character) >= 0;
    }

    /** Returns the port, or -1 when {@code text} is none. */
    static int parsePort(String text) {
        if (text.isEmpty() || text.length() > 5 || !text.chars().allMatch(c -> c >= '0' && c <= '9')) {
            return -1;
        }
        int port = Integer.parseInt(text);
        return port <= 65535 ? port : -1;
    }

    /** True when the host means "every address of this machine" and so cannot be dialled from elsewhere. */
    public boolean isWildcard() {
        return host.equals("0.0.0.0") || host.equals("::") || host.equals("*");
    }

    /** True when the host means the machine that dials. */
    public boolean isLoopback() {
        return host.equalsIgnoreCase("localhost") || host.matches("127\\.[0-9.]+") || host.equals("::1");
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
