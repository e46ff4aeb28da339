package io.thalweg.broker.rpc.exchange;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * One request to the leader of a partition. The first final response or failure completes {@code decided}, and later
 * ones must have no effect. The functions may run on any thread.
 *
 * @param local runs the request on this broker
 * @param encode builds the request for another broker, with the given call number
 * @param responses receives that broker's responses, one at a time
 * @param failures receives the end of a sentence that begins with the receiver, such as "did not respond"
 */
public record LeaderCall<Q, R>(
        CompletableFuture<?> decided,
        Runnable local,
        LongFunction<Q> encode,
        Consumer<R> responses,
        Consumer<String> failures) {
    public void fail(String cause) {
        failures.accept(cause);
    }
}
