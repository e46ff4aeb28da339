package io.thalweg.stream;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.thalweg.proto.v1.CallStreamRequest;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A unary call that goes on a {@linkplain CallStreams call stream} if that takes its request, and otherwise becomes a
 * call of gRPC. Like every call it is used by one thread at a time, and its listener is called by the network.
 */
final class DialledUnaryCall<Q, A> extends ClientCall<Q, A> {
    private final DialledCalls stream;
    private final MethodDescriptor<Q, A> method;
    private final CallOptions options;
    private final Channel grpc;
    private final long number;
    private Listener<A> listener = new Listener<>() {};

    /** Set from the start until the request is sent. */
    private @Nullable Metadata headers;

    private @Nullable ClientCall<Q, A> fallback;
    private volatile @Nullable Future<?> expiry;
    private volatile boolean closed;

    DialledUnaryCall(DialledCalls stream, MethodDescriptor<Q, A> method, CallOptions options, Channel grpc) {
        this.stream = stream;
        this.method = method;
        this.options = options;
        this.grpc = grpc;
        this.number = stream.nextNumber();
    }

    @Override
    public void start(Listener<A> caller, Metadata sent) {
        listener = caller;
        headers = sent;
    }

    @Override
    public void request(int messages) {
        // The one response is always delivered.
    }

    @Override
    public void sendMessage(Q message) {
        Metadata sent = Objects.requireNonNull(headers);
        CallStreamRequest.Builder request = CallStreamRequest.newBuilder()
                .setCall(number)
                .setMethod(method.getFullMethodName())
                .addAllHeaders(Headers.encode(sent))
                .setMessage(CallStreams.bytesOf(method.streamRequest(message)));
        Deadline deadline = options.getDeadline();
        long leftNanos = deadline == null ? Long.MAX_VALUE : deadline.timeRemaining(TimeUnit.NANOSECONDS);
        if (deadline != null) {
            request.setTimeoutNanos(leftNanos);
        }
        headers = null;
        if (leftNanos <= 0 || !stream.send(this, request.build())) {
            ClientCall<Q, A> call = grpc.newCall(method, options);
            fallback = call;
            call.start(listener, sent);
            call.request(2);
            call.sendMessage(message);
        } else if (deadline != null) {
            expireAfter(leftNanos);
        }
    }

    /** Writes the timer before it reads {@code closed}; closing does the reverse, so one of them stops it. */
    private void expireAfter(long nanos) {
        Runnable expire = () -> stream.cancel(
                number,
                Status.DEADLINE_EXCEEDED.withDescription(
                        "deadline exceeded after " + TimeUnit.NANOSECONDS.toMillis(nanos) + " ms"));
        Future<?> timer = stream.timer().schedule(expire, nanos, TimeUnit.NANOSECONDS);
        expiry = timer;
        if (closed) {
            timer.cancel(false);
        }
    }

    @Override
    public void halfClose() {
        if (fallback != null) {
            fallback.halfClose();
        }
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        Status status = Status.CANCELLED.withDescription(message).withCause(cause);
        if (fallback != null) {
            fallback.cancel(message, cause);
        } else if (headers != null) {
            headers = null;
            close(status, new Metadata());
        } else {
            stream.cancel(number, status);
        }
    }

    void close(Status status, Metadata trailers) {
        complete(null, status, trailers);
    }

    void complete(@Nullable ByteString response, Status status, Metadata trailers) {
        closed = true;
        Future<?> timer = expiry;
        if (timer != null) {
            timer.cancel(false);
        }
        // A blocking stub waits for a task of its executor.
        Executor executor = Objects.requireNonNullElse(options.getExecutor(), Runnable::run);
        executor.execute(() -> listener.onClose(response == null ? status : deliver(response, status), trailers));
    }

    private Status deliver(ByteString response, Status status) {
        try {
            listener.onMessage(method.parseResponse(CallStreams.streamOf(response)));
            return status;
        } catch (RuntimeException e) {
            return Status.CANCELLED
                    .withDescription("the response could not be read")
                    .withCause(e);
        }
    }
}
