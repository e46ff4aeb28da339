package io.thalweg.broker.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.ControlRecords;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.TransactionFixtures;
import io.thalweg.broker.record.TransactionMarker;
import org.junit.jupiter.api.Test;

final class TransactionalProducerTableTest {
    private static final BatchSeed SEED = new BatchSeed(1, 2, 0);
    private static final long PRODUCER = 5;

    private final ProducerTable table = new ProducerTable();
    private long end;

    @Test
    void shouldKnowTheHighestEndedNumberWhateverTheOrderOfMarkers() {
        append(marker(8));
        append(marker(7));
        assertThat(table.lastEndedNumber(PRODUCER)).isEqualTo(8);

        table.committed(end);
        append(marker(9));
        assertThat(table.lastEndedNumber(PRODUCER)).isEqualTo(9);

        table.truncated(2);
        assertThat(table.lastEndedNumber(PRODUCER)).isEqualTo(8);
        assertThat(table.lastEndedNumber(PRODUCER + 1)).isZero();
    }

    @Test
    void shouldPassEndedNumbersToAReplicaThatNeverSawTheMarkers() {
        append(marker(7));
        table.committed(end);
        assertThat(copy().lastEndedNumber(PRODUCER)).isEqualTo(7);
        assertThat(copy().check(batch(8, 0))).isInstanceOf(ProducerCheck.Next.class);
        assertThat(ActiveProducer.of(table.rows(ProducerRows.FIRST, 1_000))).isEmpty();

        append(batch(8, 0));
        table.committed(end);

        assertThat(copy().lastEndedNumber(PRODUCER)).isEqualTo(7);
        assertThat(copy().check(batch(8, 0))).isInstanceOf(ProducerCheck.Duplicate.class);
    }

    @Test
    void shouldNotTakeABatchForTheDuplicateOfOneInAnEarlierTransaction() {
        for (int sequence = 0; sequence < 20; sequence++) {
            append(batch(7, sequence));
        }
        append(marker(7));
        table.committed(end);

        assertThat(table.check(batch(8, 19))).isInstanceOf(ProducerCheck.OutOfOrder.class);
        assertThat(table.check(batch(8, 0))).isInstanceOf(ProducerCheck.OutOfOrder.class);
        assertThat(table.check(batch(8, 20))).isInstanceOf(ProducerCheck.Next.class);
    }

    @Test
    void shouldExpireAProducerByItsLastMarker() {
        append(batch(7, 0));
        append(marker(7));
        table.committed(end);

        table.expire(1_001);
        assertThat(table.lastEndedNumber(PRODUCER)).isEqualTo(7);

        table.expire(1_002);
        assertThat(table.rows(ProducerRows.FIRST, 1_000).rows()).isEmpty();
    }

    @Test
    void shouldStayBoundedIfEachTransactionHasANewProducer() {
        for (int producer = 100; producer < 10_000; producer++) {
            transact(producer, producer * 1_000L);
        }

        assertThat(table.rows(ProducerRows.FIRST, Integer.MAX_VALUE).rows())
                .hasSizeBetween(FinishedProducers.KEPT, 2 * FinishedProducers.KEPT);
        assertThat(table.lastEndedNumber(9_999)).isEqualTo(1);
        assertThat(table.takeDirtyRows()).filteredOn(row -> row.value() == null).hasSizeGreaterThan(7_000);
    }

    @Test
    void shouldKeepFinishedProducersWhoseBatchesMayStillArrive() {
        for (int producer = 100; producer < 4_000; producer++) {
            transact(producer, producer);
        }

        assertThat(table.lastEndedNumber(100)).isEqualTo(1);
    }

    @Test
    void shouldKeepOldProducersThatWillContinueTheirSequence() {
        append(batch(7, 0));
        append(marker(7));
        append(batch(8, 1));
        append(marker(8));
        append(TransactionFixtures.batch(SEED, 6, 1, 0, "open"));
        append(new BatchBuilder(SEED)
                .producer(7, 0, 0)
                .add(new byte[1], new byte[1], 1)
                .build());

        for (int producer = 100; producer < 4_000; producer++) {
            transact(producer, producer * 1_000L);
        }

        assertThat(table.lastEndedNumber(100)).isZero();
        assertThat(ActiveProducer.of(table.rows(ProducerRows.FIRST, 1_000)))
                .extracting(ActiveProducer::id)
                .startsWith(PRODUCER, 6L, 7L);
    }

    private void transact(long producer, long timeMillis) {
        append(TransactionFixtures.batch(SEED, producer, 1, 0, "a"), timeMillis);
        append(ControlRecords.transactionMarker(SEED, new TransactionMarker(producer, 1, true)), timeMillis);
        table.committed(end);
    }

    private ProducerTable copy() {
        ProducerTable copy = new ProducerTable();
        copy.replace(table.rows(ProducerRows.FIRST, 10_000).rows());
        return copy;
    }

    private void append(RecordBatch batch) {
        append(batch, 1_000 + end);
    }

    private void append(RecordBatch batch, long timeMillis) {
        batch.stamp(end, 1, timeMillis);
        end = batch.nextOffset();
        table.appended(batch);
    }

    private static RecordBatch batch(long number, long sequence) {
        return TransactionFixtures.batch(SEED, PRODUCER, number, sequence, "a");
    }

    private static RecordBatch marker(long number) {
        return ControlRecords.transactionMarker(SEED, new TransactionMarker(PRODUCER, number, false));
    }
}
