package io.thalweg.system.chaos.network;

/** The ports of a broker. */
public enum Listener {
    CLIENT,
    PEER,
    RAFT,
    HTTP,
    /** Open only where a test asks for it. */
    KAFKA
}
