package io.thalweg.client.internal.batching;

import static io.thalweg.client.internal.batching.KafkaSections.batch;
import static io.thalweg.client.internal.batching.KafkaSections.concat;
import static io.thalweg.client.internal.batching.KafkaSections.record;
import static io.thalweg.client.internal.batching.KafkaSections.withLength;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.codec.compression.Codec;
import io.thalweg.codec.compression.SnappyBlocks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class KafkaCursorTest {
    private static final TopicPartition PARTITION = new TopicPartition("kafka", 0);
    private static final BatchSeed SEED = new BatchSeed(new UUID(1, 2), 0);
    private static final byte[] TWO = concat(record(0, 0, "one"), record(1, -7, "two"));

    private static FetchedBatch sealed(byte[] data) {
        ByteBuffer.wrap(data).putInt(BatchHeader.CRC, SEED.checksum(data, 0, data.length));
        return FetchedBatch.at(data, 0, data.length, PARTITION);
    }

    private static List<String> read(byte[] data) throws IOException {
        List<String> records = new ArrayList<>();
        RecordCursor cursor = sealed(data).records(SEED, PARTITION);
        while (cursor.next()) {
            String value = new String(Objects.requireNonNull(cursor.valueBytes()), StandardCharsets.UTF_8);
            records.add(cursor.offsetDelta() + " " + cursor.createTime() + " " + value + " " + cursor.headers());
        }
        return records;
    }

    @ParameterizedTest
    @EnumSource(Codec.class)
    void shouldReadEveryCodec(Codec codec) throws IOException {
        assertThat(read(batch(codec, 2, 1, codec.compress(TWO)))).containsExactly("0 5000 one []", "1 4993 two []");
    }

    @Test
    void shouldReadSnappyInSeveralFramedBlocksWithinTheLimit() throws IOException {
        String large = "x".repeat(100_000);
        byte[] framed = concat(SnappyBlocks.compress(record(0, 0, large)), SnappyBlocks.compress(record(1, 1, "two")));
        byte[] data = batch(Codec.SNAPPY, 2, 1, framed);

        assertThat(read(data)).containsExactly("0 5000 " + large + " []", "1 5001 two []");
        assertThatThrownBy(() -> sealed(data).records(SEED, PARTITION, 99_000)).hasMessageContaining("99000");
    }

    @Test
    void shouldNameTheEndOfABatchThatCannotBeDecompressed() {
        byte[] truncated = concat(SnappyBlocks.compress(TWO), new byte[] {0x7f, 0, 0, 0});

        assertThatThrownBy(() -> read(batch(Codec.SNAPPY, 2, 4, truncated)))
                .hasMessageContaining("seek to offset 105")
                .isInstanceOfSatisfying(
                        ThalwegException.class, e -> assertThat(e.details()).containsEntry("nextOffset", "105"));
    }

    @Test
    void shouldIgnoreTimeDeltasUnderLogAppendTime() throws IOException {
        byte[] data = batch(Codec.NONE, 2, 1, TWO);
        data[BatchHeader.FLAGS] = BatchHeader.LOG_APPEND_TIME_FLAG;

        assertThat(read(data)).containsExactly("0 9000 one []", "1 9000 two []");
    }

    @Test
    void shouldTakeOffsetsFromTheRecordsOnlyInASparseBatch() throws IOException {
        byte[] section = concat(record(2, 0, "one"), record(5, 0, "two"));

        assertThat(read(batch(Codec.NONE, 2, 9, section))).containsExactly("2 5000 one []", "5 5000 two []");
        assertThat(read(batch(Codec.NONE, 2, 1, section))).containsExactly("0 5000 one []", "1 5000 two []");
    }

    @Test
    void shouldReadANullHeaderValueAsEmpty() throws IOException {
        byte[] section = withLength(0, 0, 0, "key", "one", 2, "null", -1, "unit", "km");

        assertThat(read(batch(Codec.NONE, 1, 0, section))).containsExactly("0 5000 one [null=, unit=km]");
    }

    @Test
    void shouldRejectMalformedRecords() {
        byte[] first = record(3, 0, "one");
        int tooMany = KafkaCursor.MAX_HEADERS + 1;
        Map<String, byte[]> seconds = Map.of(
                "there are only 1",
                concat(),
                "offset delta 3 follows 3",
                record(3, 0, "two"),
                "offset delta 10 follows 3",
                record(10, 0, "two"),
                "a length is " + Integer.MAX_VALUE,
                concat(Integer.MAX_VALUE, 0),
                "a length is -2",
                withLength(0, 0, 4, -2, "two", 0),
                "a length is -1",
                withLength(0, 0, 4, -1, "two", 1, -1, "value"),
                "longer than 32 bits",
                withLength(0, 0, 1L << 40, -1, "two", 0),
                "-1 headers",
                withLength(0, 0, 4, -1, "two", -1),
                tooMany + " headers",
                withLength(0, 0, 4, -1, "two", tooMany, new byte[2 * tooMany]),
                "does not end after",
                withLength(0, 0, 4, -1, "two", 0, 0));

        seconds.forEach((message, second) -> assertThatThrownBy(
                        () -> read(batch(Codec.NONE, 2, 9, concat(first, second))))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(message));
    }
}
