package io.thalweg.broker.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.runtime.partition.StoredProducerRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A producer table that is much larger than its cache: its results, and how much it reads from the store. */
final class StoredProducerTableTest {
    private static final BatchSeed SEED = new BatchSeed(1, 2, 0);
    private static final LogId LOG = new LogId(1);
    private static final int CACHE_BYTES = 4_000;

    private final MemoryLogStore store = new MemoryLogStore();
    private final ProducerCache cache = new ProducerCache(CACHE_BYTES);
    private final ProducerStore rows = new ProducerStore(new CountingReader(), cache.open());
    private final LogChanges changes = new LogChanges();
    private ProducerTable table = new ProducerTable(rows, false);
    private long end;
    private long reads;

    @BeforeEach
    void createLog() {
        changes.create(LOG, SEED);
    }

    @Test
    void shouldAgreeWithAModelWheneverRowsAreWrittenOrEvicted() {
        Random random = new Random(1);
        TreeMap<Long, Long> nextSequences = new TreeMap<>();
        for (int step = 0; step < 30_000; step++) {
            long producer = random.nextInt(random.nextBoolean() ? 5 : 600);
            long next = nextSequences.merge(producer, 1L, Long::sum) - 1;
            assertThat(table.check(batch(producer, next))).isInstanceOf(ProducerCheck.Next.class);
            if (next > 0) {
                assertThat(table.check(batch(producer, next - 1))).isInstanceOf(ProducerCheck.Duplicate.class);
            }
            commit(producer, next, 0);
            int choice = random.nextInt(1_000);
            if (choice < 100) {
                take();
            } else if (choice < 200 && step % 2_000 < 1_000) {
                write();
            } else if (choice == 200) {
                restart();
            } else if (choice == 201) {
                table.replace(List.of());
                nextSequences.clear();
            } else if (choice > 995) {
                assertThat(ids()).isEqualTo(List.copyOf(nextSequences.keySet()));
            }
            assertThat(cache.bytes()).isLessThanOrEqualTo(CACHE_BYTES);
        }
    }

    @Test
    void shouldReadOnceForEachProducerAndNothingElseAtARestart() {
        fill(1_000);
        reads = 0;

        restart();
        for (int sequence = 1; sequence <= 100; sequence++) {
            for (RecordBatch batch : List.of(batch(7, sequence), batch(5_000 + sequence, 0))) {
                assertThat(table.check(batch)).isInstanceOf(ProducerCheck.Next.class);
                commit(batch.producerId(), batch.baseSequence(), 0);
            }
            take();
            write();
        }

        assertThat(reads).as("the marker, producer 7, and the new producers").isEqualTo(102);
    }

    @Test
    void shouldExpireInBoundedStepsAndThenPause() {
        fill(20_000);
        reads = 0;

        assertThat(table.hasOlderThan(15_000)).isTrue();
        table.expire(15_000);
        commit(14_000, 1, 20_000);
        for (int step = 0; step < 6; step++) {
            table.continueExpiry();
            take();
            write();
            assertThat(reads).isLessThan(4_500);
            reads = 0;
        }

        assertThat(table.hasOlderThan(16_000)).isFalse();
        assertThat(reads).isZero();
        assertThat(table.hasOlderThan(4_000_000)).isTrue();
        assertThat(ids()).hasSize(5_001).startsWith(14_000L, 15_000L);
    }

    @Test
    void shouldNotExpireAProducerThatWritesThroughALeaderWithALateClock() {
        fill(1_000);
        table.expire(2_000);

        commit(900, 1, 500);
        table.continueExpiry();

        assertThat(table.check(batch(900, 1))).isInstanceOf(ProducerCheck.Duplicate.class);
    }

    @Test
    void shouldNotServeAnExpiredRowFromTheCache() {
        fill(1);
        assertThat(table.check(batch(0, 0))).isInstanceOf(ProducerCheck.Duplicate.class);

        table.expire(1);
        take();
        write();

        assertThat(table.check(batch(0, 1))).isEqualTo(new ProducerCheck.OutOfOrder(0, 1));
    }

    @Test
    void shouldUseOnlyTheRowsOfACompleteTransfer() {
        fill(1);
        for (long round = 1; round <= 3; round++) {
            List<Long> before = ids();
            table.stage(row(99));
            restart();
            assertThat(ids()).isEqualTo(before);

            table.stage(row(round));
            take();
            write();
            table.replace(row(10 + round));

            assertThat(ids()).containsExactly(round, 10 + round);
            restart();
            assertThat(ids()).containsExactly(round, 10 + round);
        }
    }

    private static List<byte[]> row(long producer) {
        return List.of(ProducerRow.put(producer, ProducerState.first(new SequencedBatch(0, 0, 0, 0, 1, 0)))
                .joined());
    }

    private List<Long> ids() {
        List<Long> ids = new ArrayList<>();
        long from = ProducerRows.FIRST;
        while (from != ProducerRows.NO_MORE) {
            ProducerRows piece = table.rows(from, Integer.MAX_VALUE);
            ActiveProducer.of(piece).forEach(producer -> ids.add(producer.id()));
            from = piece.next();
        }
        return ids;
    }

    /** The append time of each producer equals its id. */
    private void fill(int producers) {
        for (int producer = 0; producer < producers; producer++) {
            commit(producer, 0, producer);
        }
        restart();
    }

    private void commit(long producer, long sequence, long timeMillis) {
        RecordBatch batch = batch(producer, sequence);
        batch.stamp(end++, 1, timeMillis);
        table.appended(batch);
        table.committed(end);
    }

    private void take() {
        table.takeDirtyRows().forEach(row -> StoredProducerRows.write(LOG, row, changes));
    }

    private void write() {
        store.write(changes);
        changes.clear();
        table.written();
    }

    private void restart() {
        take();
        write();
        table = new ProducerTable(rows, true);
    }

    private static RecordBatch batch(long producer, long sequence) {
        return new BatchBuilder(SEED)
                .producer(producer, 0, sequence)
                .add(new byte[0], new byte[1], 0)
                .build();
    }

    private final class CountingReader implements ProducerStore.Reader {
        @Override
        public byte @Nullable [] value(byte number, byte[] key) {
            reads++;
            return store.value(LOG, number, key);
        }

        @Override
        public void scan(byte number, byte[] firstKey, BiPredicate<byte[], byte[]> visitor) {
            new StoredProducerRows(store, LOG).scan(number, firstKey, (key, value) -> {
                reads++;
                return visitor.test(key, value);
            });
        }
    }
}
