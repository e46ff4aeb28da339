package io.thalweg.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

final class DiallerThreadLimitTest {
    @Test
    void shouldReportALookupThatGetsNoThread() {
        var loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        var dialler = new Dialler(loops, ByteBufAllocator.DEFAULT, 1_000, lookup -> {
            throw new OutOfMemoryError("unable to create native thread");
        });
        Supplier<Connection> handler = () -> {
            throw new IllegalStateException("a connection was begun");
        };
        List<Throwable> failures = new ArrayList<>();

        try {
            assertThatCode(() -> dialler.dial(List::of, null, handler, socket -> {}, failures::add))
                    .doesNotThrowAnyException();
        } finally {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        }

        assertThat(failures).singleElement().isInstanceOf(OutOfMemoryError.class);
    }
}
