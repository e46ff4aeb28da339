package io.thalweg.stream;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends unary calls on a {@linkplain CallStreams call stream} while one is open and has room, and otherwise with gRPC.
 * No call waits for the stream, and none is sent twice. Every failure to connect is therefore gRPC's, and a stream that
 * breaks leaves its calls with the unknown outcome of a broken gRPC connection. Thread-safe.
 */
public final class CallStreamChannel extends Channel {
    /** A client that makes fewer calls opens no further connection. */
    static final int CALLS_BEFORE_DIAL = 8;

    /**
     * What the streams of a client share.
     *
     * @param headers are added to every call on a stream
     * @param refusesConnection whether a failure means that the caller may not use a further connection
     */
    public record Settings(
            Metadata headers, ScheduledExecutorService timer, BiPredicate<Status, Metadata> refusesConnection) {}

    private final DirectChannel direct;
    private final Settings settings;
    private final AtomicReference<@Nullable DialledCalls> current = new AtomicReference<>();
    private final AtomicInteger callsByGrpc = new AtomicInteger();

    /** @param direct closes the stream when it is shut down */
    public CallStreamChannel(DirectChannel direct, Settings settings) {
        this.direct = direct;
        this.settings = settings;
    }

    @Override
    public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
        DialledCalls stream = current.get();
        if (stream != null && stream.carries(method)) {
            return new DialledUnaryCall<>(stream, method, options, direct.grpc());
        }
        boolean mayDial = (stream == null || stream.mayBeReplaced()) && !direct.isShutdown();
        if (mayDial && callsByGrpc.incrementAndGet() >= CALLS_BEFORE_DIAL) {
            var next = new DialledCalls(direct, settings);
            if (current.compareAndSet(stream, next)) {
                callsByGrpc.set(0);
                next.open();
            }
        }
        return direct.grpc().newCall(method, options);
    }

    @Override
    public String authority() {
        return direct.authority();
    }
}
