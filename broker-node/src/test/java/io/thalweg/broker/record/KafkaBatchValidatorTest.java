package io.thalweg.broker.record;

import static io.thalweg.broker.record.BatchFixtures.SEED;
import static io.thalweg.broker.record.BatchFixtures.TIME;
import static io.thalweg.broker.record.KafkaLibrary.fetched;
import static io.thalweg.broker.record.KafkaLibrary.placed;
import static io.thalweg.broker.record.KafkaLibrary.read;
import static io.thalweg.broker.record.KafkaLibrary.records;
import static io.thalweg.broker.record.KafkaLibrary.section;
import static io.thalweg.broker.record.KafkaLibrary.sent;
import static io.thalweg.broker.record.KafkaLibrary.stored;
import static io.thalweg.broker.record.KafkaLibrary.summed;
import static io.thalweg.broker.record.KafkaLibrary.threeRecords;
import static io.thalweg.broker.record.KafkaLibrary.walked;
import static io.thalweg.broker.record.KafkaLibrary.withSection;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.BatchProblem.Cause;
import io.thalweg.codec.compression.Codec;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import net.jpountz.xxhash.XXHashFactory;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class KafkaBatchValidatorTest {
    @ParameterizedTest
    @EnumSource(Codec.class)
    void shouldGiveBackTheVeryBytesThatWereSent(Codec codec) {
        ByteBuffer sent = sent(codec, 4711, 3, Integer.MAX_VALUE - 1, records(300, 1000));

        RecordBatch batch = stored(sent, SEED, 1000);

        assertThat(BatchValidator.validateStored(batch, SEED)).isInstanceOf(BatchCheck.Sound.class);
        assertThat(fetched(batch)).isEqualTo(sent.putLong(0, 1000).putInt(12, 12));
        assertThat(batch.producerId()).isEqualTo(4711);
        assertThat(batch.producerEpoch()).isEqualTo(3);
        assertThat(batch.baseSequence()).isEqualTo(Integer.MAX_VALUE - 1);
    }

    @ParameterizedTest
    @EnumSource(Codec.class)
    void shouldWalkWhatKafkasLibraryWrote(Codec codec) {
        List<SimpleRecord> large = records(5, 150_000);

        assertThat(walked(stored(sent(codec, threeRecords()), SEED, 7))).isEqualTo(placed(7, threeRecords()));
        assertThat(walked(stored(sent(codec, large), SEED, 7))).isEqualTo(placed(7, large));
    }

    @Test
    void shouldKnowTheSumOfItsEndWithoutAnotherPass() {
        RecordBatch batch = stored(sent(Codec.NONE, records(10, 1000)), SEED, 0);

        assertThat(batch.summedEnd().sum())
                .isEqualTo(KafkaHeader.sum(batch.bytes().position(BatchHeader.RECORD_COUNT_OFFSET)));
    }

    @Test
    void shouldTakeRawSnappyAsLibrdkafkaWritesIt() {
        ByteBuffer plain = sent(Codec.NONE, threeRecords());

        RecordBatch batch = stored(withSection(plain, Codec.SNAPPY, Codec.SNAPPY.compress(section(plain))), SEED, 0);

        assertThat(walked(batch)).isEqualTo(placed(0, threeRecords())).isEqualTo(read(fetched(batch)));
    }

    @Test
    void shouldNotMistakeAProducerWithoutIdForACopy() {
        ByteBuffer sent = sent(Codec.GZIP, threeRecords())
                .putShort(KafkaHeader.PRODUCER_EPOCH_OFFSET, (short) 0)
                .putInt(KafkaHeader.BASE_SEQUENCE_OFFSET, 0);

        RecordBatch batch = stored(summed(sent), SEED, 0);

        assertThat(batch.isCopy()).isFalse();
        assertThat(read(fetched(batch))).isEqualTo(placed(0, threeRecords()));
    }

    @Test
    void shouldSetAWrongLatestTimeRight() {
        ByteBuffer plain = sent(Codec.NONE, threeRecords()).putLong(KafkaHeader.MAX_TIME_OFFSET, 5);
        ByteBuffer packed = sent(Codec.LZ4, threeRecords()).putLong(KafkaHeader.MAX_TIME_OFFSET, -1);

        RecordBatch batch = stored(summed(plain), SEED, 0);

        assertThat(batch.maxCreateTimeMillis()).isEqualTo(TIME + 250);
        assertThat(read(fetched(batch))).isEqualTo(placed(0, threeRecords()));
        assertThat(stored(summed(packed), SEED, 0).maxCreateTimeMillis()).isEqualTo(TIME);
    }

    @Test
    void shouldTellALeaderEpochBeyond32BitsAsUnknown() {
        RecordBatch batch = stored(sent(Codec.NONE, threeRecords()), SEED, 0);

        batch.stamp(0, 1L << 31, TIME);

        assertThat(fetched(batch).getInt(KafkaHeader.LEADER_EPOCH_OFFSET)).isEqualTo(-1);
    }

    @Test
    void shouldAllowTwelveBytesAboveTheTopicsBoundAsKafkaDoes() {
        ByteBuffer sent = sent(Codec.NONE, threeRecords());

        assertThat(KafkaBatchValidator.validate(sent, SEED, sent.limit() - 12)).isInstanceOf(BatchCheck.Sound.class);
        assertThat(KafkaBatchValidator.validate(sent, SEED, sent.limit() - 13))
                .extracting("cause")
                .isEqualTo(Cause.TOO_LARGE);
    }

    @Test
    void shouldRefuseWhatIsNotOneWholeBatchOfFormat2() {
        ByteBuffer old = MemoryRecords.withRecords((byte) 1, Compression.NONE, new SimpleRecord(new byte[3]))
                .buffer();
        ByteBuffer two = ByteBuffer.allocate(2 * plain().limit())
                .put(plain())
                .put(plain())
                .flip();

        assertRefused(old, Cause.UNKNOWN_MAGIC, "message format 1");
        assertRefused(two, Cause.LENGTH_MISMATCH, "one batch per partition");
        assertRefused(plain().limit(60), Cause.LENGTH_MISMATCH, "at least 61");
        assertRefused(plain().put(70, (byte) 1), Cause.CRC_MISMATCH, "damaged");
        assertRefused(plain().put(30, (byte) 9), Cause.CRC_MISMATCH, "damaged");
    }

    @Test
    void shouldRefuseHeadersThatNoProducerMaySend() {
        assertRefused(summed(plain().putShort(21, (short) 5)), Cause.UNKNOWN_CODEC, "codec 5");
        assertRefused(summed(plain().putShort(21, (short) 0x10)), Cause.INVALID_HEADER, "transactional");
        for (int bit : new int[] {3, 5, 6, 8, 15}) {
            assertRefused(summed(plain().putShort(21, (short) (1 << bit))), Cause.INVALID_HEADER, "attributes");
        }
        assertRefused(summed(plain().putInt(23, 3)), Cause.COUNT_MISMATCH, "last offset delta 3");
        assertRefused(summed(plain().putLong(43, 9)), Cause.INVALID_HEADER, "epoch -1");
    }

    @Test
    void shouldRefuseRecordsThatNoConsumerCouldRead() {
        assertRefused(summed(plain().putInt(23, 3).putInt(57, 4)), Cause.COUNT_MISMATCH, "section holds 3");
        assertRefused(summed(plain().putInt(23, 1).putInt(57, 2)), Cause.COUNT_MISMATCH, "more than that");
        assertRefused(summed(plain().put(64, (byte) 2)), Cause.COUNT_MISMATCH, "record 0 has the offset delta 1");
    }

    @ParameterizedTest
    @EnumSource(names = {"SNAPPY", "LZ4", "ZSTD"})
    void shouldRefuseAFrameThatIsCutOff(Codec codec) {
        byte[] whole = section(sent(codec, threeRecords()));

        assertRefused(
                withSection(plain(), codec, Arrays.copyOf(whole, whole.length - 1)), Cause.INVALID_HEADER, "truncated");
    }

    @Test
    void shouldRefuseLinkedLz4Blocks() {
        byte[] frame = section(sent(Codec.LZ4, threeRecords()));
        frame[4] &= ~0x20;
        frame[6] = (byte) (XXHashFactory.safeInstance().hash32().hash(frame, 4, 2, 0) >> 8);

        assertRefused(withSection(plain(), Codec.LZ4, frame), Cause.INVALID_HEADER, "linked");
    }

    @Test
    void shouldKeepKafkaRecordsOffTheNativePort() {
        RecordBatch batch = stored(plain(), SEED, 0);

        assertThat(BatchValidator.validate(batch.bytes(), SEED, 1 << 20))
                .isEqualTo(new BatchProblem(
                        Cause.INVALID_HEADER, "Kafka records (attribute bit 8) are accepted only on the Kafka port"));
    }

    @ParameterizedTest
    @EnumSource(Codec.class)
    void shouldSeeARecordWithoutKeyInEitherEncoding(Codec codec) {
        assertThat(BatchRecords.firstWithoutKey(stored(sent(codec, threeRecords()), SEED, 0)))
                .isEqualTo(1);
        assertThat(BatchRecords.firstWithoutKey(
                        BatchFixtures.threeRecords().codec(codec).build()))
                .isEqualTo(1);
        assertThat(BatchRecords.firstWithoutKey(stored(sent(codec, records(9, 9)), SEED, 0)))
                .isEqualTo(-1);
    }

    private static ByteBuffer plain() {
        return sent(Codec.NONE, threeRecords());
    }

    private static void assertRefused(ByteBuffer sent, Cause cause, String message) {
        assertThat(KafkaBatchValidator.validate(sent, SEED, 1 << 20))
                .isInstanceOfSatisfying(BatchProblem.class, problem -> {
                    assertThat(problem.cause()).isEqualTo(cause);
                    assertThat(problem.message()).contains(message);
                });
    }
}
