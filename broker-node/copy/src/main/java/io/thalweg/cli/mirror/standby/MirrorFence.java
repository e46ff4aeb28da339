package io.thalweg.cli.mirror.standby;

import io.thalweg.cli.copy.Workers;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.NewTopic;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The mark of a promoted standby: a hidden topic. While it exists, the brokers reject every change by a mirror. */
public final class MirrorFence {
    /** The brokers hide the topics with this prefix, and require {@code alter} on the cluster for them. */
    public static final String TOPIC_PREFIX = "__thalweg_mirror.";

    public static final String TOPIC = TOPIC_PREFIX + "promoted";

    private final ThalwegClient target;

    public MirrorFence(ThalwegClient target) {
        this.target = target;
    }

    /** Returns when the active brokers reject mirrors, and have responded to their earlier changes. Idempotent. */
    public void raise() {
        if (!isRaised()) {
            succeeds(target.admin().createTopic(NewTopic.named(TOPIC)), ErrorReason.TOPIC_EXISTS);
        }
        target.copying().awaitMirrorFence();
    }

    /** Lets mirrors write again. Idempotent. */
    public void lower() {
        if (succeeds(target.admin().deleteTopic(TOPIC), ErrorReason.TOPIC_NOT_FOUND)) {
            target.copying().awaitMirrorFence();
        }
    }

    /** False for a user who may not see the fence. The brokers enforce it anyway. */
    public boolean isRaised() {
        return succeeds(target.admin().describeTopic(TOPIC), ErrorReason.TOPIC_NOT_FOUND, ErrorReason.FORBIDDEN);
    }

    public void requireLowered() {
        if (isRaised()) {
            throw promoted();
        }
    }

    /** Returns {@code TARGET_PROMOTED} for a rejection by the fence, and any other failure unchanged. */
    public static RuntimeException explain(RuntimeException failure) {
        return failure instanceof ThalwegException rejection
                        && rejection.details().containsKey("promoted")
                ? promoted()
                : failure;
    }

    public static CommandFailure promoted() {
        return new CommandFailure(
                ExitCode.REFUSED,
                "TARGET_PROMOTED",
                "the target has been promoted, and accepts no changes from a mirror",
                "remove this mirror, or make the target a standby again (docs/operations/backup.md)");
    }

    private static boolean succeeds(CompletableFuture<?> call, ErrorReason... expected) {
        try {
            Workers.await(call);
            return true;
        } catch (ThalwegException e) {
            if (!List.of(expected).contains(e.reason())) {
                throw e;
            }
            return false;
        }
    }
}
