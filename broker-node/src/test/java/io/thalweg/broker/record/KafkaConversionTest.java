package io.thalweg.broker.record;

import static io.thalweg.broker.record.BatchFixtures.SEED;
import static io.thalweg.broker.record.BatchFixtures.TIME;
import static io.thalweg.broker.record.KafkaLibrary.fetched;
import static io.thalweg.broker.record.KafkaLibrary.only;
import static io.thalweg.broker.record.KafkaLibrary.placed;
import static io.thalweg.broker.record.KafkaLibrary.read;
import static io.thalweg.broker.record.KafkaLibrary.records;
import static io.thalweg.broker.record.KafkaLibrary.sent;
import static io.thalweg.broker.record.KafkaLibrary.stored;
import static io.thalweg.broker.record.KafkaLibrary.threeRecords;
import static io.thalweg.broker.record.KafkaLibrary.walked;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.record.KafkaLibrary.Placed;
import io.thalweg.codec.compression.Codec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** All that writes Kafka records is held to what Kafka's library reads. */
class KafkaConversionTest {
    @ParameterizedTest
    @EnumSource(Codec.class)
    void shouldWriteOfNativeRecordsTheBytesThatKafkasLibraryWrites(Codec codec) {
        RecordBatch batch = stamped(BatchFixtures.threeRecords().codec(codec));

        KafkaConversion converted = KafkaConversion.of(batch, 0, 1 << 20, _ -> false);

        assertThat(converted.batches())
                .isEqualTo(sent(Codec.NONE, threeRecords()).putLong(0, 100).putInt(12, 12));
        assertThat(converted.records()).isEqualTo(3);
        assertThat(converted.nextOffset()).isEqualTo(103);
    }

    @Test
    void shouldLeaveOutRecordsBelowTheWantedOffset() {
        KafkaConversion converted = KafkaConversion.of(stamped(BatchFixtures.threeRecords()), 101, 1 << 20, _ -> false);

        assertThat(read(converted.batches()))
                .isEqualTo(placed(101, threeRecords().subList(1, 3)));
    }

    @Test
    void shouldCutALargeBatchIntoPiecesAndGoOnWhereItStopped() {
        List<SimpleRecord> records = records(50, 100_000);
        BatchBuilder builder = new BatchBuilder(SEED).codec(Codec.LZ4);
        records.forEach(each -> builder.add(new PlainRecord(each.key(), each.value(), List.of(), each.timestamp())));
        RecordBatch batch = stamped(builder);

        KafkaConversion first = KafkaConversion.of(batch, 100, 3 << 20, _ -> false);
        KafkaConversion rest = KafkaConversion.of(batch, first.nextOffset(), 3 << 20, _ -> false);

        assertThat(first.batches().remaining()).isBetween(3_000_000, 3 << 20);
        assertThat(MemoryRecords.readableRecords(first.batches()).batches())
                .allMatch(piece -> piece.sizeInBytes() <= 1 << 20);
        List<Placed> all = new ArrayList<>(read(first.batches()));
        all.addAll(read(rest.batches()));
        assertThat(all).isEqualTo(placed(100, records));
        assertThat(KafkaConversion.of(batch, 120, 1, _ -> false).nextOffset()).isEqualTo(121);
    }

    @Test
    void shouldGiveWhatLiesBeforeDamageAndThenThrow() {
        ByteBuffer bytes = BatchFixtures.copy(stamped(BatchFixtures.threeRecords()));
        RecordBatch batch = RecordBatch.wrap(
                bytes.putInt(BatchHeader.RECORD_COUNT_OFFSET, 4).putInt(BatchHeader.LAST_OFFSET_DELTA_OFFSET, 3));

        KafkaConversion converted = KafkaConversion.of(batch, 100, 1 << 20, _ -> false);

        assertThat(read(converted.batches())).isEqualTo(placed(100, threeRecords()));
        assertThat(converted.nextOffset()).isEqualTo(103);
        assertThatThrownBy(() -> KafkaConversion.of(batch, 103, 1 << 20, _ -> false))
                .isInstanceOf(MalformedBatchException.class);
    }

    @ParameterizedTest
    @EnumSource(Codec.class)
    void shouldBuildASparseBatchThatKeepsOffsets(Codec codec) {
        List<Placed> all = placed(100, records(9, 30_000));
        List<Placed> kept = List.of(all.get(1), all.get(2), all.get(6));

        RecordBatch sparse = only(stored(sent(codec, 5, 1, 40, records(9, 30_000)), SEED, 100), SEED, 101L, 102L, 106L);

        assertThat(BatchValidator.validateStored(sparse, SEED)).isInstanceOf(BatchCheck.Sound.class);
        assertThat(sparse.codecId()).isEqualTo(codec.id());
        assertThat(sparse.nextOffset()).isEqualTo(109);
        assertThat(sparse.maxCreateTimeMillis()).isEqualTo(TIME + 6);
        assertThat(read(fetched(sparse))).isEqualTo(kept);
        assertThat(walked(sparse)).isEqualTo(kept);
        assertThat(read(KafkaConversion.of(sparse, 102, 1 << 20, _ -> false).batches()))
                .isEqualTo(kept.subList(1, 3));
        assertThat(KafkaConversion.of(sparse, 107, 1 << 20, _ -> false))
                .isEqualTo(new KafkaConversion(ByteBuffer.allocate(0), 0, 109));
    }

    @Test
    void shouldBuildASparseBatchOfANativeProducerOrACopy() {
        RecordBatch original = stamped(BatchFixtures.threeRecords().producer(1, 70_000, 1L << 40));
        List<Placed> all = placed(100, threeRecords());

        RecordBatch sparse = only(original, SEED, 100L, 102L);
        RecordBatch ofCopy = only(CopiedBatches.copy(original, SEED), SEED, 102L);

        assertThat(read(fetched(sparse))).containsExactly(all.get(0), all.get(2));
        assertThat(read(fetched(ofCopy))).containsExactly(all.get(2));
        assertThat(ofCopy.isCopy()).isTrue();
        assertThat(ofCopy.baseSequence()).isEqualTo(100);
    }

    @Test
    void shouldKeepTheNullValueOfAHeaderInASparseBatch() {
        Header[] headers = {new RecordHeader("nothing", null)};
        List<SimpleRecord> records = List.of(new SimpleRecord(TIME, new byte[1], new byte[0], headers));

        RecordBatch built = only(stored(sent(Codec.NONE, records), SEED, 0), SEED, 0L);

        assertThat(read(fetched(built))).isEqualTo(placed(0, records));
    }

    private static RecordBatch stamped(BatchBuilder builder) {
        RecordBatch batch = builder.build();
        batch.stamp(100, 12, TIME + 777);
        return batch;
    }
}
