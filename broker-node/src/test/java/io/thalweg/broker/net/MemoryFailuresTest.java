package io.thalweg.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.logging.LoggingHandler;
import io.thalweg.broker.metrics.MetricsRegistry;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class MemoryFailuresTest {
    private final PooledByteBufAllocator exhausted = new PooledByteBufAllocator(true) {
        @Override
        protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
            throw new OutOfMemoryError("Cannot reserve 2097152 bytes of direct buffer memory");
        }
    };
    private final AtomicLong nanos = new AtomicLong(-5);
    private final MetricsRegistry metrics = new MetricsRegistry();
    private final MemoryFailures failures = new MemoryFailures("kafka", nanos::get, metrics);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(MemoryFailures.class);

    @BeforeEach
    void captureLog() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void close() {
        logger.detachAppender(log);
        metrics.close();
    }

    @Test
    void shouldCountAConnectionThatNettyClosesWhenItCannotRead() throws Exception {
        var connections = new ConnectionBound(10);
        failures.watchAll(connections);
        try (var loops = new EventLoops("test-net", 1, fatal -> {})) {
            Channel port = new ServerBootstrap()
                    .group(loops.group())
                    .channel(NioServerSocketChannel.class)
                    .handler(connections)
                    .childOption(ChannelOption.ALLOCATOR, exhausted)
                    .childHandler(new LoggingHandler())
                    .bind(InetAddress.getLoopbackAddress(), 0)
                    .sync()
                    .channel();
            int number = ((InetSocketAddress) port.localAddress()).getPort();
            try (var client = new Socket(InetAddress.getLoopbackAddress(), number)) {
                client.getOutputStream().write(1);

                await().untilAsserted(() -> assertCount(1));
            }
        }
    }

    @Test
    void shouldCountEveryConnectionOnceAndLogOnceAMinute() {
        for (int second = 0; second < 100; second++) {
            Channel connection = failedConnection();
            assertThatThrownBy(() -> connection.alloc().buffer(1)).isInstanceOf(OutOfMemoryError.class);
            connection.close();
            nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
        }

        assertCount(100);
        assertThat(log.list)
                .map(ILoggingEvent::getFormattedMessage)
                .hasSize(2)
                .last()
                .asString()
                .contains("kafka port", "61 on this port", "Cannot reserve", "-XX:MaxDirectMemorySize");
    }

    @Test
    void shouldNotCountAConnectionThatClosesForAnotherReason() {
        Channel healthy = new EmbeddedChannel();
        failures.watch(healthy);
        healthy.alloc().directBuffer(1).release();
        healthy.close();

        Channel survivor = failedConnection();
        nanos.addAndGet(TimeUnit.MINUTES.toNanos(1));
        survivor.close();

        assertCount(0);
        assertThat(log.list).isEmpty();
    }

    private Channel failedConnection() {
        Channel connection = new EmbeddedChannel();
        connection.config().setAllocator(exhausted);
        failures.watch(connection);
        assertThatThrownBy(() -> connection.alloc().directBuffer(1)).isInstanceOf(OutOfMemoryError.class);
        return connection;
    }

    private void assertCount(int count) {
        assertThat(metrics.scrape())
                .contains("thalweg_connections_out_of_memory_total{port=\"kafka\"} " + count + ".0");
    }
}
