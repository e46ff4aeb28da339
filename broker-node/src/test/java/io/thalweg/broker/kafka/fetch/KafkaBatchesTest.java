package io.thalweg.broker.kafka.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.ControlRecords;
import io.thalweg.broker.record.KafkaLibrary;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordHeader;
import io.thalweg.broker.record.RedeliveryFilter;
import io.thalweg.broker.runtime.access.CommittedBatches;
import io.thalweg.codec.compression.Codec;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

final class KafkaBatchesTest {

    private static final BatchSeed SEED = new BatchSeed(1, 2, 3);

    @Test
    void shouldPassKafkaRecordsOnConvertOthersAndLeaveControlBatchesOut() {
        RecordBatch control = ControlRecords.epochStart(SEED, new ControlRecords.EpochStart(1, 1), 0);
        control.stamp(13, 12, 0);
        RecordBatch own =
                new BatchBuilder(SEED).add(new byte[1], new byte[1], 5).build();
        own.stamp(14, 12, 0);
        RecordBatch kafka = stored(Codec.LZ4, 10);
        KafkaBatches batches = new KafkaBatches("orders", 11, 1 << 20, true, null);

        batches.add(read(15, kafka, control, own));

        assertThat(offsets(batches)).containsExactly(10L, 11L, 12L, 14L);
        assertThat(batches.buffers().pieces().get(1).array())
                .isSameAs(kafka.recordBytes().array());
        assertThat(batches.nextOffset()).isEqualTo(15);
    }

    @Test
    void shouldOmitRedeliveredDeadLettersButNotCopiesOfTheirHeader() {
        var builder = new BatchBuilder(SEED);
        for (String target : List.of("orders/billing", "invoices/billing", "orders/audit")) {
            var header = new RecordHeader(RedeliveryFilter.HEADER, StandardCharsets.UTF_8.encode(target));
            builder.add(new PlainRecord(null, null, List.of(header), 5));
        }
        RecordBatch batch = builder.build();
        batch.stamp(0, 12, 0);
        KafkaBatches all = new KafkaBatches("orders", 0, 1 << 20, true, null);
        KafkaBatches last = new KafkaBatches("orders", 2, 1 << 20, true, null);

        all.add(read(3, batch));
        last.add(read(3, batch));

        assertThat(offsets(all)).containsExactly(1L);
        assertThat(last.isEmpty()).isTrue();
        assertThat(last.nextOffset()).isEqualTo(3);
    }

    @Test
    void shouldExceedItsBoundOnlyByTheFirstBatch() {
        KafkaBatches batches = new KafkaBatches("orders", 0, 1, true, null);

        batches.add(read(6, stored(Codec.NONE, 0), stored(Codec.NONE, 3)));

        assertThat(offsets(batches)).containsExactly(0L, 1L, 2L);
        assertThat(batches.nextOffset()).isEqualTo(3);
    }

    @Test
    void shouldUnpackZstdForAClientThatCannot() {
        KafkaBatches batches = new KafkaBatches("orders", 0, 1 << 20, false, null);

        batches.add(read(3, stored(Codec.ZSTD, 0)));

        assertThat(offsets(batches)).containsExactly(0L, 1L, 2L);
        assertThat(MemoryRecords.readableRecords(bytes(batches)).batches()).noneMatch(batch -> batch.isCompressed());
    }

    @Test
    void shouldSendNoBatchWithoutANewRecord() {
        KafkaBatches batches = new KafkaBatches("orders", 1, 1 << 20, true, null);

        batches.add(read(3, KafkaLibrary.only(stored(Codec.NONE, 0), SEED, 0L)));

        assertThat(batches.isEmpty()).isTrue();
        assertThat(batches.nextOffset()).isEqualTo(3);
    }

    @Test
    void shouldMoveTheClientOverOffsetsWithoutRecords() {
        KafkaBatches batches = new KafkaBatches("orders", 1, 1 << 20, true, null);

        batches.skipTo(40);

        assertThat(offsets(batches)).isEmpty();
        assertThat(MemoryRecords.readableRecords(bytes(batches)).batches())
                .singleElement()
                .satisfies(batch -> assertThat(batch.nextOffset()).isEqualTo(40));
    }

    @Test
    void shouldMoveACommittedReaderOnByAMarker() {
        KafkaBatches batches = new KafkaBatches("orders", 1, 1 << 20, true, null);

        batches.skipByMarkerTo(40);

        assertThat(batches.sentEnd()).isEqualTo(40);
        assertThat(MemoryRecords.readableRecords(bytes(batches)).batches())
                .singleElement()
                .satisfies(batch -> {
                    batch.ensureValid();
                    assertThat(batch.isControlBatch()).isTrue();
                    assertThat(batch.nextOffset()).isEqualTo(40);
                });
    }

    @Test
    void shouldExpectTheNextFetchAfterTheLastBatchSent() {
        KafkaBatches batches = new KafkaBatches("orders", 0, 1 << 20, true, null);

        batches.add(read(9, stored(Codec.NONE, 0)));

        assertThat(batches.nextOffset()).isEqualTo(9);
        assertThat(batches.sentEnd()).isEqualTo(3);
    }

    private static RecordBatch stored(Codec codec, long offset) {
        return KafkaLibrary.stored(KafkaLibrary.sent(codec, KafkaLibrary.records(3, 100)), SEED, offset);
    }

    private static CommittedBatches read(long nextOffset, RecordBatch... batches) {
        return new CommittedBatches(Stream.of(batches).map(RecordBatch::bytes).toList(), nextOffset, nextOffset, 0, 12);
    }

    private static ByteBuffer bytes(KafkaBatches batches) {
        ByteBuffer bytes = ByteBuffer.allocate(batches.buffers().sizeInBytes());
        batches.buffers().pieces().forEach(piece -> bytes.put(piece.duplicate()));
        return bytes.flip();
    }

    private static List<Long> offsets(KafkaBatches batches) {
        return KafkaLibrary.read(bytes(batches)).stream()
                .map(KafkaLibrary.Placed::offset)
                .toList();
    }
}
