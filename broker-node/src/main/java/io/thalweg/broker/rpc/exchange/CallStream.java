package io.thalweg.broker.rpc.exchange;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.rpc.peer.Outbound;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerIdentity;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stream that carries this broker's calls to another one. The caller's thread sends a request at once; the
 * transport writes all requests that have accumulated meanwhile in one system call. Thread-safe.
 */
final class CallStream<Q, R> {
    private static final Logger LOG = LoggerFactory.getLogger(CallStream.class);

    private final CallProtocol<Q, R> protocol;
    private final BrokerIdentity peer;
    private final ManagedChannel channel;
    private final LongSupplier nanoClock;
    private final PendingCalls<Q, R> calls;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final Outbound<Q> requests;
    private volatile long heardNanos;

    /** Opens the stream without waiting for the connection. The stream owns the channel. */
    CallStream(
            CallProtocol<Q, R> protocol,
            BrokerIdentity peer,
            ManagedChannel channel,
            UUID clusterId,
            LongSupplier nanoClock) {
        this.protocol = protocol;
        this.peer = peer;
        this.channel = channel;
        this.nanoClock = nanoClock;
        this.heardNanos = nanoClock.getAsLong();
        this.calls = new PendingCalls<>(protocol.timeoutSeconds());
        this.requests = new Outbound<>(protocol.open().apply(channel, new Responses()));
        requests.send(protocol.hello().apply(clusterId.toString()));
    }

    BrokerIdentity peer() {
        return peer;
    }

    boolean isClosed() {
        return closed.get();
    }

    void send(LeaderCall<Q, R> call, PendingCalls.Target target) {
        calls.add(call, target, nanoClock.getAsLong())
                .ifPresent(number -> requests.send(call.encode().apply(number)));
        if (closed.get()) {
            call.fail("is not reachable");
        }
    }

    /**
     * Fails the calls that have timed out. If the peer has been silent for as long, the stream is closed, because a
     * connection can stay unusable long after a network failure has ended.
     */
    void expire(long nowNanos) {
        if (calls.expire(nowNanos) && calls.isTimedOut(heardNanos, nowNanos)) {
            close("did not respond");
        }
    }

    void failDemoted(ClusterImage image) {
        calls.failDemoted(image, peer.id());
    }

    /** Fails all pending calls. Repeatable. */
    void close(String cause) {
        if (closed.compareAndSet(false, true)) {
            LOG.debug("Closing the {} stream to broker {}, which {}.", protocol.name(), peer, cause);
            channel.shutdownNow();
            calls.failAll(cause);
        }
    }

    private final class Responses implements StreamObserver<R> {
        @Override
        public void onNext(R response) {
            heardNanos = nanoClock.getAsLong();
            LeaderCall<Q, R> call = calls.get(protocol.callNumber().applyAsLong(response));
            if (call != null) {
                call.responses().accept(response);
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
