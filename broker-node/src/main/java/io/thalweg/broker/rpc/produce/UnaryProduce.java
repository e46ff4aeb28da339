package io.thalweg.broker.rpc.produce;

import io.grpc.stub.ServerCallStreamObserver;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.QuotaWait;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.rpc.StatusMapper;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.rpc.authorization.TopicCheck;
import io.thalweg.broker.security.quota.Direction;
import io.thalweg.broker.security.quota.Throttle;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.proto.v1.ProduceResponse;

/**
 * One batch in a call of its own. Over the user's quota it waits before it is appended. If that would
 * outlast the call, it is refused at once: unlike a timeout, that tells the client that nothing was stored. One thread
 * at a time works.
 */
final class UnaryProduce {
    private final ProduceCall call;
    private final ServerCallStreamObserver<ProduceResponse> client;
    private final Appender appender;
    private final RoutedProduce routed;
    private final TopicCheck rights;
    private final Throttle throttle;

    UnaryProduce(
            ProduceCall call,
            ServerCallStreamObserver<ProduceResponse> client,
            Appender appender,
            RoutedProduce routed,
            Caller caller) {
        this.call = call;
        this.client = client;
        this.appender = appender;
        this.routed = routed;
        this.rights = new TopicCheck(caller, Operation.WRITE);
        this.throttle = caller.throttle(Direction.PRODUCE);
        client.setOnCancelHandler(() -> {});
    }

    void start(long patienceNanos) {
        new QuotaWait(
                        throttle,
                        call.bytes(),
                        client::isCancelled,
                        this::append,
                        () -> appender.refuseOverQuota(this::answer))
                .start(patienceNanos);
    }

    private void append(long patienceNanos) {
        if (routed.serves(call)) {
            routed.produce(call.request(), rights, patienceNanos, client::isCancelled)
                    .whenComplete((response, problem) -> {
                        if (problem != null) {
                            appender.refuse(Replies.failure(problem), this::answer);
                        } else {
                            respond(response.toBuilder());
                        }
                    });
        } else {
            appender.append(call, rights, this, this::answer);
        }
    }

    private void answer(Appender.Outcome outcome) {
        Failure failure = outcome.failure();
        if (failure != null) {
            client.onError(StatusMapper.exception(failure));
        } else {
            respond(outcome.response().toBuilder().setPartition(call.request().getPartition()));
        }
    }

    private void respond(ProduceResponse.Builder response) {
        client.onNext(
                response.setCorrelationId(call.request().getCorrelationId()).build());
        client.onCompleted();
    }
}
