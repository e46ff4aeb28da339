package io.thalweg.stream;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The call of a direct stream as its service sees it. The service answers from any thread, the rest is on the event
 * loop.
 */
final class AcceptedCall<Q, A> extends ServerCall<Q, A> {
    private static final Logger LOG = LoggerFactory.getLogger(AcceptedCall.class);

    private final MethodDescriptor<Q, A> method;
    private final Connection connection;
    private final Attributes attributes;
    private volatile boolean cancelled;
    private volatile boolean closed;
    private ServerCall.@Nullable Listener<Q> listener;

    private AcceptedCall(MethodDescriptor<Q, A> method, Connection connection, Attributes attributes) {
        this.method = method;
        this.connection = connection;
        this.attributes = attributes;
    }

    static <Q, A> AcceptedCall<Q, A> start(
            ServerMethodDefinition<Q, A> definition, Metadata headers, Connection connection, Attributes attributes) {
        AcceptedCall<Q, A> call = new AcceptedCall<>(definition.getMethodDescriptor(), connection, attributes);
        call.guarded(() -> call.listener = definition.getServerCallHandler().startCall(call, headers));
        return call;
    }

    /** As in gRPC, a service that throws ends its call. */
    private void guarded(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            LOG.error("a call of {} failed", method.getFullMethodName(), e);
            if (!closed) {
                close(Status.UNKNOWN.withDescription("the service failed"), new Metadata());
            }
        }
    }

    void received(InputStream message) {
        ServerCall.Listener<Q> open = listener;
        if (open != null && !closed) {
            guarded(() -> open.onMessage(method.parseRequest(message)));
        }
    }

    void halfClosed() {
        ServerCall.Listener<Q> open = listener;
        if (open != null && !closed) {
            guarded(open::onHalfClose);
        }
    }

    void ready() {
        ServerCall.Listener<Q> open = listener;
        if (open != null && !closed) {
            guarded(open::onReady);
        }
    }

    /** The connection is gone. */
    void closed() {
        ServerCall.Listener<Q> open = listener;
        if (open == null) {
            return;
        }
        if (closed) {
            guarded(open::onComplete);
        } else {
            cancelled = true;
            guarded(open::onCancel);
        }
    }

    @Override
    public void request(int messages) {
        connection.request(messages);
    }

    @Override
    public void sendHeaders(Metadata headers) {
        // Our services send none, and a direct stream carries none.
    }

    @Override
    public void sendMessage(A message) {
        connection.outgoing().send(method.streamResponse(message));
    }

    @Override
    public void close(Status status, Metadata trailers) {
        closed = true;
        connection.outgoing().sendLast(AcceptedStream.end(status, trailers));
    }

    @Override
    public boolean isReady() {
        return connection.outgoing().isReady();
    }

    @Override
    public void setOnReadyThreshold(int bytes) {
        connection.outgoing().setReadyBelow(bytes);
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public Attributes getAttributes() {
        return attributes;
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
        return method;
    }
}
