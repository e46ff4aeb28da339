package io.thalweg.broker.record;

import static io.thalweg.broker.record.BatchFixtures.SEED;
import static io.thalweg.broker.record.BatchFixtures.TIME;
import static io.thalweg.broker.record.KafkaLibrary.only;
import static io.thalweg.broker.record.KafkaLibrary.placed;
import static io.thalweg.broker.record.KafkaLibrary.records;
import static io.thalweg.broker.record.KafkaLibrary.section;
import static io.thalweg.broker.record.KafkaLibrary.sent;
import static io.thalweg.broker.record.KafkaLibrary.stored;
import static io.thalweg.broker.record.KafkaLibrary.threeRecords;
import static io.thalweg.broker.record.KafkaLibrary.walked;
import static io.thalweg.broker.record.KafkaLibrary.withSection;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.record.KafkaLibrary.Placed;
import io.thalweg.codec.compression.Codec;
import io.thalweg.fuzzing.Allocation;
import io.thalweg.proto.v1.RecordSet;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class NativeConversionTest {
    @ParameterizedTest
    @EnumSource(Codec.class)
    void shouldWriteOfKafkaRecordsTheBytesThatANativeProducerWrites(Codec codec) {
        RecordBatch expected =
                BatchFixtures.threeRecords().producer(4711, 3, 90).build();
        expected.stamp(100, 12, TIME + 777);

        NativeConversion conversion = convert(100, 1, stored(sent(codec, 4711, 3, 90, threeRecords()), SEED, 100));

        assertThat(conversion.batches()).isEqualTo(expected.bytes());
        assertThat(conversion.convertedRecords()).isEqualTo(3);
    }

    @Test
    void shouldMakeAPieceOfEachRunOfOffsets() {
        RecordBatch sparse = only(stored(sent(Codec.ZSTD, records(9, 5)), SEED, 100), SEED, 101L, 102L, 106L);
        RecordBatch protobuf = BatchFixtures.threeRecords().build();
        protobuf.stamp(2_000_000, 13, TIME);

        NativeConversion conversion = convert(95, 1 << 20, sparse, protobuf);

        assertThat(outline(95, conversion)).containsExactly("hole 6", "2", "hole 3", "1", "gap 2", "hole 1999891", "3");
        assertThat(recordsOf(conversion)).startsWith(walked(sparse).toArray(Placed[]::new));
    }

    @Test
    void shouldBeginAtTheWantedOffset() {
        RecordBatch sparse = only(stored(sent(Codec.NONE, records(9, 5)), SEED, 100), SEED, 101L, 102L, 106L);

        assertThat(outline(102, convert(102, 1, sparse))).containsExactly("1", "hole 3", "1", "gap 2");
        assertThat(outline(104, convert(104, 1, sparse))).containsExactly("hole 2", "1", "gap 2");
        assertThat(outline(108, convert(108, 1, sparse))).containsExactly("gap 1");
    }

    @Test
    void shouldTellTheSourceOffsetOfEachPieceOfACompactedCopy() {
        RecordBatch original = BatchFixtures.threeRecords().build();
        original.stamp(50, 1, TIME);
        RecordBatch copy = CopiedBatches.copy(original, SEED);
        copy.stamp(100, 2, TIME);

        NativeConversion conversion = convert(102, 1, only(copy, SEED, 100L, 102L));

        assertThat(RecordBatch.wrap(conversion.batches()).baseSequence()).isEqualTo(52);
    }

    @Test
    void shouldGiveALargeBatchInPiecesThatEndAlikeForEveryReader() {
        List<SimpleRecord> records = records(63, 100_000);
        RecordBatch batch = stored(sent(Codec.LZ4, records), SEED, 0);

        NativeConversion first = convert(0, 1000, batch);
        NativeConversion rest = convert(first.nextOffset(), 1000, batch);

        assertThat(outline(0, first)).hasSize(8).containsOnly("5");
        List<Placed> all = new ArrayList<>(recordsOf(first));
        all.addAll(recordsOf(rest));
        assertThat(all).isEqualTo(placed(0, records));
        assertThat(outline(54, convert(54, 1000, batch))).containsExactly("1", "5", "3");
    }

    @Test
    void shouldStopBeforeALaterBatchThatDoesNotFit() {
        RecordBatch first = stored(sent(Codec.NONE, records(2, 1000)), SEED, 0);
        RecordBatch second = stored(sent(Codec.GZIP, records(2, 100_000)), SEED, 2);
        RecordBatch third = stored(sent(Codec.NONE, records(1, 1)), SEED, 4);

        NativeConversion conversion = convert(0, 10_000, first, second, third);

        assertThat(outline(0, conversion)).containsExactly("2");
    }

    @Test
    void shouldCompressARecordThatWouldFitNoMessage() {
        List<SimpleRecord> records = records(1, 5 << 20);

        NativeConversion conversion = convert(0, 1, stored(sent(Codec.SNAPPY, records), SEED, 0));

        assertThat(conversion.batches().remaining()).isLessThan(1 << 20);
        assertThat(recordsOf(conversion)).isEqualTo(placed(0, records));
    }

    @Test
    void shouldUnpackNoMoreOfABatchThanItGives() throws Exception {
        RecordBatch many = stored(
                sent(Codec.ZSTD, Collections.nCopies(600, records(1, 100_000).get(0))), SEED, 0);
        RecordBatch huge = stored(sent(Codec.ZSTD, records(1, RecordWalk.MOST_RECORD_BYTES)), SEED, 0);

        assertThat(Allocation.within(20 << 20, () -> convert(500, 1, many)).nextOffset())
                .isEqualTo(540);
        NativeConversion refused = Allocation.within(1 << 20, () -> convert(0, 1, huge));
        assertThatThrownBy(() -> recordsOf(refused)).isInstanceOf(MalformedBatchException.class);
    }

    @Test
    void shouldShowDamageAtItsOffsetAndGoOnBehindTheBatch() {
        ByteBuffer plain = sent(Codec.NONE, records(4, 100));
        byte[] cut = Arrays.copyOf(section(plain), 300);
        RecordBatch damaged = stored(withSection(plain, Codec.GZIP, Codec.GZIP.compress(cut)), SEED, 0);

        NativeConversion conversion = convert(0, 1 << 20, damaged, stored(plain, SEED, 4));

        assertThat(outline(0, conversion)).containsExactly("2", "2", "4");
        assertThatThrownBy(() -> recordsOf(conversion)).isInstanceOf(MalformedBatchException.class);
    }

    @Test
    void shouldWriteHeadersThatEveryProtobufLibraryReads() throws Exception {
        Header[] headers = {
            new RecordHeader("größe", null),
            new RecordHeader(ByteBuffer.wrap(new byte[] {'x', 'y'}), ByteBuffer.allocate(1))
        };
        ByteBuffer sent = sent(Codec.NONE, List.of(new SimpleRecord(TIME, (byte[]) null, null, headers)));
        KafkaLibrary.summed(sent.put(sent.limit() - 3, (byte) 0xff));

        NativeConversion conversion = convert(0, 1, stored(sent, SEED, 0));

        assertThat(RecordSet.parseFrom(RecordBatch.wrap(conversion.batches()).recordBytes())
                        .getRecords(0)
                        .getHeadersList())
                .extracting(header -> header.getName() + header.getValue().size())
                .containsExactly("größe0", "x\uFFFD1");
    }

    private static NativeConversion convert(long from, int maxBytes, RecordBatch... batches) {
        NativeConversion conversion = new NativeConversion(SEED, from, maxBytes, 0);
        Arrays.stream(batches).forEach(conversion::add);
        return conversion;
    }

    /** How many offsets each batch fills. They must be what the first release knows. */
    private static List<String> outline(long from, NativeConversion conversion) {
        List<String> outline = new ArrayList<>();
        long next = from;
        for (RecordBatch batch : RecordBatches.of(conversion.batches())) {
            assertThat(batch.hasKafkaRecords()).isFalse();
            assertThat(BatchValidator.validateStored(batch, SEED)).isInstanceOf(BatchCheck.Sound.class);
            if (batch.baseOffset() != next) {
                outline.add("hole " + (batch.baseOffset() - next));
            }
            next = batch.nextOffset();
            outline.add((batch.isControl() ? "gap " : "") + batch.recordCount());
        }
        assertThat(conversion.nextOffset()).isEqualTo(next);
        return outline;
    }

    private static List<Placed> recordsOf(NativeConversion conversion) {
        List<Placed> records = new ArrayList<>();
        for (RecordBatch batch : RecordBatches.of(conversion.batches())) {
            if (!batch.isControl()) {
                records.addAll(walked(batch));
            }
        }
        return records;
    }
}
