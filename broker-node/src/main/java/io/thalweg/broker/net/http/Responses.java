package io.thalweg.broker.net.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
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

    /** Closes the connection afterwards. For any thread. */
    static void send(Channel connection, Answer answer) {
        var head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(answer.code()));
        head.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, answer.type())
                .set(HttpHeaderNames.CONTENT_LENGTH, answer.body().remaining())
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        answer.headers().forEach(head.headers()::set);
        connection.write(head);
        sendRest(connection, answer.body().slice());
    }

    private static void sendRest(Channel connection, ByteBuffer rest) {
        if (rest.remaining() <= PIECE_BYTES) {
            connection
                    .writeAndFlush(new DefaultLastHttpContent(Unpooled.wrappedBuffer(rest)))
                    .addListener(ChannelFutureListener.CLOSE);
            return;
        }
        ByteBuffer later = rest.slice(PIECE_BYTES, rest.remaining() - PIECE_BYTES);
        connection
                .writeAndFlush(new DefaultHttpContent(Unpooled.wrappedBuffer(rest.slice(0, PIECE_BYTES))))
                .addListener(written -> {
                    if (written.isSuccess()) {
                        // As a task, so that other connections are served in between.
                        connection.eventLoop().execute(() -> sendRest(connection, later));
                    } else {
                        connection.close();
                    }
                });
    }
}
