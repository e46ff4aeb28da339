package io.thalweg.broker.app.security;

import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.access.AccessMode;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Says that a broker lets every user do everything: as soon as that is known, and every hour. Silent on loopback, and
 * if the operator has said that it is meant. Thread-safe.
 */
final class InsecureWarning {

    private final BrokerId self;
    private final Consumer<String> log;
    private final boolean wanted;
    private final AtomicBoolean active = new AtomicBoolean();

    InsecureWarning(ServerSettings settings, Consumer<String> log) {
        this.self = settings.node().broker();
        this.log = log;
        this.wanted = settings.alwaysNeedsCredential();
    }

    void schedule(ImageView view, ScheduledExecutorService timer) {
        view.subscribe((image, changes) -> {
            // An earlier image may be from before the cluster was founded.
            if (image.broker(self) != null) {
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
            log.accept(
                    "ACLs are not enforced: every user can read, write and delete all data. Run thalweg access enforce"
                            + " (docs/operations/security.md). Clients without a credential are rejected unless insecure = true.");
        }
    }
}
