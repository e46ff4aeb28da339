package io.thalweg.client.internal.rpc;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import java.util.Map;

/** Explains the error of a broker whose release lacks a method. */
record UnlessUnsupported<A>(
        BrokerAddress broker, String feature, String remedy, Map<String, String> details, StreamObserver<A> next)
        implements StreamObserver<A> {
    UnlessUnsupported(BrokerAddress broker, String feature, int level, StreamObserver<A> next) {
        this(
                broker,
                feature,
                "upgrade all brokers and finalize feature level " + level,
                Map.of("level", Integer.toString(level)),
                next);
    }

    /** For a method that needs a release, but no feature level. */
    static <A> UnlessUnsupported<A> since(
            BrokerAddress broker, String feature, String release, StreamObserver<A> next) {
        return new UnlessUnsupported<>(broker, feature, "upgrade it to " + release + " or later", Map.of(), next);
    }

    @Override
    public void onNext(A response) {
        next.onNext(response);
    }

    @Override
    public void onError(Throwable failure) {
        if (Status.fromThrowable(failure).getCode() != Status.Code.UNIMPLEMENTED) {
            next.onError(failure);
            return;
        }
        ThalwegException unsupported = ThalwegException.of(
                ErrorReason.FEATURE_LEVEL_UNSUPPORTED,
                "the broker at " + broker + " does not support " + feature + "; " + remedy,
                details,
                null);
        next.onError(Status.UNIMPLEMENTED.withCause(unsupported).asRuntimeException());
    }

    @Override
    public void onCompleted() {
        next.onCompleted();
    }
}
