package io.thalweg.broker.net.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** What clients cost that ask for a large page and do not read it. */
final class SharedPageTest {

    private final ByteBuffer body = ByteBuffer.allocate(SharedPage.MOST_UNREAD_BYTES / 2);
    private final SharedPage page = new SharedPage(() -> new Answer(200, "text/plain", body, Map.of()));
    private final Queue<Runnable> writer = new ArrayDeque<>();
    private final List<EmbeddedChannel> clients = new ArrayList<>();
    private final List<Integer> pieces = new ArrayList<>();

    @Test
    void shouldGiveASocketOnePieceAtATime() {
        ask();
        makePage();

        assertThat(pieces).containsExactly(Responses.PIECE_BYTES);
    }

    @Test
    void shouldMakeOneMorePageForAllWhoAskWhileOneIsMade() {
        for (int client = 0; client < 10; client++) {
            ask();
        }

        makePage();
        assertThat(pieces).hasSize(1);
        makePage();
        assertThat(pieces).hasSize(10);
        assertThat(writer).isEmpty();
    }

    @Test
    void shouldCloseTheEldestReadersWhenUnreadPagesFillTheirRoom() {
        for (int client = 0; client < 5; client++) {
            ask();
            makePage();
        }

        assertThat(clients).map(EmbeddedChannel::isOpen).containsExactly(false, false, true, true, true);
    }

    @Test
    void shouldKeepASlowReaderWhileOthersComeAndGo() {
        for (int client = 0; client < 5; client++) {
            ask();
            makePage();
            clients.stream().skip(1).forEach(EmbeddedChannel::close);
        }

        assertThat(clients.get(0).isOpen()).isTrue();
    }

    private void ask() {
        var client = new EmbeddedChannel(new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext context, Object message, ChannelPromise never) {
                if (message instanceof HttpContent piece) {
                    pieces.add(piece.content().readableBytes());
                }
            }
        });
        clients.add(client);
        page.serve(client, writer::add).thenAccept(answer -> Responses.send(client, answer.toResponse(), false));
    }

    private void makePage() {
        writer.remove().run();
        clients.forEach(EmbeddedChannel::runPendingTasks);
    }
}
