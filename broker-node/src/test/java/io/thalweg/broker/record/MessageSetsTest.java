package io.thalweg.broker.record;

import static io.thalweg.broker.record.BatchFixtures.SEED;
import static io.thalweg.broker.record.KafkaLibrary.messages;
import static io.thalweg.broker.record.KafkaLibrary.placed;
import static io.thalweg.broker.record.KafkaLibrary.records;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.codec.compression.Codec;
import io.thalweg.fuzzing.Allocation;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Both conversions of message formats 0 and 1, compared with Kafka's library. */
final class MessageSetsTest {
    private static final int MAX_BYTES = 1 << 20;
    private static final long ARRIVAL = 42;

    @ParameterizedTest
    @EnumSource(names = {"NONE", "GZIP", "SNAPPY", "LZ4"})
    void shouldConvertASetIntoOneBatchWithItsCodec(Codec codec) {
        List<SimpleRecord> sent = records(300, 1_000);
        for (int format = 0; format <= 1; format++) {
            ByteBuffer set = joined(
                    messages(format, 0, Codec.NONE, sent.subList(0, 1)),
                    messages(format, 9, codec, sent.subList(1, 200)),
                    messages(format, 0, codec, sent.subList(200, 300)));

            RecordBatch batch = ((BatchCheck.Sound) convert(set)).batch();

            assertThat(MessageSets.isCompressed(set)).isEqualTo(codec != Codec.NONE);
            assertThat(batch.codecId()).isEqualTo(codec.id());
            assertThat(batch.maxCreateTimeMillis())
                    .isEqualTo(format == 0 ? ARRIVAL : sent.get(299).timestamp());
            assertThat(KafkaLibrary.read(KafkaLibrary.fetched(batch)))
                    .isEqualTo(placed(0, format == 1 ? sent : withTime(sent, ARRIVAL)));
        }
    }

    @Test
    void shouldRejectWhatIsDamagedTruncatedOrNested() {
        ByteBuffer set = messages(1, 0, Codec.NONE, records(2, 10));
        ByteBuffer damaged = joined(set).put(set.limit() - 1, (byte) 7);

        assertThat(cause(damaged)).isEqualTo(BatchProblem.Cause.CRC_MISMATCH);
        assertThat(cause(wrapped(Codec.GZIP, damaged))).isEqualTo(BatchProblem.Cause.CRC_MISMATCH);
        assertThat(cause(set.slice(0, set.limit() - 1))).isEqualTo(BatchProblem.Cause.LENGTH_MISMATCH);
        assertThat(cause(wrapped(Codec.GZIP, wrapped(Codec.GZIP, set)))).isEqualTo(BatchProblem.Cause.LENGTH_MISMATCH);
        assertThat(cause(wrapped(Codec.ZSTD, set))).isEqualTo(BatchProblem.Cause.UNKNOWN_CODEC);
        assertThat(convert(wrapped(Codec.GZIP, ByteBuffer.allocate(0)))).isInstanceOf(BatchProblem.class);
        assertThat(convert(wrapped(Codec.GZIP, set))).isInstanceOf(BatchCheck.Sound.class);
    }

    @Test
    void shouldLimitWhatASetUnpacksToAsAWhole() {
        ByteBuffer mebibyte = messages(1, 0, Codec.LZ4, List.of(new SimpleRecord(1, new byte[1 << 20])));
        ByteBuffer tiny = messages(1, 0, Codec.SNAPPY, records(1, 1));

        assertThat(convert(copies(63, mebibyte))).isInstanceOf(BatchCheck.Sound.class);
        assertThat(convert(copies(65, mebibyte))).isInstanceOf(BatchProblem.class);
        assertThat(convert(copies(4_097, tiny))).isInstanceOf(BatchProblem.class);
    }

    @ParameterizedTest
    @EnumSource(Codec.class)
    void shouldSendTheRemainingRecordsOfACompactedBatchAtTheirOffsetsWithoutHeaders(Codec codec) {
        List<SimpleRecord> three = KafkaLibrary.threeRecords();
        RecordBatch sparse =
                KafkaLibrary.only(KafkaLibrary.stored(KafkaLibrary.sent(codec, three), SEED, 10), SEED, 10L, 12L);
        var first = new SimpleRecord(
                three.get(0).timestamp(), three.get(0).key(), three.get(0).value());

        for (int format = 0; format <= 1; format++) {
            ByteBuffer head = messages(format, 10, Codec.NONE, List.of(first));
            ByteBuffer tombstone = messages(format, 12, Codec.NONE, three.subList(2, 3));

            assertThat(MessageSets.of(sparse, format, 10, MAX_BYTES, _ -> false))
                    .isEqualTo(new KafkaConversion(joined(head, tombstone), 2, 13));
            assertThat(MessageSets.of(sparse, format, 10, 1, _ -> false)).isEqualTo(new KafkaConversion(head, 1, 12));
            assertThat(MessageSets.of(sparse, format, 11, 1, _ -> false))
                    .isEqualTo(new KafkaConversion(tombstone, 1, 13));
        }
    }

    @Test
    void shouldConvertNoMoreOfABatchThanWasAskedFor() throws Exception {
        RecordBatch stored = KafkaLibrary.stored(KafkaLibrary.sent(Codec.GZIP, records(1_000, 10_000)), SEED, 0);

        KafkaConversion part = Allocation.within(MAX_BYTES, () -> MessageSets.of(stored, 1, 500, 50_000, _ -> false));

        assertThat(part.nextOffset()).isEqualTo(504);
    }

    private static BatchCheck convert(ByteBuffer set) {
        return MessageSetIntake.convert(set, SEED, MAX_BYTES, ARRIVAL);
    }

    private static BatchProblem.Cause cause(ByteBuffer set) {
        return ((BatchProblem) convert(set)).cause();
    }

    private static List<SimpleRecord> withTime(List<SimpleRecord> records, long timeMillis) {
        return records.stream()
                .map(record -> new SimpleRecord(timeMillis, record.key(), record.value()))
                .toList();
    }

    private static ByteBuffer copies(int count, ByteBuffer set) {
        return joined(Collections.nCopies(count, set).toArray(ByteBuffer[]::new));
    }

    private static ByteBuffer joined(ByteBuffer... sets) {
        SectionWriter writer = new SectionWriter(0);
        List.of(sets).forEach(writer::put);
        return writer.from(0);
    }

    /** A compressed message of format 0 with any content. */
    static ByteBuffer wrapped(Codec codec, ByteBuffer content) {
        byte[] plain = new byte[content.remaining()];
        content.duplicate().get(plain);
        ByteBuffer set = messages(0, 0, Codec.NONE, List.of(new SimpleRecord(codec.compress(plain))));
        set.put(MessageSets.ATTRIBUTES_OFFSET, (byte) codec.id());
        return set.putInt(MessageSets.PREFIX_BYTES, MessageSets.crc(set.slice().position(MessageSets.FORMAT_OFFSET)));
    }
}
