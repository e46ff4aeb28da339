package io.thalweg.cli.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.thalweg.cli.console.scan.TopicLog;
import io.thalweg.cli.deadletter.PartitionReader;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.client.api.Header;
import io.thalweg.client.api.Headers;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.internal.batching.BatchEncoder;
import io.thalweg.client.internal.batching.BatchSeed;
import io.thalweg.client.internal.batching.ProducerStamp;
import io.thalweg.client.internal.batching.RawRecord;
import io.thalweg.client.internal.batching.SealedBatch;
import io.thalweg.codec.compression.Codec;
import io.thalweg.proto.v1.HistoryResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class FetchingReaderTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders.dead", 0);
    private static final UUID TOPIC_ID = new UUID(1, 2);

    @Test
    void shouldReadALargeBatchInChunksWithoutAGap() {
        FetchingReader reader = reader(100, new RawRecord(null, new byte[100_000], Headers.empty(), 0), () -> false);
        List<Long> offsets = new ArrayList<>();

        for (long next = 3; next < 100; ) {
            PartitionReader.Chunk chunk = reader.read(PARTITION, next);
            assertThat(chunk.records().size()).isBetween(1, 11);
            chunk.records().forEach(record -> offsets.add(record.offset()));
            next = chunk.nextOffset();
        }

        assertThat(offsets).isEqualTo(LongStream.range(3, 100).boxed().toList());
    }

    @Test
    void shouldFailInsteadOfTruncatingARecordOrReadingOn() {
        Headers many = Headers.of(Collections.nCopies(10_001, new Header("h", new byte[0])));

        for (FetchingReader reader : List.of(
                reader(1, new RawRecord(null, null, many, 0), () -> false),
                reader(1, new RawRecord(null, new byte[16 << 20], Headers.empty(), 0), () -> false),
                reader(1, new RawRecord(null, null, Headers.empty(), 0), () -> true))) {
            assertThatThrownBy(() -> reader.read(PARTITION, 0))
                    .isInstanceOfSatisfying(
                            CommandFailure.class, e -> assertThat(e.remedy()).contains("thalweg dead-letter"));
        }
    }

    /** The partition has one batch, with copies of the record. */
    private static FetchingReader reader(int copies, RawRecord record, BooleanSupplier expired) {
        BatchEncoder encoder = new BatchEncoder(1 << 25);
        Collections.nCopies(copies, record).forEach(encoder::append);
        SealedBatch sealed = encoder.seal(Codec.ZSTD, new BatchSeed(TOPIC_ID, 0), ProducerStamp.NONE);
        TopicLog log = new TopicLog() {
            @Override
            public HistoryResponse history(ByteString key, long fromOffset, int maxRecords) {
                throw new UnsupportedOperationException();
            }

            @Override
            public byte[] fetch(int partition, long offset, int maxBytes) {
                return Arrays.copyOf(sealed.bytes(), sealed.length());
            }

            @Override
            public long offsetOf(int partition, Position position) {
                return 0;
            }
        };
        return new FetchingReader(topic -> new FetchingReader.Source(TOPIC_ID, log), expired);
    }
}
