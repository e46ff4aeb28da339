package io.thalweg.broker.record;

import static io.thalweg.broker.record.BatchFixtures.SEED;
import static io.thalweg.broker.record.BatchFixtures.TIME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.codec.compression.Codec;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

final class BatchRewriteTest {

    private static final int LIMIT = 1 << 20;

    static Stream<Arguments> codecs() {
        return Stream.of(Codec.values())
                .flatMap(from -> Stream.of(Codec.values()).map(to -> Arguments.of(from, to)));
    }

    @ParameterizedTest
    @MethodSource("codecs")
    void shouldGiveKafkasLibraryTheSameRecordsInAnotherCodec(Codec from, Codec to) {
        List<SimpleRecord> records = new ArrayList<>(KafkaLibrary.threeRecords());
        records.addAll(KafkaLibrary.records(150, 1_000));
        records.addAll(KafkaLibrary.records(1, 300_000));
        RecordBatch sent = KafkaLibrary.stored(KafkaLibrary.sent(from, 7, 2, 40, records), SEED, 0);

        RecordBatch rewritten = Objects.requireNonNull(BatchRewrite.of(sent, SEED, to, false, LIMIT));

        assertThat(rewritten.codecId()).isEqualTo(to.id());
        assertThat(KafkaLibrary.read(KafkaLibrary.fetched(rewritten))).isEqualTo(KafkaLibrary.placed(0, records));
        assertThat(KafkaBatchValidator.validate(KafkaLibrary.fetched(rewritten), SEED, LIMIT))
                .isInstanceOf(BatchCheck.Sound.class);
        assertSameHeader(rewritten, sent);
    }

    @ParameterizedTest
    @MethodSource("codecs")
    void shouldGiveTheSameProtobufSectionInAnotherCodec(Codec from, Codec to) {
        BatchBuilder builder = BatchFixtures.threeRecords().codec(from).producer(7, 2, 40);
        for (int i = 0; i < 150; i++) {
            builder.add(new byte[] {(byte) i}, new byte[i == 70 ? 300_000 : 1_000], TIME + i);
        }
        RecordBatch sent = builder.build();

        RecordBatch rewritten = Objects.requireNonNull(BatchRewrite.of(sent, SEED, to, false, LIMIT));

        assertThat(Sections.decompress(to, rewritten.recordBytes(), LIMIT))
                .isEqualTo(Sections.decompress(from, sent.recordBytes(), LIMIT));
        assertThat(BatchValidator.validate(rewritten.bytes(), SEED, LIMIT)).isInstanceOf(BatchCheck.Sound.class);
        assertSameHeader(rewritten, sent);
    }

    @Test
    void shouldNotHoldWhatASmallBatchUnpacksTo() {
        RecordBatch bomb =
                KafkaLibrary.stored(KafkaLibrary.sent(Codec.ZSTD, KafkaLibrary.records(600, 100_000)), SEED, 0);
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        assertThat(BatchRewrite.of(bomb, SEED, Codec.NONE, false, LIMIT)).isNull();

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(12L * LIMIT);
    }

    @Test
    void shouldRejectASectionThatIsNotWhatTheHeaderSays() {
        ByteBuffer bytes = BatchFixtures.copy(
                BatchFixtures.threeRecords().codec(Codec.GZIP).build());
        RecordBatch lying = RecordBatch.wrap(bytes.putInt(BatchHeader.RECORD_COUNT_OFFSET, 2));

        assertThatThrownBy(() -> BatchRewrite.of(lying, SEED, Codec.LZ4, false, LIMIT))
                .isInstanceOf(MalformedBatchException.class);
    }

    private static void assertSameHeader(RecordBatch rewritten, RecordBatch sent) {
        assertThat(rewritten.crcMatches(SEED)).isTrue();
        assertThat(rewritten.hasLogAppendTime()).isFalse();
        assertThat(countsTimesAndProducer(rewritten)).isEqualTo(countsTimesAndProducer(sent));
    }

    private static ByteBuffer countsTimesAndProducer(RecordBatch batch) {
        return batch.bytes().slice().position(BatchHeader.RECORD_COUNT_OFFSET).limit(BatchHeader.KAFKA_CRC_OFFSET);
    }
}
