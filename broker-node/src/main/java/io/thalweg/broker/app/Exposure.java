package io.thalweg.broker.app;

import io.thalweg.broker.config.ServerSettings;
import java.util.stream.Collectors;

/** Keeps an unsecured broker from serving other hosts by accident. */
final class Exposure {

    private Exposure() {}

    static void requireNone(ServerSettings settings) throws StartRefusal {
        if (settings.isExposed()) {
            String ports = settings.listeners().beyondLoopback().stream()
                    .map(listener -> listener.bindKey() + " = " + listener.bind())
                    .collect(Collectors.joining(", "));
            throw new StartRefusal(
                    "This broker would serve other hosts without TLS and authentication, and insecure is not true",
                    "Anyone could use these ports: " + ports + ". Nothing was changed.",
                    "Set tls.certificate, tls.key, tls.ca and admin.secret.file (docs/operations/security.md). If the"
                            + " network is trusted, the cluster already runs without TLS, or tls.mode is not required"
                            + " yet, set insecure = true.");
        }
    }
}
