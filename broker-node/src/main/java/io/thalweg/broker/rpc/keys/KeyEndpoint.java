package io.thalweg.broker.rpc.keys;

import io.grpc.Deadline;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.rpc.CallDeadline;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.QuotaWait;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.rpc.RequestListener;
import io.thalweg.broker.rpc.StatusMapper;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.rpc.fetch.ResponseBudget;
import io.thalweg.broker.rpc.queue.leader.QueueFailures;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.broker.security.quota.Direction;
import io.thalweg.broker.security.quota.Throttle;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.HistoryRequest;
import io.thalweg.proto.v1.HistoryResponse;
import io.thalweg.proto.v1.KeyAppendRequest;
import io.thalweg.proto.v1.KeyAppendResponse;
import io.thalweg.proto.v1.KeyServiceGrpc;
import io.thalweg.proto.v1.LatestRequest;
import io.thalweg.proto.v1.LatestResponse;
import io.thalweg.proto.v1.PeerKeyResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongConsumer;

/** The key service: checks ACLs, quotas and requests, and passes them to the router. Thread-safe, never blocks. */
public final class KeyEndpoint extends KeyServiceGrpc.KeyServiceImplBase {
    private final KeyRouter router;
    private final RequestListener listener;

    public KeyEndpoint(KeyRouter router, RequestListener listener) {
        this.router = router;
        this.listener = listener;
    }

    @Override
    public void latest(LatestRequest request, StreamObserver<LatestResponse> client) {
        new Exchange<>(KeyCall.of(request), client, PeerKeyResponse::getLatest).start();
    }

    @Override
    public void history(HistoryRequest request, StreamObserver<HistoryResponse> client) {
        new Exchange<>(KeyCall.of(request), client, PeerKeyResponse::getHistory).start();
    }

    @Override
    public void append(KeyAppendRequest request, StreamObserver<KeyAppendResponse> client) {
        new Exchange<>(KeyCall.of(request), client, PeerKeyResponse::getAppended).start();
    }

    /** One call, from its arrival to its response. */
    private final class Exchange<R> {
        private final KeyCall call;
        private final ServerCallStreamObserver<R> client;
        private final Function<PeerKeyResponse, R> result;
        private final Caller caller = Caller.current();
        private final ResponseBudget.Account responses = ResponseBudget.current(caller);
        private final Throttle reads = caller.throttle(Direction.FETCH);

        Exchange(KeyCall call, StreamObserver<R> client, Function<PeerKeyResponse, R> result) {
            this.call = call;
            this.client = (ServerCallStreamObserver<R>) client;
            this.result = result;
            this.client.setOnCancelHandler(() -> {});
        }

        void start() {
            try {
                authorize();
                call.validate();
            } catch (RejectedException e) {
                fail(e.failure());
                return;
            }
            // An append reads too, and is subject to both quotas.
            LongConsumer afterReads = call.isAppend()
                    ? await(caller.throttle(Direction.PRODUCE), "produce", this::route)::start
                    : this::route;
            await(reads, "fetch", afterReads).start(CallDeadline.patienceNanos());
        }

        private QuotaWait await(Throttle throttle, String quota, LongConsumer proceed) {
            String message = "The user's quota is exceeded by too much to delay this call; repeat it later.";
            long bytes = throttle == reads && call.isAppend() ? 0 : call.bytes();
            return new QuotaWait(
                    throttle,
                    bytes,
                    client::isCancelled,
                    proceed,
                    () -> fail(new Failure(ErrorReason.ERROR_REASON_OVERLOADED, message, Map.of("quota", quota))));
        }

        private void authorize() throws RejectedException {
            caller.require(Right.topic(Operation.READ, call.topic()));
            if (call.isAppend()) {
                caller.require(Right.topic(Operation.WRITE, call.topic()));
            }
        }

        private void route(long patienceNanos) {
            try {
                // The ACLs may have changed during a wait for the quota.
                authorize();
            } catch (RejectedException e) {
                fail(e.failure());
                return;
            }
            boolean single = call.request().getLatest().getMoreKeysCount() == 0;
            var outcome = single ? send(call, patienceNanos) : sendWithMoreKeys(patienceNanos);
            outcome.whenComplete((response, problem) -> {
                if (problem != null) {
                    fail(Replies.failure(problem));
                } else {
                    respond(response);
                }
            });
        }

        private CompletableFuture<PeerKeyResponse> send(KeyCall one, long patienceNanos) {
            return router.send(one, patienceNanos, client::isCancelled).thenApply(response -> {
                reads.charge(response.getReadBytes());
                return response;
            });
        }

        /** Only the first key is retried, and only its failure fails the call. */
        private CompletableFuture<PeerKeyResponse> sendWithMoreKeys(long patienceNanos) {
            LatestRequest request = call.request().getLatest();
            Deadline lastWave = Deadline.after(patienceNanos / 4, TimeUnit.NANOSECONDS);
            BooleanSupplier mayContinue = () -> !lastWave.isExpired() && reads.waitNanos() == 0;
            return send(call, patienceNanos).thenCompose(first -> {
                if (!first.hasLatest()) {
                    return CompletableFuture.completedFuture(first);
                }
                var more = new MoreKeys(request, first.getLatest(), next -> send(next, 0), mayContinue);
                int bytes = call.bytes() + MoreKeys.MAX_RESPONSE_BYTES;
                return router.holding(bytes, () -> more.read(request.getMoreKeysList()))
                        .thenApply(all -> first.toBuilder().setLatest(all).build())
                        .thenApply(all -> responses.hasRoomFor(all.getSerializedSize()) ? all : first)
                        .exceptionally(_ -> first);
            });
        }

        private void respond(PeerKeyResponse response) {
            try {
                // The ACLs may have changed while a watch waited.
                if (KeyWatches.waits(call.request())) {
                    authorize();
                }
            } catch (RejectedException e) {
                fail(e.failure());
                return;
            }
            if (response.hasProblem()) {
                fail(QueueFailures.decode(response.getProblem()));
            } else if (!call.isAppend() && !responses.hasRoomFor(response.getSerializedSize())) {
                fail(KeyFailures.overloaded("Too many responses are waiting for their clients"));
            } else {
                client.onNext(result.apply(response));
                client.onCompleted();
            }
        }

        private void fail(Failure failure) {
            listener.onError(failure.reason());
            client.onError(StatusMapper.exception(failure));
        }
    }
}
