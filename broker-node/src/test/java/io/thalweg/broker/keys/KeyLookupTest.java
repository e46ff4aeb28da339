package io.thalweg.broker.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.keys.KeyLookup.Status;
import io.thalweg.broker.keys.KeyQuery.Kind;
import io.thalweg.broker.log.NotCached;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.ControlRecords;
import io.thalweg.broker.record.KeyHash;
import io.thalweg.broker.record.TransactionFixtures;
import io.thalweg.broker.record.TransactionMarker;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Lookups with a hash of two bits, so that most rows belong to other keys. */
final class KeyLookupTest {
    private static final KeyScheme COLLIDING = new KeyScheme(0, 1, key -> KeyHash.of(key) & 3);

    private record Write(long offset, String key, long producerId) {}

    @Test
    void shouldMatchAModelOfTransactionsAndRetention() {
        for (int seed = 0; seed < 20; seed++) {
            var random = new Random(seed);
            var log = new IndexedLog(COLLIDING);
            List<Write> writes = new ArrayList<>();
            List<Long> open = new ArrayList<>();
            for (int step = 1; step <= 200; step++) {
                String key = "k" + random.nextInt(8);
                int dice = random.nextInt(10);
                if (dice < 3 && !open.isEmpty()) {
                    long producerId = open.remove(random.nextInt(open.size()));
                    boolean commits = random.nextBoolean();
                    end(log, producerId, commits);
                    writes.removeIf(write -> !commits && write.producerId() == producerId);
                } else if (dice < 5) {
                    open.add((long) step);
                    writes.add(new Write(write(log, step, key), key, step));
                } else if (dice == 5 && open.isEmpty()) {
                    log.startAt(Math.max(log.start, log.end - 20));
                    writes.removeIf(write -> write.offset() < log.start);
                } else if (dice == 6) {
                    log.keepUp();
                } else {
                    writes.add(new Write(log.append(key), key, -1));
                }
                check(
                        log,
                        key,
                        writes.stream().filter(write -> write.key().equals(key)).toList(),
                        open);
            }
        }
    }

    private static void check(IndexedLog log, String key, List<Write> writes, List<Long> open) {
        Predicate<Write> isOpen = write -> open.contains(write.producerId());
        List<Long> visible =
                writes.stream().filter(isOpen.negate()).map(Write::offset).toList();
        List<Long> decided =
                writes.stream().takeWhile(isOpen.negate()).map(Write::offset).toList();
        boolean endsOpen = !writes.isEmpty() && isOpen.test(writes.get(writes.size() - 1));

        assertThat(log.latest(key)).isEqualTo(visible.isEmpty() ? -1 : visible.get(visible.size() - 1));
        assertThat(log.status(Kind.VERSION, key)).isEqualTo(endsOpen ? Status.AWAITS_TRANSACTION : Status.DONE);
        if (decided.isEmpty() && !visible.isEmpty()) {
            assertThat(log.status(Kind.HISTORY, key)).isEqualTo(Status.AWAITS_TRANSACTION);
            return;
        }
        List<Long> read = new ArrayList<>();
        long next = 0;
        while (next >= 0 && (read.size() < decided.size() || decided.equals(visible))) {
            KeyResult page = log.find(Kind.HISTORY, key, next);
            page.records().forEach(record -> read.add(record.offset()));
            next = page.nextOffset();
        }
        assertThat(read).isEqualTo(decided);
        assertThat(next >= 0).as("has a further page").isEqualTo(!decided.equals(visible));
    }

    private static long write(IndexedLog log, long producerId, String key) {
        return log.append(TransactionFixtures.batch(IndexedLog.SEED, producerId, 1, 0, key + "=value"));
    }

    private static void end(IndexedLog log, long producerId, boolean commit) {
        log.append(ControlRecords.transactionMarker(IndexedLog.SEED, new TransactionMarker(producerId, 1, commit)));
    }

    @Test
    void shouldContinueWhenTheAwaitedTransactionEndsAndReadNothingMeanwhile() {
        var log = new IndexedLog(COLLIDING);
        long offset = write(log, 1, "k");
        var lookup = new KeyLookup(KeyQuery.of(Kind.VERSION, StandardCharsets.UTF_8.encode("k")));
        assertThat(log.run(lookup)).isEqualTo(Status.AWAITS_TRANSACTION);
        int finds = log.rows.finds();
        assertThat(log.run(lookup)).isEqualTo(Status.AWAITS_TRANSACTION);
        assertThat(log.rows.finds()).isEqualTo(finds);

        end(log, 1, true);

        assertThat(log.run(lookup)).isEqualTo(Status.DONE);
        assertThat(lookup.result().records()).map(KeyedRecord::offset).containsExactly(offset);
    }

    @Test
    void shouldBoundAPageByRecordsBatchesAndBytes() {
        var log = new IndexedLog(KeyScheme.of(0, 1));
        log.append(Collections.nCopies(1_001, "many").toArray(String[]::new));
        IntStream.range(0, 65).forEach(unused -> log.append("single"));
        for (int count = 0; count < 3; count++) {
            log.append(new BatchBuilder(IndexedLog.SEED)
                    .add(new byte[] {'l'}, new byte[400_000], 0)
                    .build());
        }

        assertThat(log.find(Kind.HISTORY, "many", 0).nextOffset()).isEqualTo(1_000);
        assertThat(log.find(Kind.HISTORY, "single", 0).records()).hasSize(KeySearch.MAX_BATCHES);
        assertThat(log.find(Kind.HISTORY, "l", 0).records()).hasSize(2);
        assertThat(log.find(Kind.HISTORY, "many", 1_000).nextOffset()).isEqualTo(-1);
    }

    @Test
    void shouldStartAgainIfACleaningPassesWhileItWaitsForTheDisk() {
        var log = new IndexedLog(COLLIDING);
        log.append("k");
        log.keepUp();
        var lookup = new KeyLookup(KeyQuery.of(Kind.LATEST, StandardCharsets.UTF_8.encode("k")));
        CompletableFuture<Void> load = log.store.evict();
        assertThatThrownBy(() -> log.run(lookup)).isInstanceOf(NotCached.class);
        load.complete(null);

        long newer = log.append("k");
        log.clean();

        assertThat(log.run(lookup)).isEqualTo(Status.DONE);
        assertThat(lookup.result().records()).map(KeyedRecord::offset).containsExactly(newer);
    }
}
