package io.thalweg.broker.rpc.transaction.peer;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.rpc.peer.Outbound;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.proto.v1.PeerTransactionRequest;
import io.thalweg.proto.v1.PeerTransactionResponse;
import io.thalweg.proto.v1.PeerTransactionServiceGrpc;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stream that carries this broker's calls to another one. The caller's thread sends a request at once; the
 * transport writes all requests that have accumulated meanwhile in one system call. Thread-safe.
 */
final class TransactionStream {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionStream.class);

    private final BrokerIdentity peer;
    private final ManagedChannel channel;
    private final LongSupplier nanoClock;
    private final PendingCalls calls = new PendingCalls();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final Outbound<PeerTransactionRequest> requests;
    private volatile long heardNanos;

    /** Opens the stream without waiting for the connection. The stream owns the channel. */
    TransactionStream(BrokerIdentity peer, ManagedChannel channel, UUID clusterId, LongSupplier nanoClock) {
        this.peer = peer;
        this.channel = channel;
        this.nanoClock = nanoClock;
        this.heardNanos = nanoClock.getAsLong();
        this.requests =
                new Outbound<>(PeerTransactionServiceGrpc.newStub(channel).exchangeTransactions(new Responses()));
        requests.send(PeerTransactionRequest.newBuilder()
                .setClusterId(clusterId.toString())
                .build());
    }

    BrokerIdentity peer() {
        return peer;
    }

    boolean isClosed() {
        return closed.get();
    }

    void send(PeerCall call) {
        calls.add(call, nanoClock.getAsLong())
                .ifPresent(
                        number -> requests.send(call.request().setCall(number).build()));
        if (closed.get()) {
            call.fail("is not reachable");
        }
    }

    /**
     * Fails the calls that have timed out. If the peer has been silent for as long, the stream is closed, because a
     * connection can stay unusable long after a network failure has ended.
     */
    void expire(long nowNanos) {
        if (calls.expire(nowNanos) && PendingCalls.isTimedOut(heardNanos, nowNanos)) {
            close("did not respond");
        }
    }

    /** Fails all pending calls. Repeatable. */
    void close(String cause) {
        if (closed.compareAndSet(false, true)) {
            LOG.debug("Closing the transaction stream to broker {}, which {}.", peer, cause);
            channel.shutdownNow();
            calls.failAll(cause);
        }
    }

    private final class Responses implements StreamObserver<PeerTransactionResponse> {
        @Override
        public void onNext(PeerTransactionResponse response) {
            heardNanos = nanoClock.getAsLong();
            PeerCall call = calls.get(response.getCall());
            if (call != null) {
                call.onResponse(response);
            }
        }

        @Override
        public void onError(Throwable problem) {
            Status status = Status.fromThrowable(problem);
            close("is not reachable (" + status.getCode() + ": " + status.getDescription() + ")");
        }

        @Override
        public void onCompleted() {
            close("closed the connection");
        }
    }
}
