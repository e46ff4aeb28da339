package io.thalweg.stream;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.thalweg.stream.tls.Encryption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A channel whose every call is a direct stream with a connection of its own, or a call of gRPC if the other end takes
 * none or cannot be reached like that. For the streams that carry data. Thread-safe.
 */
public final class DirectChannel extends ManagedChannel {
    /** So many calls go by gRPC before a direct stream is tried again where none got through. */
    private static final int CALLS_BY_GRPC = 10;

    private final Dialler dialler;
    private final Dialler.Addresses addresses;
    private final ManagedChannel grpc;
    private final @Nullable Encryption encryption;
    private final Set<DirectCall<?, ?>> calls = ConcurrentHashMap.newKeySet();
    private final AtomicInteger callsByGrpc = new AtomicInteger();

    /** @param grpc to the same end; it is shut down with this channel */
    public DirectChannel(Dialler dialler, Dialler.Addresses addresses, ManagedChannel grpc) {
        this(dialler, addresses, grpc, null);
    }

    /**
     * @param grpc with the same TLS: a call whose handshake fails goes there, and fails with gRPC's account of it
     * @param encryption null for plaintext
     */
    public DirectChannel(
            Dialler dialler, Dialler.Addresses addresses, ManagedChannel grpc, @Nullable Encryption encryption) {
        this.encryption = encryption;
        this.dialler = dialler;
        this.addresses = addresses;
        this.grpc = grpc;
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        boolean byGrpc = callsByGrpc.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
        return byGrpc ? grpc.newCall(method, options) : new DirectCall<>(method, options, this);
    }

    Dialler dialler() {
        return dialler;
    }

    Dialler.Addresses addresses() {
        return addresses;
    }

    @Nullable
    Encryption encryption() {
        return encryption;
    }

    ManagedChannel grpc() {
        return grpc;
    }

    /** The other end does not take direct streams, or something between the two lets only gRPC through. */
    void notGreeted() {
        callsByGrpc.set(CALLS_BY_GRPC);
    }

    void started(DirectCall<?, ?> call) {
        calls.add(call);
        if (isShutdown()) {
            call.cancel("the channel is closed", null);
        }
    }

    void ended(DirectCall<?, ?> call) {
        calls.remove(call);
    }

    @Override
    public String authority() {
        return grpc.authority();
    }

    @Override
    public ManagedChannel shutdown() {
        grpc.shutdown();
        return this;
    }

    @Override
    public ManagedChannel shutdownNow() {
        grpc.shutdownNow();
        calls.forEach(call -> call.cancel("the channel is closed", null));
        return this;
    }

    @Override
    public boolean isShutdown() {
        return grpc.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return grpc.isTerminated() && calls.isEmpty();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return grpc.awaitTermination(timeout, unit);
    }
}
