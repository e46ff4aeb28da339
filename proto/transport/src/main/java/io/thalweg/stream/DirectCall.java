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
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * A call that is a direct stream if the other end takes it, else one of gRPC. Until that is known it keeps what is
 * sent. Like every call it is used by one thread at a time, and its listener is called by the network.
 *
 * <p>The lock is never held while gRPC or the listener runs: the listener may wait for a thread that is sending.
 */
final class DirectCall<Q, A> extends ClientCall<Q, A> {
    private final MethodDescriptor<Q, A> method;
    private final CallOptions options;
    private final DirectChannel channel;
    private final Object lock = new Object();

    // Guarded by the lock, until it is known how the call goes:
    private final Queue<Q> unsent = new ArrayDeque<>();
    private int requested;
    private boolean halfClosed;
    private boolean fallsBack;
    private @Nullable Status cancelled;

    private ClientCall.@Nullable Listener<A> listener;
    private Metadata headers = new Metadata();
    private @Nullable Channel connecting;
    private volatile @Nullable Connection direct;
    private volatile @Nullable ClientCall<Q, A> instead;
    private boolean over;

    DirectCall(MethodDescriptor<Q, A> method, CallOptions options, DirectChannel channel) {
        this.method = method;
        this.options = options;
        this.channel = channel;
    }

    @Override
    public void start(ClientCall.Listener<A> told, Metadata sent) {
        listener = told;
        headers = sent;
        channel.started(this);
        channel.dialler()
                .dial(
                        channel.addresses(),
                        channel.encryption(),
                        () -> new Attempt().connection,
                        this::connecting,
                        failure -> callGrpc());
    }

    private ClientCall.Listener<A> listener() {
        return Objects.requireNonNull(listener, "the call has not started");
    }

    private void connecting(Channel connection) {
        synchronized (lock) {
            connecting = connection;
            if (over) {
                connection.close();
            }
        }
    }

    /** The other end takes the stream. */
    private void callDirectly(Connection connection) {
        Outgoing outgoing = connection.outgoing();
        Integer readyBelow = options.getOnReadyThreshold();
        if (readyBelow != null) {
            outgoing.setReadyBelow(readyBelow);
        }
        synchronized (lock) {
            outgoing.send(StreamControl.newBuilder()
                    .setOpening(StreamOpening.newBuilder()
                            .setMethod(method.getFullMethodName())
                            .addAllHeaders(Headers.encode(headers)))
                    .build());
            unsent.forEach(message -> outgoing.send(method.streamRequest(message)));
            unsent.clear();
            connection.request(requested);
            if (halfClosed) {
                sendHalfClose(outgoing);
            }
            direct = connection;
        }
        listener().onReady();
    }

    private void callGrpc() {
        synchronized (lock) {
            if (over || fallsBack) {
                return;
            }
            fallsBack = true;
        }
        ClientCall<Q, A> call = channel.grpc().newCall(method, options);
        call.start(listener(), headers);
        for (Runnable step = nextKeptStep(call); step != null; step = nextKeptStep(call)) {
            step.run();
        }
        channel.ended(this);
        if (call.isReady()) {
            // The listener may have heard so while isReady() still said no.
            listener().onReady();
        }
    }

    /** Takes out what the user did next. When nothing is left, the user's calls go straight to gRPC from then on. */
    private @Nullable Runnable nextKeptStep(ClientCall<Q, A> call) {
        synchronized (lock) {
            if (requested > 0) {
                int messages = requested;
                requested = 0;
                return () -> call.request(messages);
            }
            Q message = unsent.poll();
            if (message != null) {
                return () -> call.sendMessage(message);
            }
            if (halfClosed) {
                halfClosed = false;
                return call::halfClose;
            }
            instead = call;
            Status reason = cancelled;
            cancelled = null;
            return reason == null ? null : () -> call.cancel(reason.getDescription(), reason.getCause());
        }
    }

    private static void sendHalfClose(Outgoing outgoing) {
        outgoing.send(StreamControl.newBuilder()
                .setHalfClose(StreamHalfClose.getDefaultInstance())
                .build());
    }

    @Override
    public void request(int messages) {
        Connection open = direct;
        ClientCall<Q, A> call = instead;
        if (open != null) {
            open.request(messages);
        } else if (call != null) {
            call.request(messages);
        } else {
            requestLater(messages);
        }
    }

    private void requestLater(int messages) {
        synchronized (lock) {
            if (direct == null && instead == null) {
                requested += messages;
                return;
            }
        }
        request(messages);
    }

    @Override
    public void sendMessage(Q message) {
        Connection open = direct;
        ClientCall<Q, A> call = instead;
        if (open != null) {
            open.outgoing().send(method.streamRequest(message));
        } else if (call != null) {
            call.sendMessage(message);
        } else {
            sendLater(message);
        }
    }

    private void sendLater(Q message) {
        synchronized (lock) {
            if (direct == null && instead == null) {
                unsent.add(message);
                return;
            }
        }
        sendMessage(message);
    }

    @Override
    public void halfClose() {
        Connection open;
        ClientCall<Q, A> call;
        synchronized (lock) {
            open = direct;
            call = instead;
            halfClosed = open == null && call == null;
        }
        if (open != null) {
            sendHalfClose(open.outgoing());
        } else if (call != null) {
            call.halfClose();
        }
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        Status reason = Status.CANCELLED.withDescription(message).withCause(cause);
        close(reason, new Metadata());
        ClientCall<Q, A> call;
        Channel connection;
        synchronized (lock) {
            call = instead;
            connection = fallsBack ? null : connecting;
            if (call == null) {
                cancelled = reason;
            }
        }
        if (call != null) {
            call.cancel(message, cause);
        } else if (connection != null) {
            connection.close();
        }
    }

    @Override
    public boolean isReady() {
        Connection open = direct;
        ClientCall<Q, A> call = instead;
        return open != null ? open.outgoing().isReady() : call != null && call.isReady();
    }

    /** Tells the listener of the end, unless gRPC has the call and will do so. */
    private void close(Status status, Metadata trailers) {
        synchronized (lock) {
            if (over || fallsBack) {
                return;
            }
            over = true;
            unsent.clear();
        }
        channel.ended(this);
        listener().onClose(status, trailers);
    }

    /** One connection that is dialled for the call. */
    private final class Attempt implements Connection.Owner {
        private final Connection connection = new Connection(this, true);

        @Override
        public void greeted() {
            callDirectly(connection);
        }

        @Override
        public void arrived(int bytes) {
            // Credits of the services bound what comes.
        }

        @Override
        public void received(HeldMessage message) {
            try {
                listener().onMessage(method.parseResponse(message));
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
            listener().onReady();
        }

        @Override
        public void closed(Status reason, boolean greeted) {
            if (greeted) {
                close(reason, new Metadata());
            } else {
                channel.notGreeted();
                callGrpc();
            }
        }
    }
}
