package io.thalweg.cli.record;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.thalweg.client.api.producer.ProducerRecord;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TextCheckTest {
    private static final ProducerRecord<byte[], byte[]> RECORD = ProducerRecord.of("t", null);

    private final TextCheck check = new TextCheck();

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 4_095, 4_096, 10_000})
    void shouldKnowTextOfAnyLength(int length) {
        String text = "ä😀".repeat(length);

        assertThat(check.isText(text.getBytes(StandardCharsets.UTF_8))).isTrue();
        assertThat(check.isText((text + "ä").getBytes(StandardCharsets.ISO_8859_1)))
                .isFalse();
        assertThat(check.isText("half a character at the end: \u00c3".getBytes(StandardCharsets.ISO_8859_1)))
                .isFalse();
        assertThat(check.isText(text.getBytes(StandardCharsets.UTF_8)))
                .as("after bytes that are none")
                .isTrue();
    }

    @Test
    void shouldCostASourceNoDecoderPerLine() throws Exception {
        // given: lines that differ in nothing but whether they are looked at
        read(RecordSource.Blank.VALUE);

        // when
        long unseen = read(RecordSource.Blank.RAW);
        long looked = read(RecordSource.Blank.VALUE);

        // then: at most what wraps the bytes
        assertThat(looked - unseen).isLessThan(10_000 * 64L);
    }

    /** Bytes that this thread allocates while it reads 10 000 lines. */
    private static long read(RecordSource.Blank blank) throws IOException, WrongLine {
        byte[] input = "a line of text\n".repeat(10_000).getBytes(StandardCharsets.UTF_8);
        var source = new RecordSource(new ByteArrayInputStream(input), line -> RECORD, blank);
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        while (source.next() != null) {
            // Only what it allocates counts.
        }
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
