package io.thalweg.broker.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.codec.compression.Codec;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

/** Compressed batches that pass the check on arrival, and must cost their readers no more than a refusal. */
final class HostileSectionTest {

    @Test
    void shouldCallManyEmptyGzipMembersMalformed() {
        assertThatThrownBy(() -> KafkaLibrary.walked(emptyMembers())).isInstanceOf(MalformedBatchException.class);
    }

    @Test
    void shouldCallARecordOfCountlessHeadersMalformed() {
        Header[] headers = new Header[RecordWalk.MOST_HEADERS + 1];
        Arrays.fill(headers, new RecordHeader("h", new byte[0]));
        var record = new SimpleRecord(0, new byte[1], new byte[1], headers);
        RecordBatch batch = KafkaLibrary.stored(KafkaLibrary.sent(Codec.ZSTD, List.of(record)), BatchFixtures.SEED, 0);

        assertThatThrownBy(() -> KafkaLibrary.walked(batch)).hasMessageContaining("headers");
    }

    @Test
    void shouldCopyTheRestOfAnUnreadableBatchAsUnreadable() {
        RecordBatch copy = CopiedBatches.copyFrom(11, emptyMembers(), BatchFixtures.SEED);

        assertThat(BatchValidator.validateStored(copy, BatchFixtures.SEED)).isInstanceOf(BatchCheck.Sound.class);
        assertThat(copy.baseSequence()).isEqualTo(11);
        assertThat(copy.lastOffsetDelta()).isEqualTo(1);
        assertThatThrownBy(() -> KafkaLibrary.walked(copy)).isInstanceOf(MalformedBatchException.class);
    }

    /** At the offsets 10 to 12. */
    private static RecordBatch emptyMembers() {
        byte[] empty = Codec.GZIP.compress(new byte[0]);
        byte[] last = Codec.GZIP.compress(new byte[100]);
        ByteBuffer section = ByteBuffer.allocate(50_000 * empty.length + last.length);
        while (section.remaining() > last.length) {
            section.put(empty);
        }
        ByteBuffer sent = KafkaLibrary.sent(Codec.NONE, KafkaLibrary.threeRecords());
        return KafkaLibrary.stored(
                KafkaLibrary.withSection(sent, Codec.GZIP, section.put(last).array()), BatchFixtures.SEED, 10);
    }
}
