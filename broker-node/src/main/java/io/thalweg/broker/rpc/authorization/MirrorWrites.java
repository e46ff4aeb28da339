package io.thalweg.broker.rpc.authorization;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.proto.v1.ErrorReason;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Rejects the changes of mirrors once the cluster has been promoted, and tracks the changes that were admitted before.
 * A mirror is known by its client id, which every release sends. The fence guards against a forgotten process, not
 * against a hostile user, who would have the permissions to remove it. Thread-safe, never blocks.
 */
final class MirrorWrites {
    private static final String CLIENT_ID = "thalweg-cli-mirror";

    /** The changes for which the {@link MethodTable} describes no audit event. */
    private static final Set<String> OTHER_CHANGES = Set.of(
            "CopyBatches",
            "Produce",
            "RegisterSchema",
            "CreateUser",
            "AlterUser",
            "DeleteUser",
            "CreateToken",
            "RevokeToken",
            "AddRules",
            "RemoveRules",
            "SetQuota",
            "SetAccessMode");

    /** A handler that has crashed never responds. The others time out sooner. */
    private static final long MAX_CALL_SECONDS = 120;

    private final BooleanSupplier fenced;
    private final AtomicLong numbers = new AtomicLong();
    private final Map<Long, CompletableFuture<Boolean>> running = new ConcurrentHashMap<>();

    MirrorWrites(BooleanSupplier fenced) {
        this.fenced = fenced;
    }

    static boolean covers(String clientId, String method, boolean audited) {
        return clientId.equals(CLIENT_ID) && (audited || OTHER_CHANGES.contains(method));
    }

    /** Admits a change, and returns the action that reports its end. */
    Runnable begin() throws RejectedException {
        long number = numbers.incrementAndGet();
        var change = new CompletableFuture<Boolean>();
        // Before the check, so that a change is either rejected or seen by a caller of drained() who saw the fence.
        running.put(number, change);
        change.completeOnTimeout(false, MAX_CALL_SECONDS, TimeUnit.SECONDS).thenRun(() -> running.remove(number));
        if (fenced.getAsBoolean()) {
            change.complete(false);
            throw new RejectedException(new Failure(
                    ErrorReason.ERROR_REASON_FORBIDDEN,
                    "This cluster has been promoted, and accepts no changes from a mirror. Stop the mirror.",
                    Map.of("promoted", "true")));
        }
        return () -> change.complete(true);
    }

    /** Completes when the changes that are running now have ended. */
    CompletableFuture<Void> drained() {
        return CompletableFuture.allOf(running.values().toArray(CompletableFuture<?>[]::new));
    }
}
