package io.thalweg.broker.security.quota;

import io.thalweg.broker.security.audit.LogText;

/**
 * Identifies a client for an operator. Each field is escaped and truncated, so it is safe in a log or a terminal.
 *
 * @param user empty if the client is not authenticated
 * @param clientId chosen by the client and not verified; empty if unknown
 * @param address the client's host, without a port
 */
public record ClientIdentity(String user, String clientId, String address) {
    private static final int MAX_CHARS = 128;

    public ClientIdentity {
        user = printable(user);
        clientId = printable(clientId);
        address = printable(address);
    }

    private static String printable(String text) {
        return LogText.escape(text.length() > MAX_CHARS ? text.substring(0, MAX_CHARS) : text)
                .replace('"', '\'');
    }

    /** For example {@code client "checkout" of user "shop" at 10.0.0.7}. */
    public String describe() {
        return (clientId.isEmpty() ? "a client" : "client \"" + clientId + "\"")
                + (user.isEmpty() ? "" : " of user \"" + user + "\"")
                + (address.isEmpty() ? "" : " at " + address);
    }
}
