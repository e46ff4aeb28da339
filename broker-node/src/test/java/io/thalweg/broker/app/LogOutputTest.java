package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class LogOutputTest {
    @Test
    void shouldBufferAndThenDropMessagesWhileTheTargetIsBlocked() {
        Semaphore disk = new Semaphore(0);
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        PrintStream target = new PrintStream(written, false, StandardCharsets.UTF_8) {
            @Override
            public void flush() {
                disk.acquireUninterruptibly();
                disk.release();
            }
        };
        AtomicLong dropped = new AtomicLong();
        byte[] message = new byte[1024];
        try (LogOutput output = new LogOutput(target, dropped::addAndGet)) {
            output.start();
            output.write('a');
            await().until(disk::hasQueuedThreads);

            for (int count = 0; count < LogOutput.MAX_BUFFER_BYTES / message.length + 7; count++) {
                output.write(message, 0, message.length);
            }
            disk.release();

            await().until(() -> dropped.get() == 7);
            assertThat(written.size()).isEqualTo(1 + LogOutput.MAX_BUFFER_BYTES);
        }
    }
}
