package io.thalweg.broker.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.compaction.CleanSection;
import io.thalweg.broker.compaction.CleanerSettings;
import io.thalweg.broker.compaction.Cleaning;
import io.thalweg.broker.compaction.CleaningRules;
import io.thalweg.broker.compaction.LayoutTracker;
import io.thalweg.broker.compaction.LogicalLog;
import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.LogState;
import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.transaction.partition.TransactionTracker;
import io.thalweg.metadata.model.CompactionConfig;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A leader's log with the production trackers and its key index. Everything that is appended is committed. */
final class IndexedLog {
    static final BatchSeed SEED = new BatchSeed(7, 7, 0);
    static final int HOT_KEY_BYTES = 1 << 16;
    private static final LogId LOG = new LogId(1);

    final MemoryLogStore store = new MemoryLogStore();
    final MemoryKeyStore rows = new MemoryKeyStore();
    final FixedLimit limit = new FixedLimit();
    HotKeys hotKeys = new HotKeys(HOT_KEY_BYTES);
    long indexedRecords;
    long nowMillis = 1_000_000;
    long maxAgeMillis = Long.MAX_VALUE;
    long epoch = 1;
    long start;
    long trimmedTo;
    long end;
    KeyIndex index;

    private final LayoutTracker layout = new LayoutTracker(store, LOG);
    private final TransactionTracker transactions = new TransactionTracker(store, LOG);
    private long chain;

    IndexedLog(KeyScheme scheme) {
        store.write(new LogChanges().create(LOG, SEED));
        index = open(scheme);
    }

    /** Opens the index from its store, as a restart does. */
    KeyIndex open(KeyScheme scheme) {
        hotKeys = new HotKeys(HOT_KEY_BYTES);
        return new KeyIndex(
                new KeyIndex.Environment(rows, hotKeys, limit, maxAgeMillis, added -> indexedRecords += added),
                scheme,
                KeyIndex.storedIn(rows).getOrDefault(LOG.owner(), new TreeMap<>()));
    }

    /** Appends one batch, with a record for each key. */
    long append(String... keys) {
        BatchBuilder builder = new BatchBuilder(SEED);
        for (String key : keys) {
            builder.add(key.getBytes(StandardCharsets.UTF_8), new byte[10], nowMillis);
        }
        return append(builder.build());
    }

    /** Appends the keys {@code k0} and so on, in batches of 1,000. */
    void appendKeys(int count) {
        for (int first = 0; first < count; first += 1_000) {
            append(IntStream.range(first, Math.min(count, first + 1_000))
                    .mapToObj(key -> "k" + key)
                    .toArray(String[]::new));
        }
    }

    long append(RecordBatch batch) {
        batch.stamp(end, epoch, nowMillis);
        chain = batch.chainAfter(chain);
        end = batch.nextOffset();
        layout.appended(batch);
        transactions.appended(batch);
        write(new LogChanges().append(LOG, batch, chain));
        return batch.baseOffset();
    }

    /** Drops the batches below a boundary, as retention does. */
    void startAt(long offset) {
        start = offset;
        write(new LogChanges());
    }

    /** Discards committed batches, as a recovery does. */
    void rewind(long offset) {
        chain = store.chainAt(LOG, offset).orElseThrow();
        end = offset;
        epoch++;
        LogChanges changes =
                new LogChanges().state(LOG, new LogState(start, end, end)).truncate(LOG, end);
        layout.rewound(start, end, changes);
        store.write(changes);
    }

    private void write(LogChanges changes) {
        layout.store(end, changes);
        transactions.store(end, changes);
        store.write(changes.state(LOG, new LogState(start, end, end)));
        transactions.written();
    }

    void clean() {
        var rules = new CleaningRules(
                CompactionConfig.DEFAULT, new CleanerSettings(1, 1 << 20, 1 << 10, 0, 0), nowMillis, nowMillis);
        new Cleaning(new Leading(), SEED, rules, nowMillis).run(0);
    }

    KeyedLog view() {
        return new KeyedLog(
                new LogicalLog(store, LOG, layout.layout(start, false).trimmed(trimmedTo), transactions.view()),
                epoch,
                end,
                true,
                true,
                true,
                false);
    }

    /** Does the background work, and returns whether none is left. */
    boolean keepUp() {
        for (int step = 0; step < 10_000; step++) {
            KeyIndex.Progress serving = index.catchUp(view(), nowMillis);
            KeyIndex.Progress next = index.renew(view(), nowMillis);
            if (serving != KeyIndex.Progress.ADVANCED && next != KeyIndex.Progress.ADVANCED) {
                return serving == KeyIndex.Progress.CURRENT && next == KeyIndex.Progress.CURRENT;
            }
        }
        throw new AssertionError("the index never rests");
    }

    /** Runs a lookup until it ends, or must wait. */
    KeyLookup.Status run(KeyLookup lookup) {
        for (int step = 0; step < 10_000; step++) {
            KeyLookup.Status status = lookup.advance(index, this::view);
            boolean continues = status == KeyLookup.Status.AWAITS_INDEX
                    ? index.catchUp(view(), nowMillis) != KeyIndex.Progress.BLOCKED
                    : status == KeyLookup.Status.UNFINISHED;
            if (!continues) {
                return status;
            }
        }
        throw new AssertionError("the lookup never ends");
    }

    KeyLookup.Status status(KeyQuery.Kind kind, String key) {
        return run(new KeyLookup(new KeyQuery(kind, StandardCharsets.UTF_8.encode(key), 0, 1_000)));
    }

    KeyResult find(KeyQuery.Kind kind, String key, long fromOffset) {
        var lookup = new KeyLookup(new KeyQuery(kind, StandardCharsets.UTF_8.encode(key), fromOffset, 1_000));
        assertThat(run(lookup)).isEqualTo(KeyLookup.Status.DONE);
        return lookup.result();
    }

    /** The offset of the key's last record, or -1. */
    long latest(String key) {
        KeyedRecord found = find(KeyQuery.Kind.LATEST, key, 0).latest();
        return found == null ? -1 : found.offset();
    }

    private final class Leading implements Cleaning.Leader {
        private final List<Long> parts = new ArrayList<>();

        @Override
        public LogicalLog log() {
            return view().log();
        }

        @Override
        public void pace(int bytes) {}

        @Override
        public long room() {
            return Long.MAX_VALUE;
        }

        @Override
        public long latestMillis() {
            return nowMillis;
        }

        @Override
        public void append(RecordBatch part) {
            parts.add(IndexedLog.this.append(part));
        }

        @Override
        public List<Long> committedParts() {
            return parts;
        }

        @Override
        public void close(@Nullable CleanSection cleanSection, LongFunction<RecordBatch> closing) {
            IndexedLog.this.append(closing.apply(log().layout().logStart()));
            startAt(log().neededFrom());
        }
    }
}
