package io.thalweg.broker.record;

import static io.thalweg.broker.record.BatchFixtures.SEED;
import static io.thalweg.broker.record.BatchFixtures.TIME;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.codec.compression.Codec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LogAppendTimeTest {

    private static final long APPENDED = TIME + 5_000;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldGiveEveryReaderTheAppendTime(boolean kafkaRecords) {
        RecordBatch batch = appended(kafkaRecords);

        assertThat(BatchValidator.validateStored(batch, SEED)).isInstanceOf(BatchCheck.Sound.class);
        assertThat(batch.maxCreateTimeMillis()).isEqualTo(APPENDED);
        assertAppendTime(KafkaConversion.of(batch, 11, 1 << 20, _ -> false).batches());
        NativeConversion conversion = new NativeConversion(SEED, 10, 1 << 20, batch.length());
        conversion.add(batch);
        // Native clients know nothing of the flag: they add the base time and the delta.
        ByteBuffer unmarked = conversion.batches().put(BatchHeader.FLAGS_OFFSET, (byte) 0);
        assertThat(BatchRecords.decode(RecordBatch.wrap(unmarked)))
                .map(PlainRecord::createTimeMillis)
                .containsExactly(APPENDED, APPENDED, APPENDED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepTheTimeThroughCompactionAndCopies(boolean kafkaRecords) {
        RecordBatch batch = appended(kafkaRecords);
        RecordBatch copy = CopiedBatches.copy(batch, SEED);
        copy.stamp(10, 1, APPENDED + 1);

        assertAppendTime(KafkaLibrary.fetched(KafkaLibrary.only(batch, SEED, 11L)));
        assertAppendTime(KafkaLibrary.fetched(KafkaLibrary.only(copy, SEED, 11L)));
        assertAppendTime(KafkaLibrary.fetched(CopiedBatches.copyFrom(11, batch, SEED)));
        assertAppendTime(KafkaConversion.of(copy, 10, 1 << 20, _ -> false).batches());
    }

    @Test
    void shouldKeepBothChecksumsAndTheSumForTheJournalRight() {
        ByteBuffer sent = KafkaLibrary.sent(Codec.NONE, KafkaLibrary.records(300, 1_000));
        RecordBatch batch = LogAppendTime.mark(KafkaLibrary.stored(sent, SEED, 0), SEED);

        batch.stamp(10, 1, APPENDED);

        assertThat(batch.summedEnd().sum())
                .isEqualTo(KafkaHeader.sum(batch.bytes().position(BatchHeader.RECORD_COUNT_OFFSET)));
        assertThat(batch.crcMatches(SEED)).isTrue();
        assertAppendTime(KafkaLibrary.fetched(batch));
    }

    @Test
    void shouldNotTakeTheFlagFromANativeProducer() {
        assertThat(BatchValidator.validate(appended(false).bytes(), SEED, 1 << 20))
                .isInstanceOfSatisfying(
                        BatchProblem.class,
                        problem -> assertThat(problem.message()).contains("brokers only"));
    }

    private static RecordBatch appended(boolean kafkaRecords) {
        RecordBatch batch = kafkaRecords
                ? LogAppendTime.mark(
                        KafkaLibrary.stored(KafkaLibrary.sent(Codec.LZ4, KafkaLibrary.threeRecords()), SEED, 0), SEED)
                : Objects.requireNonNull(
                        BatchRewrite.of(BatchFixtures.threeRecords().build(), SEED, Codec.LZ4, true, 1 << 20));
        batch.stamp(10, 1, APPENDED);
        return batch;
    }

    private static void assertAppendTime(ByteBuffer fetched) {
        List<KafkaLibrary.Placed> records = KafkaLibrary.read(fetched);
        assertThat(records).map(record -> record.content().timestamp()).containsOnly(APPENDED);
        assertThat(MemoryRecords.readableRecords(fetched).batches())
                .allMatch(batch -> batch.timestampType() == TimestampType.LOG_APPEND_TIME);
    }
}
