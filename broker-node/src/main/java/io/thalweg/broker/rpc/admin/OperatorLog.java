package io.thalweg.broker.rpc.admin;

import io.grpc.Context;
import io.thalweg.broker.rpc.CallerAddress;
import io.thalweg.broker.rpc.authentication.CallerPrincipal;
import io.thalweg.broker.security.authentication.Principal;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes into the log what was changed in the cluster, and who asked for it. Thread-safe. */
public final class OperatorLog {

    private static final Logger LOG = LoggerFactory.getLogger(OperatorLog.class);

    /**
     * Writes a line once the call has succeeded. To be called on the thread that took the call, which knows the caller.
     *
     * @param what says what was done, or null if the call changed nothing
     */
    public <T> CompletableFuture<T> tell(CompletableFuture<T> outcome, Function<T, @Nullable String> what) {
        String caller = CallerAddress.of(Context.current());
        Principal principal = CallerPrincipal.of(Context.current());
        String who = principal.isAnonymous() ? "the client" : "user " + principal.name();
        return outcome.thenApply(answer -> {
            String done = what.apply(answer);
            if (done != null) {
                LOG.info("{}, requested by {} at {}", done, who, caller);
            }
            return answer;
        });
    }
}
