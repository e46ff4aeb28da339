package io.thalweg.stream;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.channel.Channel;
import io.thalweg.proto.v1.StreamControl;
import io.thalweg.proto.v1.StreamEnd;
import io.thalweg.proto.v1.StreamHalfClose;
import io.thalweg.proto.v1.StreamOpening;
import java.io.InputStream;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A call that becomes a direct stream if the server answers the greeting, and a gRPC call otherwise. It is deferred
 * until that is known. Like every call it is used by one thread at a time, and its listener is called by the network.
 */
final class DirectCall<Q, A> extends DeferredCall<Q, A> {
    private final MethodDescriptor<Q, A> method;
    private final CallOptions options;
    private final DirectChannel channel;

    /** Whether the call has ended. Never set after a fallback, because gRPC then ends the call. */
    private final AtomicBoolean over = new AtomicBoolean();

    private volatile @Nullable Channel socket;

    DirectCall(MethodDescriptor<Q, A> method, CallOptions options, DirectChannel channel) {
        this.method = method;
        this.options = options;
        this.channel = channel;
    }

    @Override
    protected void prepare(Listener<A> listener, Metadata headers) {
        channel.started(this);
        channel.dialler()
                .dial(
                        channel.addresses(),
                        channel.encryption(),
                        () -> new Attempt(listener, headers).connection,
                        this::connecting,
                        failure -> fallBackToGrpc(listener, headers));
    }

    /** Writes the socket before it reads {@code over}; cancellation does the reverse, so one of them closes it. */
    private void connecting(Channel opened) {
        socket = opened;
        if (over.get()) {
            opened.close();
        }
    }

    private void closeSocket() {
        Channel opened = socket;
        if (opened != null) {
            opened.close();
        }
    }

    private void fallBackToGrpc(Listener<A> listener, Metadata headers) {
        if (isWaiting()) {
            try {
                proceed(channel.grpc().newCall(method, options), listener, headers);
            } finally {
                channel.ended(this);
            }
        }
    }

    @Override
    protected void onAbandoned() {
        over.set(true);
        channel.ended(this);
        closeSocket();
    }

    /** One connection that is dialled for the call. It becomes the delegate when the server answers the greeting. */
    private final class Attempt extends ClientCall<Q, A> implements Connection.Owner {
        private final Connection connection =
                new Connection(this, true, options.getOption(FrameArena.OPTION), options.getOption(FrameArrays.OPTION));
        private final Listener<A> listener;
        private final Metadata headers;

        /** False if the call was cancelled before the greeting: then the listener is already closed. */
        private volatile boolean started;

        Attempt(Listener<A> listener, Metadata headers) {
            this.listener = listener;
            this.headers = headers;
        }

        @Override
        public void greeted() {
            proceed(this, listener, headers);
        }

        @Override
        public void start(Listener<A> sameListener, Metadata sent) {
            started = true;
            Integer readyBelow = options.getOnReadyThreshold();
            if (readyBelow != null) {
                connection.outgoing().setReadyBelow(readyBelow);
            }
            send(StreamControl.newBuilder()
                    .setOpening(StreamOpening.newBuilder()
                            .setMethod(method.getFullMethodName())
                            .addAllHeaders(Headers.encode(sent))));
        }

        @Override
        public void request(int messages) {
            connection.request(messages);
        }

        @Override
        public void sendMessage(Q message) {
            connection.outgoing().send(method.streamRequest(message));
        }

        @Override
        public void halfClose() {
            send(StreamControl.newBuilder().setHalfClose(StreamHalfClose.getDefaultInstance()));
        }

        private void send(StreamControl.Builder control) {
            connection.outgoing().send(control.build());
        }

        @Override
        public void cancel(@Nullable String message, @Nullable Throwable cause) {
            close(Status.CANCELLED.withDescription(message).withCause(cause), new Metadata());
            closeSocket();
        }

        @Override
        public boolean isReady() {
            return connection.outgoing().isReady();
        }

        private void close(Status status, Metadata trailers) {
            if (started && over.compareAndSet(false, true)) {
                channel.ended(DirectCall.this);
                listener.onClose(status, trailers);
            }
        }

        @Override
        public void arrived(int bytes) {
            // Credits of the services bound what comes.
        }

        @Override
        public void received(InputStream message, int bytes) {
            try {
                listener.onMessage(method.parseResponse(message));
            } catch (RuntimeException e) {
                cancel("a message could not be read", e);
            }
        }

        @Override
        public void received(StreamControl control) {
            if (control.hasEnd()) {
                StreamEnd end = control.getEnd();
                close(
                        Status.fromCodeValue(end.getCode()).withDescription(end.getText()),
                        Headers.decode(end.getTrailersList()));
            }
        }

        @Override
        public void ready() {
            listener.onReady();
        }

        @Override
        public void closed(Status reason, boolean greeted) {
            if (greeted) {
                close(reason, new Metadata());
            } else if (isWaiting()) {
                // A cancelled call has closed the connection itself, which says nothing about the server.
                channel.notGreeted();
                fallBackToGrpc(listener, headers);
            }
        }
    }
}
