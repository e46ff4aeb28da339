package io.thalweg.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class DiallerShutdownTest {
    @Test
    void shouldNotConnectIfTheEventLoopsStoppedDuringTheLookup() {
        var loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        List<Throwable> failures = new ArrayList<>();

        new Dialler(loops, ByteBufAllocator.DEFAULT, 1_000, Runnable::run)
                .dial(
                        () -> {
                            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
                            return List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                        },
                        null,
                        () -> {
                            throw new IllegalStateException("a connection was begun");
                        },
                        socket -> {},
                        failures::add);

        assertThat(failures).singleElement().isInstanceOf(ClosedChannelException.class);
    }
}
