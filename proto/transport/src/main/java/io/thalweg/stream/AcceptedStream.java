package io.thalweg.stream;

import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.thalweg.proto.v1.StreamControl;
import io.thalweg.proto.v1.StreamEnd;
import io.thalweg.proto.v1.StreamOpening;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** A direct stream that another end has dialled. It has a call once that end has said of which method. */
final class AcceptedStream implements Connection.Owner {
    static final Context.Key<Connection> CONNECTION = Context.key("thalweg-connection");

    private final StreamPort port;
    private final Channel channel;
    private final Connection connection = new Connection(this, false, null);
    private @Nullable ServerStreamTracer tracer;
    private @Nullable AcceptedCall<?, ?> call;
    private Context context = Context.ROOT;
    private int messages;

    AcceptedStream(StreamPort port, Channel channel) {
        this.port = port;
        this.channel = channel;
    }

    Connection connection() {
        return connection;
    }

    @Override
    public void greeted() {
        // The method comes next.
    }

    @Override
    public void arrived(int bytes) {
        if (tracer != null) {
            tracer.inboundWireSize(bytes);
        }
    }

    @Override
    public void received(InputStream message, int bytes) {
        if (tracer != null) {
            tracer.inboundMessageRead(messages++, bytes, bytes);
        }
        AcceptedCall<?, ?> open = call;
        if (open != null) {
            context.run(() -> open.received(message));
        }
    }

    @Override
    public void received(StreamControl control) {
        AcceptedCall<?, ?> open = call;
        if (control.hasOpening() && open == null) {
            open(control.getOpening());
        } else if (control.hasHalfClose() && open != null) {
            context.run(open::halfClosed);
        }
    }

    private void open(StreamOpening opening) {
        ServerMethodDefinition<?, ?> method = port.method(opening.getMethod());
        if (method == null) {
            refuse(Status.UNIMPLEMENTED.withDescription("no direct streams of " + opening.getMethod()));
            return;
        }
        Metadata headers;
        try {
            headers = Headers.decode(opening.getHeadersList());
        } catch (IllegalArgumentException e) {
            refuse(Status.INVALID_ARGUMENT.withDescription(e.getMessage()));
            return;
        }
        ServerStreamTracer traced = port.tracer(opening.getMethod(), headers);
        tracer = traced;
        connection.opened();
        boolean plaintext = channel.pipeline().get(SslHandler.class) == null;
        context =
                traced.filterContext(Context.ROOT.withValues(FilePayload.SUPPORTED, plaintext, CONNECTION, connection));
        context.run(() -> call = AcceptedCall.start(method, headers, connection, attributes()));
    }

    /** What gRPC would tell of the connection. */
    private Attributes attributes() {
        Attributes.Builder attributes = Attributes.newBuilder()
                .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, channel.remoteAddress())
                .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, channel.localAddress());
        if (channel.pipeline().first() instanceof SslHandler tls) {
            attributes.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, tls.engine().getSession());
        }
        return attributes.build();
    }

    private void refuse(Status status) {
        connection.opened();
        connection.outgoing().sendLast(end(status, new Metadata()));
    }

    static StreamControl end(Status status, Metadata trailers) {
        String text = status.getDescription();
        return StreamControl.newBuilder()
                .setEnd(StreamEnd.newBuilder()
                        .setCode(status.getCode().value())
                        .setText(text == null ? "" : text)
                        .addAllTrailers(Headers.encode(trailers)))
                .build();
    }

    @Override
    public void ready() {
        AcceptedCall<?, ?> open = call;
        if (open != null) {
            context.run(open::ready);
        }
    }

    @Override
    public void closed(Status reason, boolean greeted) {
        if (tracer != null) {
            tracer.streamClosed(reason);
        }
        AcceptedCall<?, ?> open = call;
        if (open != null) {
            context.run(open::closed);
        }
    }
}
