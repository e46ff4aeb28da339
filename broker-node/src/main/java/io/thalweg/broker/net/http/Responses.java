package io.thalweg.broker.net.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.thalweg.broker.rpc.rest.RestResponse;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes answers to connections. Netty copies all that it is given to direct memory, which records need too.
 * So it gets a body in pieces, each when the socket has taken the one before.
 */
final class Responses {

    static final Answer BUSY = Answer.text(503, "too many concurrent requests\n");
    static final int PIECE_BYTES = 64 << 10;
    private static final Logger LOG = LoggerFactory.getLogger(Responses.class);

    private Responses() {}

    /** The answer, or one that tells why there is none. */
    static Answer made(Supplier<Answer> answer) {
        try {
            return answer.get();
        } catch (RuntimeException e) {
            LOG.warn("Failed to handle a request on http.bind", e);
            return Answer.text(500, e + "\n");
        }
    }

    /** The result completes when the last piece is written, or a piece has failed. */
    static ChannelFuture send(Channel connection, RestResponse response, boolean keepAlive) {
        var head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(response.status()));
        response.headers().forEach(head.headers()::set);
        head.headers()
                .setInt("Content-Length", response.body().size())
                .set("X-Content-Type-Options", "nosniff")
                .set("Connection", keepAlive ? "keep-alive" : "close");
        connection.write(head);
        ByteBuffer[] body = response.body().asReadOnlyByteBufferList().toArray(ByteBuffer[]::new);
        ChannelPromise sent = connection.newPromise();
        sendRest(connection, Unpooled.wrappedBuffer(body), sent);
        return sent;
    }

    private static void sendRest(Channel connection, ByteBuf rest, ChannelPromise sent) {
        if (rest.readableBytes() <= PIECE_BYTES) {
            connection.writeAndFlush(new DefaultLastHttpContent(rest), sent);
            return;
        }
        connection
                .writeAndFlush(new DefaultHttpContent(rest.readRetainedSlice(PIECE_BYTES)))
                .addListener(written -> {
                    if (written.isSuccess()) {
                        // As a task, so that other connections are served in between.
                        connection.eventLoop().execute(() -> sendRest(connection, rest, sent));
                    } else {
                        sent.tryFailure(written.cause());
                    }
                });
    }
}
