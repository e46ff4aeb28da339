package io.thalweg.client.api.observe;

/** The connection state of a client. The client keeps trying to connect in every state except {@link #CLOSED}. */
public enum ClientState {
    /** The client is trying the bootstrap addresses for the first time. */
    CONNECTING,
    /** At least one broker responds. Individual partitions may still have no leader. */
    CONNECTED,
    /** No known broker responds. Calls wait for a connection, each until its own deadline. */
    DISCONNECTED,
    /** The brokers reject the credential, or TLS fails with all of them. Calls fail immediately. */
    REFUSED,
    CLOSED
}
