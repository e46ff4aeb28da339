package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.LogState;
import io.thalweg.broker.log.ReclaimControl;
import io.thalweg.broker.log.StoredLog;
import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.storage.rocksdb.WorkMeter.Work;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.rocksdb.RocksDBException;

/** Uses a {@link LargeStore} with tables of 1 MiB as a broker does, and counts the work of each kind of operation. */
final class LargeStoreLoad implements ReclaimControl {
    private static final int BATCHES_PER_TABLE = 16;
    private static final int LOGS = 32;
    private static final int BATCH_BYTES = OpenStore.MEBIBYTE / BATCHES_PER_TABLE;
    private static final int MEBIBYTES_PER_ROUND = LOGS / BATCHES_PER_TABLE;

    /** Enough passes for work that the collector does only in every twentieth. */
    private static final int ROUNDS = 8;

    private static final long PASS_MILLIS = 30_000;

    private final Path directory;
    private final WorkMeter meter;
    private final Map<Operation, Work> work = new EnumMap<>(Operation.class);
    private final List<Log> logs = new ArrayList<>();
    private final ByteBuffer readBuffer = ByteBuffer.allocate(2 * BATCH_BYTES);
    private final RecordBatch batch = new BatchBuilder(TestLog.SEED)
            .add(new byte[1], new byte[BATCH_BYTES], 0)
            .build();
    private long nowMillis = 1_790_000_000_000L;
    private OpenStore opened;

    /** Writes and reads are counted per MiB. */
    enum Operation {
        RESTART,
        FIRST_PASS,
        WRITE,
        TAIL_READ,
        LAGGING_READ,
        OLD_READ,
        PASS_AFTER_WRITES,
        PASS_AFTER_RETENTION,
        TRUNCATION,
        SCRUB,
        METRICS
    }

    /** @param familyTables the length of the file list that RocksDB has rebuilt for the last ingestion */
    record Result(Map<Operation, Work> work, long familyTables) {
        Work of(Operation operation) {
            return Objects.requireNonNull(work.get(operation));
        }
    }

    private static final class Log {
        private final LogId id;
        private long start;
        private long end;
        private long chain;

        Log(StoredLog stored) {
            id = stored.id();
            end = stored.logEnd();
            chain = stored.chain();
        }
    }

    private LargeStoreLoad(Path directory) {
        this.directory = directory;
        opened = open();
        meter = new WorkMeter(opened.database().rocks());
    }

    static Result run(Path directory, int tables, LargeStore.Families families) throws IOException, RocksDBException {
        LargeStoreLoad load = new LargeStoreLoad(directory);
        try {
            load.fill(new LargeStore.Shape(tables, BATCHES_PER_TABLE, load.nowMillis, families));
            load.restart();
            load.rounds();
            return new Result(load.work, load.tablesBesideNewest());
        } finally {
            load.opened.close();
        }
    }

    private OpenStore open() {
        OpenStore next = OpenStore.in(directory, OpenStore.SMALL, CollectorSettings.DEFAULTS, () -> 1L << 40);
        next.store().useTableFamilies();
        return next;
    }

    private long tablesBesideNewest() {
        DataTable newest = opened.database()
                .tables()
                .byFirst()
                .lowerEntry(DataTable.FIRST_RUN_POSITION)
                .getValue();
        return opened.database()
                .rocks()
                .getColumnFamilyMetaData(opened.database().families().of(newest).handle())
                .fileCount();
    }

    @Override
    public long nowMillis() {
        return nowMillis;
    }

    private void fill(LargeStore.Shape shape) throws IOException, RocksDBException {
        for (int log = 0; log < LOGS; log++) {
            TestLog.created(opened.store(), new LogId(log));
        }
        opened.close();
        LargeStore.fill(directory, OpenStore.SMALL, shape, log -> true);
    }

