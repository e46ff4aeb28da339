package io.thalweg.stream;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.thalweg.proto.v1.CallStreamRequest;
import io.thalweg.proto.v1.CallStreamResponse;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call on a {@linkplain CallStreams call stream}, as its service sees it. The service responds from any thread. It
 * hears all events on the event loop, and none from inside its own call of a method of this class.
 */
final class AcceptedUnaryCall<Q, A> extends ServerCall<Q, A> {
    private static final Logger LOG = LoggerFactory.getLogger(AcceptedUnaryCall.class);

    /** A service may count a response's memory until its call completes. Only a larger one is worth tracking. */
    private static final int SMALL_RESPONSE_BYTES = 8 << 10;

    private enum State {
        OPEN,
        CLOSED,
        CANCELLED
    }

    private final AcceptedCalls stream;
    private final MethodDescriptor<Q, A> method;
    private final long number;
    private final Context.CancellableContext context;
    private final AtomicReference<State> state = new AtomicReference<>(State.OPEN);
    private volatile boolean requested;
    private volatile @Nullable ByteString response;

    // Of the event loop:
    private @Nullable ByteString request;
    private ServerCall.Listener<Q> listener = new ServerCall.Listener<>() {};
    private boolean started;

    AcceptedUnaryCall(AcceptedCalls stream, MethodDescriptor<Q, A> method, CallStreamRequest frame) {
        this.stream = stream;
        this.method = method;
        this.number = frame.getCall();
        this.request = frame.getMessage();
        this.context = frame.hasTimeoutNanos()
                ? Context.ROOT.withDeadlineAfter(frame.getTimeoutNanos(), TimeUnit.NANOSECONDS, stream.loop())
                : Context.ROOT.withCancellation();
    }

    void start(ServerCallHandler<Q, A> handler, Metadata headers) {
        guarded(() -> listener = handler.startCall(this, headers));
        started = true;
        // While the call is open, only its deadline cancels the context, and does so on the event loop.
        context.addListener(_ -> expire(), Runnable::run);
        deliver();
    }

    private void deliver() {
        ByteString message = request;
        if (!requested || message == null || state.get() != State.OPEN) {
            return;
        }
        request = null;
        guarded(() -> {
            listener.onMessage(method.parseRequest(CallStreams.streamOf(message)));
            if (state.get() == State.OPEN) {
                listener.onHalfClose();
            }
        });
    }

    /** As in gRPC, a service that throws ends its call. */
    private void guarded(Runnable step) {
        try {
            context.run(step);
        } catch (RuntimeException e) {
            LOG.error("a call of {} failed", method.getFullMethodName(), e);
            close(Status.UNKNOWN.withDescription("the service failed"), new Metadata());
        }
    }

    private void expire() {
        if (cancel()) {
            stream.respond(outcome(Status.DEADLINE_EXCEEDED.withDescription("deadline exceeded"), new Metadata())
                    .build());
        }
    }

    /** Returns whether the call was open. */
    boolean cancel() {
        boolean wasOpen = state.compareAndSet(State.OPEN, State.CANCELLED);
        if (wasOpen) {
            finish(listener::onCancel);
        }
        return wasOpen;
    }

    private void finish(Runnable lastEvent) {
        stream.forget(number);
        context.close();
        guarded(lastEvent);
    }

    @Override
    public void request(int messages) {
        boolean first = !requested;
        requested = true;
        if (first && state.get() == State.OPEN && (!stream.loop().inEventLoop() || started)) {
            stream.loop().execute(this::deliver);
        }
    }

    @Override
    public void sendHeaders(Metadata headers) {
        // Our services send none, and a direct stream carries none.
    }

    @Override
    public void sendMessage(A message) {
        response = CallStreams.bytesOf(method.streamResponse(message));
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (!state.compareAndSet(State.OPEN, State.CLOSED)) {
            return;
        }
        CallStreamResponse.Builder outcome = outcome(status, trailers);
        ByteString message = response;
        response = null;
        CallStreamResponse frame = (message == null ? outcome : outcome.setMessage(message)).build();
        if (frame.getSerializedSize() > FrameReader.MOST_BYTES) {
            // With gRPC's words, by which a client recognizes the cause.
            String text = "the response exceeds maximum size " + FrameReader.MOST_BYTES;
            frame = outcome(Status.RESOURCE_EXHAUSTED.withDescription(text), new Metadata())
                    .build();
        }
        stream.respond(frame);
        Runnable complete = () -> stream.loop().execute(() -> finish(listener::onComplete));
        if (frame.getSerializedSize() > SMALL_RESPONSE_BYTES) {
            stream.afterSent(complete);
        } else {
            complete.run();
        }
    }

    private CallStreamResponse.Builder outcome(Status status, Metadata trailers) {
        return CallStreamResponse.newBuilder()
                .setCall(number)
                .setEnd(AcceptedStream.end(status, trailers).getEnd());
    }

    @Override
    public boolean isCancelled() {
        return state.get() == State.CANCELLED;
    }

    @Override
    public Attributes getAttributes() {
        return stream.attributes();
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
        return method;
    }
}
