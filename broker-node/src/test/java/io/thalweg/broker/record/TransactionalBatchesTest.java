package io.thalweg.broker.record;

import static io.thalweg.broker.record.BatchFixtures.SEED;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.codec.compression.Codec;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

final class TransactionalBatchesTest {
    @Test
    void shouldKeepAllChecksumsRightWhenAKafkaBatchGetsItsNumberAndLosesItAgain() {
        var records = KafkaLibrary.records(300, 1_000);
        ByteBuffer idempotent = KafkaLibrary.sent(Codec.NONE, 5, 0, 0, records);
        RecordBatch expected = KafkaLibrary.stored(idempotent, SEED, 0);
        ByteBuffer sent = KafkaLibrary.sent(Codec.NONE, 5, 0, 0, records)
                .putShort(KafkaHeader.ATTRIBUTES_OFFSET, (short) BatchHeader.TRANSACTIONAL_BIT);
        RecordBatch batch = KafkaLibrary.stored(KafkaLibrary.summed(sent), SEED, 0);

        batch.joinTransaction(77);

        assertThat(batch.transactionNumber()).isEqualTo(77);
        assertThat(batch.summedEnd().sum())
                .isEqualTo(KafkaHeader.sum(batch.bytes().position(BatchHeader.RECORD_COUNT_OFFSET)));
        assertThat(batch.crcMatches(SEED)).isTrue();
        assertThat(KafkaLibrary.read(KafkaLibrary.fetched(batch))).isEqualTo(KafkaLibrary.placed(0, records));
        assertThat(TransactionalBatches.plain(batch).bytes()).isEqualTo(expected.bytes());
    }

    @Test
    void shouldGiveANativeReaderTheBytesOfAnIdempotentBatch() {
        RecordBatch idempotent = BatchFixtures.threeRecords().producer(5, 1, 2).build();
        RecordBatch batch = TransactionFixtures.transactional(
                BatchFixtures.threeRecords().producer(5, 1, 2).build(), 9);

        assertThat(BatchValidator.validate(batch.bytes(), SEED, 1 << 20)).isInstanceOf(BatchCheck.Sound.class);
        assertThat(TransactionalBatches.plain(batch).bytes()).isEqualTo(idempotent.bytes());
        assertThat(batch.isTransactional()).isTrue();
    }

    @Test
    void shouldRefuseATransactionalBatchWithoutAProducerOrANumber() {
        RecordBatch withoutProducer =
                TransactionFixtures.transactional(BatchFixtures.threeRecords().build(), 9);
        RecordBatch withoutNumber = TransactionFixtures.batch(SEED, 5, 0, 0, "a");

        assertThat(BatchValidator.validate(withoutProducer.bytes(), SEED, 1 << 20))
                .isInstanceOf(BatchProblem.class);
        assertThat(BatchValidator.validate(withoutNumber.bytes(), SEED, 1 << 20))
                .isInstanceOf(BatchProblem.class);
    }

    @Test
    void shouldReadAMarkerBack() {
        var marker = new TransactionMarker(5, Long.MAX_VALUE, true);

        assertThat(ControlRecords.asTransactionMarker(ControlRecords.transactionMarker(SEED, marker)))
                .contains(marker);
        assertThat(ControlRecords.asTransactionMarker(ControlRecords.gap(SEED))).isEmpty();
    }
}
