package io.thalweg.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ConnectionBoundTest {

    private final ConnectionBound bound = new ConnectionBound(2);
    private final EmbeddedChannel socket = new EmbeddedChannel(bound);

    @Test
    void shouldCloseWhatIsAcceptedBeyondTheBound() {
        // given
        EmbeddedChannel first = accept();
        EmbeddedChannel second = accept();

        // when
        EmbeddedChannel third = accept();

        // then
        assertThat(first.isOpen()).isTrue();
        assertThat(second.isOpen()).isTrue();
        assertThat(third.isOpen()).isFalse();
        assertThat(socket.inboundMessages()).containsExactly(first, second);
    }

    @Test
    void shouldAcceptAgainWhenOneIsClosed() {
        // given
        EmbeddedChannel first = accept();
        accept();
        accept();

        // when
        first.close();
        EmbeddedChannel next = accept();

        // then
        assertThat(next.isOpen()).isTrue();
        assertThat(bound.open()).isEqualTo(2);
    }

    @Test
    void shouldCloseAllPastAHandlerThatWouldWait() {
        EmbeddedChannel connection = accept();
        connection.pipeline().addLast(new ChannelOutboundHandlerAdapter() {
            @Override
            public void close(ChannelHandlerContext context, ChannelPromise promise) {}
        });

        bound.closeAll();

        assertThat(connection.isOpen()).isFalse();
        assertThat(bound.open()).isZero();
    }

    @Test
    void shouldFreeThePlaceOfAConnectionThatItCloses() {
        EmbeddedChannel connection = accept();

        bound.close(connection.remoteAddress());
        connection.runPendingTasks();

        assertThat(bound.open()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldGiveTheNewestPlaceOfALeakingAddressToAnother(boolean enabled) {
        List<String> reported = new ArrayList<>();
        var port = new EmbeddedChannel(new ConnectionBound(3, enabled, reported::add));
        var connections = Stream.of("leak", "leak", "leak", "leak", "other", "other")
                .map(ChannelFrom::new)
                .toList();

        connections.forEach(port::writeInbound);
        connections.forEach(EmbeddedChannel::runPendingTasks);

        assertThat(connections)
                .map(EmbeddedChannel::isOpen)
                .containsExactly(true, true, !enabled, false, enabled, false);
        assertThat(reported).containsOnly("leak");
    }

    private EmbeddedChannel accept() {
        EmbeddedChannel connection = new EmbeddedChannel();
        socket.writeInbound(connection);
        return connection;
    }
}
