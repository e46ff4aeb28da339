package io.thalweg.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ReconnectPaceTest {

    private static final int RATE = 10;
    private static final int BURST = RATE * ReconnectPace.BURST_SECONDS;
    private static final byte PLAINTEXT = 'P';
    private static final byte TLS = 0x16;

    private final AtomicLong nanos = new AtomicLong();
    private final List<String> reported = new ArrayList<>();
    private final List<EmbeddedChannel> all = new ArrayList<>();
    private final ReconnectPace pace = new ReconnectPace(RATE, nanos::get, reported::add);

    @Test
    void shouldDelayAndReportOnlyTheAddressThatReconnects() {
        assertThat(reconnect("loop", PLAINTEXT, 100)).isEqualTo(2 + BURST);

        assertThat(IntStream.range(0, 100).mapToObj(count -> connect("fleet", TLS)))
                .allMatch(ReconnectPaceTest::isServed);
        assertThat(reported).containsOnly("loop");
    }

    @Test
    void shouldChargeMoreForTls() {
        assertThat(reconnect("loop", TLS, 100)).isEqualTo(2 + BURST / ReconnectPace.TLS_COST);
    }

    @Test
    void shouldServeAddressesInTurnAndSkipClosedConnections() {
        reconnect("loop", PLAINTEXT, 100);
        reconnect("script", PLAINTEXT, 2);
        var waiting = List.of(connect("loop", PLAINTEXT), connect("loop", PLAINTEXT), connect("script", PLAINTEXT));

        nanos.addAndGet(TimeUnit.SECONDS.toNanos(2) / RATE);
        for (EmbeddedChannel connection : all) {
            connection.advanceTimeBy(1, TimeUnit.SECONDS);
            connection.runPendingTasks();
        }

        assertThat(waiting).map(ReconnectPaceTest::isServed).containsExactly(true, false, true);
    }

    @Test
    void shouldForgetAnAddressThatHasStopped() {
        reconnect("loop", PLAINTEXT, 100);

        nanos.addAndGet(6 * ReconnectPace.PERIOD_NANOS);

        assertThat(IntStream.range(0, 100).mapToObj(count -> connect("loop", TLS)))
                .allMatch(ReconnectPaceTest::isServed);
    }

    /** Returns how many connections were served without a delay. */
    private int reconnect(String host, byte first, int times) {
        int served = 0;
        for (int count = 0; count < times; count++) {
            EmbeddedChannel connection = connect(host, first);
            served += isServed(connection) ? 1 : 0;
            // EmbeddedChannel.close would also cancel the tasks of its event loop.
            connection.pipeline().close();
            connection.runPendingTasks();
        }
        return served;
    }

    private EmbeddedChannel connect(String host, byte first) {
        EmbeddedChannel connection = new ChannelFrom(host);
        connection.freezeTime();
        all.add(connection);
        pace.watch(connection);
        connection.writeInbound(Unpooled.buffer().writeByte(first));
        return connection;
    }

    private static boolean isServed(EmbeddedChannel connection) {
        return !connection.inboundMessages().isEmpty();
    }
}
