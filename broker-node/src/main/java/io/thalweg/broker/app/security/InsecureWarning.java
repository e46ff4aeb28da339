package io.thalweg.broker.app.security;

import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.metadata.model.access.AccessMode;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Says that a broker lets everybody in: as soon as that is known, and every hour. Silent on loopback, and if the
 * operator has said that it is meant. Thread-safe.
 */
final class InsecureWarning {

    private final ServerSettings settings;
    private final Consumer<String> log;
    private final boolean wanted;
    private final AtomicBoolean active = new AtomicBoolean();

    InsecureWarning(ServerSettings settings, Consumer<String> log) {
        this.settings = settings;
        this.log = log;
        this.wanted =
                !settings.listeners().isLoopbackOnly() && !settings.security().insecure();
    }

    void schedule(ImageView view, ScheduledExecutorService timer) {
        // Such a broker cannot be part of a cluster in enforce.
        if (!settings.security().requiresTls()) {
            onMode(AccessMode.OPEN);
        }
        view.subscribe((image, changes) -> {
            // An earlier image may be from before the cluster was founded.
            if (image.broker(settings.node().broker()) != null) {
                onMode(image.access().mode());
            }
        });
        timer.scheduleWithFixedDelay(this::repeat, 1, 1, TimeUnit.HOURS);
    }

    void onMode(AccessMode mode) {
        if (!active.getAndSet(wanted && mode != AccessMode.ENFORCE)) {
            repeat();
        }
    }

    boolean isActive() {
        return active.get();
    }

    void repeat() {
        if (active.get()) {
            String remedy = settings.isExposed()
                    ? "Set tls.certificate, tls.key, tls.ca and admin.secret.file, with tls.mode = required"
                    : "Run thalweg access enforce";
            log.accept("This broker is not secured: anyone who can connect to its ports can read, write and delete all"
                    + " data. "
                    + remedy
                    + " (docs/operations/security.md), or set insecure = true if the network is trusted.");
        }
    }
}
