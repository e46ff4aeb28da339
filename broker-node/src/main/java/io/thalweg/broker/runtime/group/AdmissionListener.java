package io.thalweg.broker.runtime.group;

import io.thalweg.broker.security.quota.ClientEvent;

/** Attributes new coordinator state to the client that asked for it. Called on the partition's loop; must not block. */
public interface AdmissionListener {
    /** The request adds state. Requests of operators and of other brokers ignore this. */
    default void admitted(ClientEvent event) {}

    /** A memory limit rejects the request; the refusal follows. */
    default void rejected(ClientEvent event) {}
}
