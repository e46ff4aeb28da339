package io.thalweg.cli.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.RecordMetadata;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class SendLoopTest {
    private static final LineFormat VALUES =
            new KeyedLine(ProducerRecord.<byte[], byte[]>of("orders", null), "", null, RecordFormats.TEXT);

    /** Refuses every record. */
    private record Refusing(ErrorReason reason) implements Producer<byte[], byte[]> {
        @Override
        public CompletableFuture<RecordMetadata> send(ProducerRecord<byte[], byte[]> record) {
            return CompletableFuture.failedFuture(ThalwegException.of(reason, "refused"));
        }

        @Override
        public RecordMetadata sendAndWait(ProducerRecord<byte[], byte[]> record) {
            throw ThalwegException.of(reason, "refused");
        }

        @Override
        public CompletableFuture<Void> flush() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public void close(Duration timeout) {}

        @Override
        public void close() {}
    }

    private static InputStream lines(String text) {
        return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
    }

    private static SendLoop loop(InputStream in) {
        return new SendLoop(new RecordSource(in, VALUES, RecordSource.Blank.VALUE));
    }

    @Test
    @Timeout(30)
    void shouldEndWhenALineDoesNotFitIntoMemory() {
        LineFormat large = line -> {
            throw new OutOfMemoryError("Java heap space");
        };
        var loop = new SendLoop(new RecordSource(lines("a\n"), large, RecordSource.Blank.VALUE));

        assertThat(loop.run(new Refusing(ErrorReason.RECORD_TOO_LARGE)))
                .isInstanceOf(IOException.class)
                .hasMessage("line 1 or a later line does not fit in memory");
    }

    @Test
    @Timeout(30)
    void shouldEndWhenSendingIsHopelessThoughTheInputIsSilent() {
        // given: one line, then nothing for ever
        var never = new CountDownLatch(1);
        var silent = new InputStream() {
            @Override
            public int read(byte[] target, int from, int length) throws IOException {
                return read();
            }

            @Override
            public int read() throws IOException {
                try {
                    never.await();
                    return -1;
                } catch (InterruptedException e) {
                    throw new IOException(e);
                }
            }
        };
        SendLoop loop = loop(new SequenceInputStream(lines("a\n"), silent));

        // when
        Exception stop = loop.run(new Refusing(ErrorReason.DISK_FULL));

        // then
        assertThat(stop).isNull();
        assertThat(loop.delivery().failed()).isEqualTo(1);
        assertThat(loop.delivery().hopeless()).isTrue();
        never.countDown();
    }

    @Test
    void shouldGoOnAfterARecordThatConcernsItselfOnly() {
        SendLoop loop = loop(lines("a\nb\nc\n"));

        loop.run(new Refusing(ErrorReason.RECORD_TOO_LARGE));

        assertThat(loop.delivery().failed()).isEqualTo(3);
        assertThat(loop.delivery().firstLine()).isEqualTo(1);
    }
}