    private void restart() {
        work.put(Operation.RESTART, meter.measure(() -> opened = open()));
        opened.recovered().forEach(stored -> logs.add(new Log(stored)));
        work.put(Operation.FIRST_PASS, meter.measure(() -> passAfter(PASS_MILLIS)));
    }

    private void rounds() {
        Map<Operation, Work> ofStart = Map.copyOf(work);
        // The first round loads classes and fills caches.
        round();
        work.clear();
        long scrubbed = opened.store().usage().scrubbedBytes();
        long reclaimed = opened.store().usage().reclaimedBytes();
        for (int round = 0; round < ROUNDS; round++) {
            round();
        }
        work.replaceAll((operation, sum) -> sum.per(ROUNDS));
        work.putAll(ofStart);

        long halfOfWritten = (long) ROUNDS * MEBIBYTES_PER_ROUND * OpenStore.MEBIBYTE / 2;
        assertThat(opened.store().usage().reclaimedBytes() - reclaimed).isGreaterThan(halfOfWritten);
        assertThat(opened.store().usage().scrubbedBytes() - scrubbed).isGreaterThan(halfOfWritten / 2);
    }

    private void round() {
        for (Log log : logs) {
            count(Operation.WRITE, MEBIBYTES_PER_ROUND, () -> write(log));
            count(Operation.TAIL_READ, MEBIBYTES_PER_ROUND, () -> read(log, log.end - 1));
        }
        count(Operation.LAGGING_READ, MEBIBYTES_PER_ROUND, () -> logs.forEach(log -> read(log, log.end - 1)));
        count(Operation.OLD_READ, MEBIBYTES_PER_ROUND, () -> logs.forEach(log -> read(log, log.start)));
        count(Operation.PASS_AFTER_WRITES, 1, () -> passAfter(1));
        count(Operation.PASS_AFTER_RETENTION, 1, this::expire);
        count(Operation.TRUNCATION, 1, this::truncate);
        count(Operation.SCRUB, 1, () -> passAfter(PASS_MILLIS));
        count(Operation.METRICS, 1, () -> {
            assertThat(opened.store().usage().liveBytes()).isPositive();
            assertThat(opened.store().memoryBytes()).isPositive();
        });
    }

    private void count(Operation operation, int units, Runnable action) {
        work.merge(operation, meter.measure(action).per(units), Work::plus);
    }

    /** Includes what a write causes on other threads: the ingestion of a full file, and separation. */
    private void write(Log log) {
        batch.stamp(log.end, 1, nowMillis);
        log.chain = batch.chainAfter(log.chain);
        log.end++;
        opened.store().write(new LogChanges().append(log.id, batch, log.chain).state(log.id, state(log)));
        opened.database().ingestFullFiles();
        opened.store().separate(this);
    }

    private static LogState state(Log log) {
        return new LogState(log.start, log.end, log.end);
    }

    private void read(Log log, long offset) {
        LogSlice slice = opened.store().read(log.id, offset, log.end, 1, bytes -> readBuffer.clear());
        assertThat(slice.nextOffset()).isEqualTo(offset + 1);
    }

    /** The scrubber skips a pass that follows the previous one closely. */
    private void passAfter(long millis) {
        nowMillis += millis;
        opened.store().reclaim(this);
    }

    /** Deletes as much as a round writes. */
    private void expire() {
        LogChanges changes = new LogChanges();
        for (Log log : logs) {
            log.start++;
            changes.state(log.id, state(log));
        }
        opened.store().write(changes);
        passAfter(1);
    }

    /** After a failover, a former leader removes the uncommitted ends of its logs. */
    private void truncate() {
        for (Log log : logs) {
            RecordBatch lost = new BatchBuilder(TestLog.SEED)
                    .add(new byte[1], new byte[1], nowMillis)
                    .build();
            lost.stamp(log.end, 1, nowMillis);
            opened.store().write(new LogChanges().append(log.id, lost, lost.chainAfter(log.chain)));
            opened.store().write(new LogChanges().truncate(log.id, log.end));
        }
        passAfter(1);
    }
}
