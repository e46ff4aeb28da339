package io.thalweg.broker.rpc.queue.coordinator;

import io.thalweg.broker.rpc.exchange.LeaderCall;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.proto.v1.PeerShareRequest;
import io.thalweg.proto.v1.PeerShareResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One attempt to reach a coordinator. Thread-safe. */
final class ShareCall<T> {
    /**
     * What is asked of a coordinator.
     *
     * @param local runs the request on this broker, in the coordinator partition with the given index
     * @param message builds the request for another broker
     */
    record Request<T>(
            IntFunction<CompletableFuture<T>> local,
            Supplier<PeerShareRequest.Builder> message,
            Function<PeerShareResponse, T> decode) {}

    private final Request<T> request;
    private final int shard;
    final CompletableFuture<T> outcome = new CompletableFuture<>();
    /** The partial responses so far. Responses arrive one at a time. */
    private PeerShareResponse.@Nullable Builder parts;

    ShareCall(Request<T> request, int shard) {
        this.request = request;
        this.shard = shard;
    }

    /** Any failure of a future, as a refusal. */
    static ShareException refusal(Throwable failure) {
        Throwable wrapped = failure.getCause();
        Throwable cause = failure instanceof CompletionException && wrapped != null ? wrapped : failure;
        if (cause instanceof ShareException refusal) {
            return refusal;
        }
        return unavailable("is not available (" + (cause.getMessage() == null ? cause : cause.getMessage()) + ")");
    }

    /** @param cause completes a sentence that begins with the coordinator */
    static ShareException unavailable(String cause) {
        return new ShareException(
                ShareError.COORDINATOR_UNAVAILABLE, "The group's coordinator " + cause + ". Retry the request.");
    }

    LeaderCall<PeerShareRequest, PeerShareResponse> toLeader() {
        return new LeaderCall<>(
                outcome,
                this::runLocally,
                number ->
                        request.message().get().setCall(number).setShard(shard).build(),
                this::onResponse,
                cause -> outcome.completeExceptionally(unavailable(cause)));
    }

    private void runLocally() {
        request.local().apply(shard).whenComplete((result, failure) -> {
            if (failure == null) {
                outcome.complete(result);
            } else {
                outcome.completeExceptionally(failure);
            }
        });
    }

    private void onResponse(PeerShareResponse response) {
        PeerShareResponse.Builder earlier = parts;
        if (response.getPartial()) {
            parts = earlier == null ? response.toBuilder() : earlier.mergeFrom(response);
        } else if (response.hasRefusal()) {
            outcome.completeExceptionally(ShareGroupMessages.decodeRefusal(response.getRefusal()));
        } else {
            PeerShareResponse whole =
                    earlier == null ? response : earlier.mergeFrom(response).build();
            outcome.complete(request.decode().apply(whole));
        }
    }
}
